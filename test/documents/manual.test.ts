/** Each page of the manual stays short, its commands are valid, and every page that a program or the chart names can be found. */
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../services/cli/src/command.ts';
import { loadAllCommands } from '../../services/cli/src/all-commands.ts';
import { runCommandLine } from '../../services/cli/src/parser.ts';
import { anchorsOf, documents, filesIn, textOf } from './pages.ts';

const commands = await loadAllCommands();

const pages = documents.filter((document) => document.startsWith('docs/'));
/** Users read these pages from top to bottom. The reference is looked up, and `develop` is for contributors. */
const pagesToRead = pages.filter((page) => !/^docs\/(?:reference|develop)\//.test(page));
/** Each of these pages is the only place for its subject, so it is not split. */
const longPages = new Set(['docs/library/guide.md', 'docs/operate/limits.md', 'docs/operate/privacy.md']);

/** Counts the words of prose and of examples. The lines of tables and other punctuation are no words. */
function countWords(markdown: string): number {
  return markdown.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

describe('the length of the manual', () => {
  it('is counted without punctuation', () => {
    expect(countWords('## Two words\n\n| a | `b --c` |\n| - | - |\n\n- [a link](page.md)')).toBe(7);
  });

  it('allows a page to read at most 1,500 words', () => {
    const tooLong = pagesToRead.filter((page) => !longPages.has(page) && countWords(textOf(page)) > 1_500);
    expect(pagesToRead.length).toBeGreaterThan(20);
    expect(pagesToRead).toEqual(expect.arrayContaining([...longPages]));
    expect(tooLong, 'Say each fact once, or split the page. Do not compress its sentences').toEqual([]);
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
  const examples = pagesToRead.flatMap((page) =>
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
    await expect(runCommandLine(commands.map(withoutEffect), args)).resolves.toBe(0);
  });
});

describe('the ways into the manual', () => {
  it('the table of contents links to each page', () => {
    const contents = textOf('docs/README.md');
    const listed = pages.filter((page) => basename(page) !== 'README.md' && !page.includes('/decisions/'));
    expect(listed.filter((page) => !contents.includes(`](${page.replace('docs/', '')})`))).toEqual([]);
  });

  it('the code and the chart name only pages and sections that exist', () => {
    const sources = ['services', 'ui/src', 'charts', 'k8s'].flatMap((folder) => [
      ...filesIn(folder, /\.(ts|vue|mjs|yaml|tpl|txt)$/),
    ]);
    const linkPattern = /(?<![\w/])((?:docs|spec)\/[\w/-]+\.md)(?:#([\w-]+))?/g;
    const mentions = ['compose.yaml', ...sources].flatMap((source) =>
      Array.from(textOf(source).matchAll(linkPattern), ([, page = '', anchor]) => ({ source, page, anchor })),
    );
    const broken = mentions.filter(
      ({ page, anchor }) =>
        !documents.includes(page) || (anchor !== undefined && !anchorsOf(textOf(page)).includes(anchor)),
    );
    expect(mentions.length).toBeGreaterThan(20);
    expect(broken).toEqual([]);
  });
});
