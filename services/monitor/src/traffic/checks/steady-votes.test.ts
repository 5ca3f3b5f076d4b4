import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf } from '../../core/findings/finder.ts';
import type { RecordKind } from '@starling/telemetry/records';
import { type Entrance, entrancesKind } from '../../records/entrances/record.ts';
import { emptyStrip, markStrip } from '../../platform/probes/strip.ts';
import { checkOfEntrance } from '../entrances/entrance-checks.ts';
import { EntranceVerdicts } from '../entrances/entrance-verdicts.ts';
import { steadyVotesKind, type Vote, votesKind } from './record.ts';
import { SteadyVotes } from './steady-votes.ts';
import type { CheckVerdict } from './verdicts.ts';

const startMs = 1_800_000_000_000;
const example = entrancesKind.examples[1]?.entrances[0] as Entrance;
const entrances = Array.from({ length: 20 }, (_, i): Entrance => ({ ...example, name: `site-${i}`, state: 'well' }));
const passing = entrances.map((entrance): Vote => ({
  check: checkOfEntrance(entrance, false).id,
  outcome: 'passed',
  status: 200,
  durationMs: 10,
  sinceMs: startMs,
  certificate: null,
  strip: markStrip(emptyStrip, false),
}));

/** One prober with 20 entrances, and a node that reads its records. */
class Network {
  nowMs = startMs;
  steadyPublications = 0;
  readonly #records = new Map<RecordKind, unknown>([
    [entrancesKind, { scope: '', isNotifying: true, omitted: 0, entrances }],
  ]);
  readonly #record = (kind: RecordKind): never => this.#records.get(kind) as never;
  readonly #verdicts = new EntranceVerdicts();
  readonly #steadyVotes = new SteadyVotes({
    clock: { now: () => ({ wallMs: this.nowMs, monotonicMs: this.nowMs }), errorMs: () => 0 },
    publish: (kind, value): void => {
      this.#records.set(kind, value);
      this.steadyPublications += Number(kind === (steadyVotesKind as RecordKind));
    },
  });

  /** Publishes the votes a minute later, with a change of the first vote. Returns the number of regular votes. */
  publish(change: Partial<Vote> = {}): number {
    this.nowMs += 60_000;
    const votes = passing.map((vote, index) => (index === 0 ? { ...vote, ...change } : vote));
    const candidates = new Set(votes.map(({ check }) => check));
    const regular = this.#steadyVotes.withoutSteady({ atMs: this.nowMs, votes }, candidates);
    this.#records.set(votesKind, regular);
    return regular.votes.length;
  }

  firstVerdict(): CheckVerdict | undefined {
    const asOf = { node: 'b', time: new Date(this.nowMs).toISOString() } as never;
    const nodes = [{ id: 'a', state: 'alive', labels: {} } as NodeStatus];
    return this.#verdicts.evaluate(finderViewOf({ asOf, nodes, record: this.#record }))[0];
  }
}

it('healthy entrances are published once an hour, stay up in between, and have no gap in their last day', () => {
  const network = new Network();
  const counts = Array.from({ length: 60 }, (_, minute) => {
    const count = network.publish({ durationMs: 10 + minute });
    expect(network.firstVerdict()?.state).toBe('up');
    return count;
  });
  expect([Math.max(...counts), network.steadyPublications]).toEqual([0, 1]);
  expect(network.firstVerdict()?.places[0]?.vote?.strip).toMatch(/0111$/);
  network.publish();
  expect(network.steadyPublications).toBe(2);
});

it('the verdict of a healthy entrance is reused, and becomes unknown when its prober stops publishing', () => {
  const network = new Network();
  network.publish();
  const verdict = network.firstVerdict();
  network.publish();
  expect(network.firstVerdict()).toBe(verdict);
  network.nowMs += 301_000;
  expect(network.firstVerdict()?.state).toBe('unknown');
});

it.each<Partial<Vote>>([
  { outcome: 'refused' },
  { outcome: 'pending' },
  { sinceMs: startMs + 60_000 },
  { durationMs: 900 },
  { certificate: { notBeforeMs: 1, notAfterMs: 2 } },
])('a vote with %j replaces its steady vote at once', (change) => {
  const network = new Network();
  network.publish();
  network.firstVerdict();
  expect(network.publish(change)).toBe(1);
  expect(network.firstVerdict()?.places[0]?.vote).toMatchObject(change);
});

it('a lasting change becomes a steady vote', () => {
  const network = new Network();
  network.publish();
  const counts = Array.from({ length: 21 }, () => network.publish({ durationMs: 900 }));
  expect([counts[0], counts.at(-1), network.steadyPublications]).toEqual([1, 0, 2]);
});
