import { type MemberState, modeLabel, replicaLabel, type StoredBundle } from '@starling/gossip';
import { expect, it } from 'vitest';
import type { ListedMember } from './member-list.ts';
import { Succession } from './succession.ts';

const hourMs = 3_600_000;
const program = { [modeLabel]: 'library' };

interface Other extends Partial<ListedMember> {
  /** How long before the present start the member published its last record. */
  readonly silentMs?: number;
}

/** The member `self` is called db-1, and first started an hour ago. The others have that name, and have failed. */
function openSuccession(others: Record<string, Other>, labels: ListedMember['labels'] = {}) {
  const now = { monotonicMs: 0, wallMs: Date.UTC(2026, 5, 1) };
  const all: Record<string, Other> = { self: { state: 'alive', labels }, ...others };
  const stateOf = (id: string): MemberState => all[id]?.state ?? 'failed';
  const succession = new Succession({
    members: {
      states: () => Object.keys(all).map((id) => ({ id, state: stateOf(id), sinceMs: 0 })),
      get: (id) => ({ id, name: 'db-1', labels: {}, ...all[id], state: stateOf(id) }),
      newestOf: (id) => ({ createdAtMs: -(all[id]?.silentMs ?? 2 * hourMs) }) as StoredBundle,
      isRetired: () => false,
    },
    self: 'self',
    firstStartedAtMs: now.wallMs - hourMs,
    clock: { now: () => now },
    sampleIntervalMs: () => 1_000,
  });
  return { succession, now };
}

const predecessorsAmong = (...args: Parameters<typeof openSuccession>): string[] =>
  openSuccession(...args)
    .succession.predecessors()
    .map(({ id }) => id);

it('a member replaces the absent namesakes that were silent at its first start, the most recent first', () => {
  const others: Record<string, Other> = {
    older: { silentMs: 3 * hourMs, state: 'left' },
    newer: {},
    concurrent: { silentMs: 90_000 },
    running: { state: 'alive' },
    stranger: { name: 'db-2' },
  };
  expect(predecessorsAmong(others)).toEqual(['newer', 'older']);
});

it('a program replaces only a program, and a node only a node', () => {
  const others = { node: {}, program: { labels: program } };
  expect(predecessorsAmong(others)).toEqual(['node']);
  expect(predecessorsAmong(others, program)).toEqual(['program']);
});

it('a program that is a replica replaces no program that is expected back', () => {
  const replica = { ...program, [replicaLabel]: 'true' };
  const others = { lasting: { labels: program }, replica: { labels: replica } };
  expect(predecessorsAmong(others, replica)).toEqual(['replica']);
});

it('a pod replaces its former self of release 0.9.0, which is not marked as a replica', () => {
  expect(predecessorsAmong({ unmarked: {} }, { [replicaLabel]: 'true' })).toEqual(['unmarked']);
});

it('a member replaces no namesake in another Kubernetes cluster', () => {
  const inCluster = (name: string) => ({ labels: { 'k8s.cluster.name': name } });
  const others = { east: inCluster('east'), west: inCluster('west'), unnamed: {} };
  expect(predecessorsAmong(others, inCluster('west').labels)).toEqual(['west', 'unnamed']);
});

it('a predecessor is dismissed three intervals after its failure, and not while it is only suspect', () => {
  const { succession, now } = openSuccession({ failed: {}, suspect: { state: 'suspect' } });
  expect(succession.replaced()).toEqual([]);
  now.monotonicMs += 3_000;
  expect(succession.replaced()).toEqual(['failed']);
});
