/** The manual stays short, its commands are valid, and every page that a program or the chart names can be found. */
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../services/cli/src/command.js';
import * as commands from '../../services/cli/src/commands/index.js';
import { runCommandLine } from '../../services/cli/src/parser.js';
import { anchorsOf, documents, filesIn, textOf } from './pages.js';

const isGenerated = (page: string): boolean => textOf(page).includes('<!-- Generated ');

const pages = documents.filter((document) => document.startsWith('docs/'));
const protocolPages = ['docs/PROTOCOL.md', 'docs/MONITOR-RECORDS.md'];
const writtenPages = pages.filter((page) => !protocolPages.includes(page) && !isGenerated(page));
const userPages = pages.filter((page) => /^docs\/(?:start|detect|alert|investigate|operate)\//.test(page));

/** Counts the words of prose and of examples. The lines of tables and other punctuation are no words. */
function countWords(markdown: string): number {
  return markdown.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

describe('the length of the manual', () => {
  const sumOf = (list: readonly string[]): number => countWords(list.map(textOf).join('\n'));
  const advice = 'Cut a topic, or move it beside its code. Do not compress sentences, and do not raise this limit';

  it('is counted without punctuation', () => {
    expect(countWords('## Two words\n\n| a | `b --c` |\n| - | - |\n\n- [a link](page.md)')).toBe(7);
  });

  it("stays within 34 pages and below 20,000 words for users' tasks", () => {
    expect(userPages.length).toBeGreaterThan(20);
    expect(userPages.length, advice).toBeLessThanOrEqual(34);
    expect(sumOf(userPages), advice).toBeLessThan(20_000);
  });

  it('stays within 43,850 words, beside the protocol and the generated pages', () => {
    expect(sumOf(writtenPages), advice).toBeLessThanOrEqual(43_850);
  });
});

describe('the commands of the manual', () => {
  /** Returns a command that reads its arguments and flags as usual, and then does nothing. */
  function withoutEffect(command: Command): Command {
    const succeed = (): Promise<number> => Promise.resolve(0);
    return {
      ...command,
      ...(command.run !== undefined && { run: succeed }),
      ...(command.forward !== undefined && { forward: succeed }),
      ...(command.subcommands !== undefined && { subcommands: command.subcommands.map(withoutEffect) }),
    };
  }

  /** Compose's service `admin` runs `starling` with the arguments that it gets. A shell function only passes `"$@"` on. */
  const examplePattern =
    /^ {4}(?:(?:\$|sudo|npx|ssh \S+|.* exec .*) )?(?:starling|docker .* --rm(?: -T)? admin) (?!"\$@")(.+)/gm;
  const examples = userPages.flatMap((page) =>
    Array.from(textOf(page).matchAll(examplePattern), ([, line = '']) => ({
      page,
      line: line.split(/ +[#<>|&]/)[0] ?? '',
    })),
  );

  it('are found on the pages', () => {
    expect(examples.length).toBeGreaterThan(50);
  });

  it.each(examples)('$page: the parser accepts $line', async ({ line }) => {
    const args = Array.from(
      line.matchAll(/"(.*?)"|'(.*?)'|\S+/g),
      ([word, double, single]) => double ?? single ?? word,
    );
    await expect(runCommandLine(Object.values(commands).map(withoutEffect), args)).resolves.toBe(0);
  });
});

describe('the ways into the manual', () => {
  it('the table of contents links to each page', () => {
    const contents = textOf('docs/README.md');
    const listed = pages.filter((page) => basename(page) !== 'README.md' && !page.includes('/decisions/'));
    expect(listed.filter((page) => !contents.includes(`](${page.replace('docs/', '')})`))).toEqual([]);
  });

  it('the code and the chart name only pages that exist', () => {
    const sources = ['services', 'ui/src', 'charts', 'k8s'].flatMap((folder) => [
      ...filesIn(folder, /\.(ts|vue|mjs|yaml|tpl|txt)$/),
    ]);
    const mentions = ['compose.yaml', ...sources].flatMap((source) =>
      Array.from(textOf(source).matchAll(/(?<![\w/])docs\/[\w/-]+\.md/g), ([page]) => ({ source, page })),
    );
    expect(mentions.length).toBeGreaterThan(20);
    expect(mentions.filter(({ page }) => !pages.includes(page))).toEqual([]);
  });

  it('each page and section that the last release prints still exists', () => {
    const printed = textOf('test/documents/printed-pages.txt').match(/^docs\/.+/gm) ?? [];
    const lost = printed.filter((link) => {
      const [page = '', anchor] = link.split('#');
      return !documents.includes(page) || (anchor !== undefined && !anchorsOf(textOf(page)).includes(anchor));
    });
    expect(printed.length).toBeGreaterThan(20);
    expect(lost, 'Programs of the last release send their users there').toEqual([]);
  });
});
