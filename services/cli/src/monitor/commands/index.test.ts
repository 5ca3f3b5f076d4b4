import { expect, it } from 'vitest';
import { loadAllCommands } from '../../all-commands.ts';
import { completeWords } from '../../completion.ts';
import { formatOverview } from '../../help.ts';

const commands = await loadAllCommands();
const overview = formatOverview(commands);

it('the help leads with the commands of daily use', () => {
  const [, daily = ''] = overview.split('\n\n');
  expect(daily.match(/(?<=^ {2})\S+/gm)?.join(' ')).toBe(
    'status summary incidents checks changes history doctor network ack mark silence',
  );
});

it('the help names every command, except the steps of compose.yaml', () => {
  const isNamed = (name: string) => new RegExp(`^  ${name} |^\\w+: .* ${name}\\b`, 'm').test(overview);
  const omitted = commands.flatMap(({ name }) => (isNamed(name) ? [] : name));
  expect(omitted.sort()).toEqual(['compose-editor', 'compose-setup']);
});

it.each([
  ['ch', ['changes', 'check', 'checks']],
  ['check ', ['add', 'remove']],
  ['check add shop --f', ['--file', '--force', '--from']],
  ['notify ', ['test']],
  ['apply ', []],
  ['check add --file ', []],
])('"%s" is completed to %j', (line, candidates) => {
  expect(completeWords(commands, line.split(' '))).toEqual(candidates);
});
