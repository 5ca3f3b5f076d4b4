import { encodeCapabilities, type EngineEvent, kinds } from '@starling/gossip';
import { expect, it } from 'vitest';
import { ServedValues } from '../prometheus/served-values.ts';
import { EarlierReleases } from './earlier-releases.ts';

function openNetwork() {
  const nodes = new Map<string, { state: string; labels: object; metrics: object }>();
  const releases = new EarlierReleases({ nodes } as never);
  const join = (origin: string, names: string[], labels = {}): void => {
    nodes.set(origin, { state: 'alive', labels, metrics: { description: {} } });
    const records = [{ kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) }];
    releases.onEvent({ type: 'bundle-merged', origin, kinds: [kinds.capabilities], bundle: { records } } as never, 0);
  };
  const leave = (origin: string): void => {
    nodes.get(origin)!.state = 'left';
    releases.onEvent({ type: 'member-changed', origin } as EngineEvent, 0);
  };
  /** Returns the doors through which Prometheus gets a member's gauge and counter at this time. */
  const servedOf = (id: string, nowMs: number): string[] => {
    const served = new ServedValues({
      now: () => ({ monotonicMs: nowMs }),
      withEarlierNodesMs: () => releases.presentForMs(nowMs),
      publishesSnapshots: (member: string) => !releases.has(member),
      withDelayedCounters: () => ({ gauge: 1, counter: 1 }),
      metrics: () => ({ gauge: { type: 'gauge' }, counter: { type: 'counter' } }),
      snapshots: { servedOf: () => ({}) },
    } as never);
    const sampled = Object.entries(served.sampleOf({ id, state: 'alive' } as never));
    const names = sampled.flatMap(([name, value]) => (value === null ? [] : name));
    return served.snapshotOf(id) === undefined ? names : [...names, 'snapshot'];
  };
  return { join, leave, servedOf, releases };
}

it('an earlier program is served from its sample, and changes nothing for the other members', () => {
  const { join, servedOf, releases } = openNetwork();
  join('new', ['snapshots']);
  join('old', [], { 'starling.mode': 'library' });
  expect([servedOf('new', 0), servedOf('old', 0)]).toEqual([['snapshot'], ['gauge', 'counter']]);
  expect(releases.presentNodes).toEqual([]);
});

it('beside an earlier node, all members are served from their samples, and counters pause until they cannot fall', () => {
  const { join, leave, servedOf, releases } = openNetwork();
  join('new', ['snapshots']);
  join('old', []);
  expect([servedOf('new', 74_000), servedOf('new', 76_000)]).toEqual([['gauge'], ['gauge', 'counter']]);
  expect(releases.presentNodes).toEqual(['old']);
  leave('old');
  expect(servedOf('new', 80_000)).toEqual(['snapshot']);
});
