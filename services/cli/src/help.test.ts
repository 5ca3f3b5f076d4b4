import { expect, it } from 'vitest';
import * as listedCommands from './commands/index.ts';
import { formatOverview } from './help.ts';

const overview = formatOverview(Object.values(listedCommands));

it('the help fits on one screen, and begins with the status', () => {
  const lines = overview.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines[3]).toMatch(/^ {2}status /);
});

it('the help leads with the commands of daily use', () => {
  const [, daily = ''] = overview.split('\n\n');
  expect(daily.match(/(?<=^ {2})\S+/gm)?.join(' ')).toBe(
    'status summary incidents checks changes history doctor network ack mark silence',
  );
});

it('the help names every command, except the steps of compose.yaml', () => {
  const isNamed = (name: string) => new RegExp(`^  ${name} |^\\w+: .* ${name}\\b`, 'm').test(overview);
  const omitted = Object.values(listedCommands).flatMap(({ name }) => (isNamed(name) ? [] : name));
  expect(omitted.sort()).toEqual(['compose-editor', 'compose-setup']);
});

it('every listed command with a result has --json', () => {
  const commands = Object.values(listedCommands).filter(({ group }) => group !== 'Programs' && group !== 'Unlisted');
  const runnable = commands.flatMap((command) => [command, ...(command.subcommands ?? [])]).filter(({ run }) => run);
  const lacking = runnable.flatMap(({ name, flags = {} }) => ('json' in flags ? [] : name));
  // The output of `job` is the output of its command, and `completion` prints a script.
  expect(lacking.filter((name) => name !== 'job' && name !== 'completion')).toEqual([]);
});
