import { expect, it, onTestFinished, vi } from 'vitest';
import { defineCommand } from './command.ts';
import { runCommandLine } from './parser.ts';

const received = vi.fn((_values: unknown) => Promise.resolve(3));
const add = defineCommand({
  name: 'add',
  group: 'Every day',
  summary: 'add a note',
  arguments: { node: { help: 'the name of one node', required: true } },
  flags: {
    'valid-for': { value: 'duration', default: '1h', help: '' },
    text: { value: 'text', help: '' },
    labels: { value: 'labels', list: true, help: '' },
    json: { help: '' },
  },
  run: received,
});
const note = defineCommand({ name: 'note', group: 'Every day', summary: 'manage notes', subcommands: [add] });
const server = defineCommand({ name: 'server', group: 'Programs', summary: 'run a server', forward: received });
const run = (line: string) => runCommandLine([note, server], line.split(' '));

it.each([
  ['note add a', { node: 'a', 'valid-for': '1h', text: undefined, json: false }],
  ['note add --json --valid-for 2h a --text=--json', { node: 'a', 'valid-for': '2h', text: '--json', json: true }],
  ['server --name a --version b', ['--name', 'a', '--version', 'b']],
  ['note add a --labels a=1 --labels b=2', expect.objectContaining({ labels: 'a=1,b=2' })],
  ['note add a --valid-for 2h --valid-for 2h', expect.objectContaining({ 'valid-for': '2h' })],
  ['note add a --text "OPS-12",\'x\'', expect.objectContaining({ text: '"OPS-12",\'x\'' })],
  ['note add disk.io{direction="read"}', expect.objectContaining({ node: 'disk.io{direction="read"}' })],
  ['help server', ['--help']],
  ['server -h', ['--help']],
])('passes the values of "%s" to the command, and returns its exit code', async (line, values) => {
  expect(await run(line)).toBe(3);
  expect(received.mock.lastCall?.[0]).toEqual(values);
});

it.each([
  ['note ad', 'Unknown command: ad\n(Did you mean add?)'],
  ['note add', 'add needs the name of one node.'],
  ['note add a --text --json', '--text needs a value.'],
  ['note add a --labels zone="a"', '--labels: the quotes in zone="a" would be part of the value. Remove them.'],
  ['note add a --webhook=https://example.com/secret', "Unknown option '--webhook'"],
])('rejects "%s"', async (line, message) => {
  await expect(run(line)).rejects.toMatchObject({ name: 'UsageError', message });
});

it('takes the last value of a repeated flag, and warns if another value is lost', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await run('note add a --valid-for 2h --valid-for 2h --labels a=1 --labels b=2');
  expect(write).not.toHaveBeenCalled();
  expect(await run('note add a --valid-for 2h --valid-for 3h --valid-for 2h')).toBe(3);
  expect(received.mock.lastCall?.[0]).toMatchObject({ 'valid-for': '2h' });
  expect(write.mock.calls).toEqual([[expect.stringMatching(/^Warning: --valid-for takes only one value/)]]);
});
