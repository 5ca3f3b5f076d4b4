/** These tests replicate entries between nodes on a fake network without delay, in virtual time. */
import type { ReplicatedEntry } from '@starling/gossip/format';
import { repeatRoundMs, type Replica } from '@starling/network/replicated';
import { TaskGroup } from '@starling/runtime';
import { beforeEach, expect, it, vi } from 'vitest';
import { MemoryDirectory, VirtualTime } from '../feature/virtual-time.fixture.ts';
import { type ReplicaContext, replicate } from './node.ts';
import { createSigner, hourMs, notesKind as kind } from './replicated.fixture.ts';
import { publishingTo } from '../records/record-publisher.fixture.ts';
import type { Lapse } from '../feature/needs.ts';

let time: VirtualTime;
/** How far the wall clocks of all nodes are ahead. */
let clockErrorMs: number;
beforeEach(() => {
  time = new VirtualTime();
  clockErrorMs = 0;
});

type Entries = readonly ReplicatedEntry[];
interface TestNode {
  id: string;
  changes: number;
  lapses: Map<string, Lapse>;
  replica: Replica;
  tasks: TaskGroup;
  record?: Entries;
  listener?: (id: string, entries: Entries) => void;
}

const signer = createSigner();
const note = (key: string) => ({ key, expiresAtMs: time.now().wallMs + hourMs, value: Uint8Array.of(1) });
const rounds = (count: number) => time.advance(count * repeatRoundMs);

async function createNetwork(size: number, maySign = () => true) {
  const [running, disks, everPublished] = [
    new Map<string, TestNode>(),
    new Map<number, MemoryDirectory>(),
    new Set<number>(),
  ];
  const idOf = (index: number) => String(index).padStart(3, '0');
  async function start(index: number, isOld = false) {
    const node = {
      id: idOf(index),
      changes: 0,
      lapses: new Map(),
      tasks: new TaskGroup(time.scheduler, (error) => expect.unreachable(String(error))),
    } as TestNode;
    const disk = disks.get(index) ?? new MemoryDirectory(time);
    disks.set(index, disk);
    running.set(node.id, node);
    if (isOld) return;
    const context: ReplicaContext = {
      guard: (work) => void work(),
      log: { warn: vi.fn() },
      self: { id: node.id, cluster: 'c' },
      clock: { now: () => ({ ...time.now(), wallMs: time.now().wallMs + clockErrorMs }) },
      network: {
        statuses: () => [...running.keys()].map((id) => ({ id, state: 'alive' })),
        record: (_, id) => running.get(id)?.record,
        onRecord: (_, listener) => (node.listener = listener),
      },
      publish: publishingTo((_, entries) => {
        everPublished.add(index);
        node.record = entries;
        for (const other of running.values()) other.listener?.(node.id, node.record);
      }),
      state: disk.state,
      noteLapse: (name, lapse) => void (lapse === null ? node.lapses.delete(name) : node.lapses.set(name, lapse)),
      scheduler: node.tasks,
    };
    node.replica = await replicate(context, {
      kind,
      maySign,
      onChange: () => (node.changes += 1),
      describeDisplaced: ({ key }) => key,
    });
  }
  async function stop(...indexes: number[]) {
    for (const index of indexes) {
      at(index).tasks.cancelAll();
      await disks.get(index)?.saveAll();
      running.delete(idOf(index));
    }
  }
  for (let i = 0; i < size; i++) await start(i);
  const at = (index: number) => running.get(idOf(index)) as TestNode;
  const keysAt = (index: number) =>
    at(index)
      .replica.entries()
      .map(({ key }) => key);
  const publishers = () =>
    [...running.values()]
      .filter(({ record }) => (record?.length ?? 0) > 0)
      .map(({ id }) => Number(id))
      .sort((a, b) => a - b);
  return { start, stop, at, keysAt, publishers, everPublished };
}

it('every node has an entry at once, three repeat it, and its author stops', async () => {
  const network = await createNetwork(30);
  expect(network.at(20).replica.put(note('a'), signer)).toBeNull();
  expect(network.keysAt(29)).toEqual(['a']);
  await rounds(10);
  expect(network.publishers()).toEqual([0, 1, 2]);
  expect([...network.everPublished]).toEqual([20, 0, 1, 2]);
  expect(network.at(29).changes).toBe(1);
});

it('an entry reaches a newcomer after its author and all repeaters are gone', async () => {
  const network = await createNetwork(10);
  network.at(9).replica.put(note('a'), signer);
  await rounds(2);
  await network.stop(0, 1, 2, 9);
  await network.start(50);
  await rounds(2);
  expect([network.keysAt(50), network.publishers()]).toEqual([['a'], [3, 4, 5]]);
});

