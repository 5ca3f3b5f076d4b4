import { expect, it } from 'vitest';
import { loadAllCommands } from './all-commands.ts';
import { completeWords } from './completion.ts';

const commands = await loadAllCommands();

it.each([
  ['help inv', ['invitations', 'invite']],
  ['ki', []],
  ['demo st', ['start', 'stop']],
])('"%s" is completed to %j', (line, candidates) => {
  expect(completeWords(commands, line.split(' '))).toEqual(candidates);
});
