import type { NodeStatus } from '@starling/contract';
import { beforeEach, expect, it } from 'vitest';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import { changeHandlers } from './handlers.ts';
import { type JournalEntry, journalKind, type JournalRecord, makeChange } from './record.ts';

const nowMs = Date.UTC(2026, 11, 22, 12);
let journals: Record<string, JournalRecord>;
const journalOf = (...changes: JournalEntry[]): JournalRecord => ({
  isObserving: true,
  kernel: '',
  system: '',
  changes,
});

const context = contextOf({
  self: { id: 'a' },
  clock: { now: () => ({ wallMs: nowMs, monotonicMs: 0 }) },
  network: {
    asOf: () => ({ node: 'a', name: 'web-1', time: new Date(nowMs).toISOString() }),
    statuses: () =>
      Object.entries({ a: 'web-1', b: 'db-1', c: 'old' }).map(
        ([id, name]) => ({ id, name, state: 'alive' }) as NodeStatus,
      ),
    record: <Value>(kind: unknown, node: string) => (kind === journalKind ? journals[node] : undefined) as Value,
  },
});
const handlers = changeHandlers({ ...context, graph: unused }, (mark, id) => {
  journals['a'] = { ...journalOf(...(journals['a']?.changes ?? []), mark), markIds: id === undefined ? [] : [id] };
  return Promise.resolve();
});
const list = async (query: { from?: string; node?: string }): Promise<string[]> =>
  (await handlers.listChanges({ params: {}, query })).changes.map(({ name, text }) => `${name}: ${text}`);
const mark = async (query: { text?: string; node?: string }): Promise<unknown> =>
  handlers.addMark({ params: {}, query });

beforeEach(() => {
  journals = {
    a: journalOf(makeChange('boot', nowMs - 60_000)),
    b: journalOf(makeChange('upgraded', nowMs - 2 * 86_400_000, 'openssl')),
  };
});

it('lists the last day by default, oldest first, and names the nodes without a journal', async () => {
  expect(await list({})).toEqual(['web-1: the machine was rebooted']);
  expect(await list({ from: '2026-12-01T00:00:00 01:00' })).toEqual([
    'db-1: openssl was upgraded',
    'web-1: the machine was rebooted',
  ]);
  expect((await handlers.listChanges({ params: {}, query: {} })).withoutJournal).toEqual(['old']);
});

it('lists a mark of the network for every machine, and a mark of one machine only for that machine', async () => {
  await mark({ text: ' deploy\r\n42 ' });
  await mark({ text: 'new pg_hba.conf', node: 'db-1' });
  expect(await list({ node: 'db-1' })).toEqual([': "deploy 42" was marked', 'db-1: "new pg_hba.conf" was marked']);
  expect(await list({ node: 'old' })).toEqual([': "deploy 42" was marked']);
});

it('saves a copy of a repeated mark that another node has taken, and lists that mark once', async () => {
  const taken = makeChange('mark', nowMs - 5_000, 'deploy 42');
  journals = { a: journalOf(), b: { ...journalOf(taken), markIds: [7] } };
  for (let count = 0; count < 2; count++)
    await handlers.addMark({ params: {}, query: { text: 'deploy 42' }, writeId: '00000007' });
  expect(journals['a']?.changes).toEqual([taken]);
  expect(await list({})).toEqual([': "deploy 42" was marked']);
});

it.each([
  [{}, 'A mark needs a text'],
  [{ text: ' \n' }, 'A mark needs a text'],
  [{ text: 'ü'.repeat(61) }, 'has 122 bytes. Shorten it to 120'],
  [{ text: 'deploy', node: 'db-2' }, 'No node is named "db-2"'],
])('rejects the mark %j, and records nothing', async (query, reason) => {
  await expect(mark(query)).rejects.toThrow(reason);
  expect(journals['a']?.changes).toHaveLength(1);
});

it('rejects a start that is no time', async () => {
  await expect(list({ from: 'lately' })).rejects.toThrow('from: "lately" is neither a time');
});

it('lists the newest 5,000 changes with the marks among them, and counts the others', async () => {
  const boots = (count: number, offsetMs: number): JournalEntry[] =>
    Array.from({ length: count }, (_, i) => makeChange('boot', nowMs - offsetMs - 2_000 * i));
  const marks = [makeChange('mark', nowMs, 'deploy 2'), makeChange('mark', nowMs - 80_000_000, 'deploy 1')];
  journals = { a: journalOf(...boots(3_000, 1_000), ...marks), b: journalOf(...boots(3_000, 2_000)) };
  const { changes, omitted } = await handlers.listChanges({ params: {}, query: {} });
  expect([changes.length, omitted]).toEqual([5_000, 1_002]);
  expect(changes[0]?.time).toBe(new Date(nowMs - 4_999_000).toISOString());
  expect(changes.at(-1)?.text).toContain('deploy 2');
});