it('an entry survives a restart of all on the disk of one node, which has it before it hears from others', async () => {
  const network = await createNetwork(0);
  await network.start(99);
  network.at(99).replica.put(note('a'), signer);
  await network.stop(99);
  for (const index of [0, 1, 2, 3, 4, 99]) await network.start(index);
  expect([network.keysAt(99), network.keysAt(4)]).toEqual([['a'], []]);
  await rounds(6);
  expect([network.keysAt(4), network.publishers()]).toEqual([['a'], [0, 1, 2]]);
});

it('nodes with the lowest ids that lack the kind do not keep others from repeating', async () => {
  const network = await createNetwork(0);
  for (let i = 0; i < 12; i++) await network.start(i, i < 5);
  network.at(11).replica.put(note('a'), signer);
  await rounds(8);
  expect(network.publishers()).toEqual([5, 6, 7]);
});

it('nodes step in for missing repeaters in rounds that double in size', async () => {
  const network = await createNetwork(0);
  for (let i = 0; i < 40; i++) await network.start(i, i < 12);
  network.at(39).replica.put(note('a'), signer);
  await rounds(4);
  expect(network.publishers()).toEqual([39]);
  await rounds(1);
  expect(network.publishers()).toEqual([12, 13, 14]);
});

it('an expired entry is reported as a change, and nobody publishes it', async () => {
  const network = await createNetwork(4);
  network.at(3).replica.put({ ...note('a'), expiresAtMs: time.now().wallMs + 3 * repeatRoundMs }, signer);
  await rounds(4);
  expect([network.keysAt(0), network.publishers(), network.at(0).changes]).toEqual([[], [], 2]);
});

it('an entry of a signer who is not allowed is neither stored nor published', async () => {
  const network = await createNetwork(2, () => false);
  expect(network.at(0).replica.put(note('a'), signer)).toBe('signer-not-allowed');
  await rounds(2);
  expect([network.keysAt(0), network.everPublished.size]).toEqual([[], 0]);
});

it.each([
  ['ahead', 48 * hourMs, []],
  ['behind', -48 * hourMs, ['a']],
])('an entry outlasts a restart and another change while all clocks are %s', async (_, errorMs, meanwhile) => {
  const network = await createNetwork(1);
  network.at(0).replica.put(note('a'), signer);
  clockErrorMs = errorMs;
  await rounds(2);
  await network.stop(0);
  await network.start(0);
  expect(network.keysAt(0)).toEqual(meanwhile);
  network.at(0).replica.put({ ...note('b'), expiresAtMs: time.now().wallMs + errorMs + 1_000 }, signer);
  await rounds(2);
  clockErrorMs = 0;
  await rounds(2);
  expect(network.keysAt(0)).toEqual(['a']);
});

it('an entry that has run its time does not return when the clock falls behind', async () => {
  const network = await createNetwork(1);
  network.at(0).replica.put({ ...note('a'), expiresAtMs: time.now().wallMs + repeatRoundMs }, signer);
  await rounds(3);
  clockErrorMs = -60_000;
  await rounds(2);
  expect([network.keysAt(0), network.at(0).replica.kept()]).toEqual([[], []]);
});

it('an entry that was signed while the clock was ahead lasts no longer than it was meant to', async () => {
  const network = await createNetwork(1);
  clockErrorMs = 48 * hourMs;
  network.at(0).replica.put({ ...note('a'), expiresAtMs: time.now().wallMs + clockErrorMs + 20_000 }, signer);
  clockErrorMs = 0;
  await rounds(2);
  expect(network.keysAt(0)).toEqual(['a']);
  await rounds(4);
  expect(network.keysAt(0)).toEqual([]);
});

it('an entry that a full list displaces is named, also after a restart, until the entry would have ended', async () => {
  const network = await createNetwork(2);
  await network.stop(1);
  for (const key of ['w', 'x', 'y', 'z']) expect(network.at(0).replica.put(note(key), signer)).toBeNull();
  expect(network.at(0).lapses.size).toBe(0);
  await network.stop(0);
  await network.start(1);
  network.at(1).replica.put(note('a'), signer);
  await network.start(0);
  await rounds(2);
  await network.stop(0);
  await network.start(0);
  expect(network.keysAt(0)).toEqual(['a', 'w', 'x', 'y']);
  expect([...network.at(0).lapses.values()]).toMatchObject([{ type: 'displaced', text: 'z' }]);
  await time.advance(hourMs);
  expect(network.at(0).lapses.size).toBe(0);
});
