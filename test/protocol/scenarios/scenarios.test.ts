/** Runs every scenario in this folder and compares its transcript. STARLING_SCENARIOS=rewrite writes the transcripts instead. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commands, runCommand } from './commands.ts';
import { Scenario } from './scenario.ts';

const folder = import.meta.dirname;
const rule = '----';
const emptyTranscript = 'ok';
const files = readdirSync(folder).filter((name) => name.endsWith('.txt'));

/** Returns the text of the scenario with the transcripts of this run. */
function runScenario(file: string, text: string): string {
  const scenario = new Scenario();
  let line = 1;
  const fail = (message: string): never => {
    throw new Error(`${file}:${line}: ${message}`);
  };
  if (!text.startsWith('# ')) fail('a scenario starts with a comment that describes it (`# ...`)');
  const blocks = text
    .trimEnd()
    .split('\n\n')
    .map((block) => {
      const lines = block.split('\n');
      const hasRule = lines.includes(rule);
      const source = hasRule ? lines.slice(0, lines.indexOf(rule)) : lines;
      const transcript = source.flatMap((command) => {
        try {
          return command.startsWith('#') ? [] : runCommand(scenario, command);
        } catch (error) {
          return fail((error as Error).message);
        } finally {
          line += 1;
        }
      });
      const hasCommands = source.some((command) => !command.startsWith('#'));
      if (hasCommands !== hasRule) fail(hasRule ? 'a rule without commands' : `commands without a rule (\`${rule}\`)`);
      line += lines.length - source.length + 1;
      return [...source, ...(hasRule ? [rule, ...(transcript.length === 0 ? [emptyTranscript] : transcript)] : [])];
    });
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

describe('a scenario', () => {
  it.each(files)('%s gives its transcript', (file) => {
    const text = readFileSync(join(folder, file), 'utf8');
    const actual = runScenario(file, text);
    if (process.env['STARLING_SCENARIOS'] === 'rewrite') writeFileSync(join(folder, file), actual);
    else expect(actual).toBe(text);
  });

  it('gives the same transcript each time', () => {
    const [file = ''] = files;
    const text = readFileSync(join(folder, file), 'utf8');
    expect(runScenario(file, text)).toBe(runScenario(file, text));
  });

  const opening = '# Title\nseed 1\nnodes 2\n';
  it.each([
    ['seed 1\n----\n', 'x.txt:1: a scenario starts with a comment'],
    ['# Title\nseed 1\n', 'x.txt:3: commands without a rule'],
    ['# Title\n\n----\n', 'x.txt:3: a rule without commands'],
    ['# Title\nnodes 2\n----\n', 'x.txt:2: `seed <number>` must come before'],
    ['# Title\nseed 1\nrun 1s\n----\n', 'x.txt:3: there are no nodes yet'],
    [`${opening}dance a\n----\n`, 'x.txt:4: there is no command dance'],
    [`${opening}crash\n----\n`, 'x.txt:4: crash does not match `crash <node>`'],
    [`${opening}crash c\n----\n`, 'x.txt:4: there is no node c'],
    [`${opening}run soon\n----\n`, 'x.txt:4: soon is not a duration'],
    [`${opening}publish a much\n----\n`, 'x.txt:4: much is not a whole number'],
    [`${opening}prepare r of a 1 = 1\n----\n`, 'x.txt:4: 1 is not incarnation/sequence'],
    [`${opening}events a of wonders\n----\n`, 'x.txt:4: wonders is not one of bundle-merged'],
    [`${opening}restart a\n----\n`, 'x.txt:4: a is running; crash it first'],
    [`${opening}crash a\npublish a 1\n----\n`, 'x.txt:5: a is not running'],
    [`${opening}send r from a to b\n----\n`, 'x.txt:4: there is no bundle r'],
  ])('reports the file and line of the mistake in %j', (text, error) =>
    expect(() => runScenario('x.txt', text)).toThrow(error),
  );
});

it('README.md describes every command and no other', () => {
  const rows = readFileSync(join(folder, 'README.md'), 'utf8').matchAll(/^\| `([^`]*)`/gm);
  expect([...rows].map(([, usage]) => usage)).toEqual(commands.map(({ usage }) => usage));
});
