import { expect, it } from 'vitest';
import { loadAllCommands } from './all-commands.ts';
import { formatOverview } from './help.ts';

const allCommands = await loadAllCommands();
const overview = formatOverview(allCommands);

it('the help fits on one screen, and begins with the status', () => {
  const lines = overview.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines[3]).toMatch(/^ {2}status /);
});

it('every listed command with a result has --json', () => {
  const commands = allCommands.filter(({ group }) => group !== 'Programs' && group !== 'Unlisted');
  const runnable = commands.flatMap((command) => [command, ...(command.subcommands ?? [])]).filter(({ run }) => run);
  const lacking = runnable.flatMap(({ name, flags = {} }) => ('json' in flags ? [] : name));
  // The output of `job` is the output of its command, and `completion` prints a script.
  expect(lacking.filter((name) => name !== 'job' && name !== 'completion')).toEqual([]);
});
