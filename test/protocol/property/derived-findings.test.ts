/** A finder rests until its records change or its next deadline comes. That must never alter a finding. */
import type { NodeStatus } from '@starling/contract';
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { sightFindings } from '../../../services/monitor/src/alerting/gaps/findings.ts';
import { senderFindings } from '../../../services/monitor/src/alerting/notifications/findings.ts';
import {
  type Finder,
  type FinderView,
  finderViewOf,
  runFinders,
} from '../../../services/monitor/src/core/findings/finder.ts';
import { policyFindings } from '../../../services/monitor/src/core/policy/findings.ts';
import { lossFindings } from '../../../services/monitor/src/core/policy/losses.ts';
import { conditionFindings } from '../../../services/monitor/src/core/rules/findings.ts';
import { unmatchedRuleFindings } from '../../../services/monitor/src/core/rules/unmatched-rules.ts';
import { ViewTracker } from '../../../services/monitor/src/core/findings/view-tracker.ts';
import { containerFindings } from '../../../services/monitor/src/host/docker/faults.ts';
import { suspicionFindings } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { resolverFindings } from '../../../services/monitor/src/host/expectations/resolver-health.ts';
import { recordKinds } from '../../../services/monitor/src/record-kind-list.ts';
import { clusterHealthFindings } from '../../../services/monitor/src/kubernetes/cluster-health/findings.ts';
import { machineFindings } from '../../../services/monitor/src/kubernetes/machines/findings.ts';
import { containerFindings as podFindings } from '../../../services/monitor/src/kubernetes/pods/findings.ts';
import { workloadFindings } from '../../../services/monitor/src/kubernetes/workloads/findings.ts';
import { crashLoopFindings } from '../../../services/monitor/src/members/restarts/findings.ts';
import { derived } from '../../../services/monitor/src/platform/derived.ts';
import type { RecordKind } from '../../../services/telemetry/src/records/record-kind.ts';
import { restartsKind } from '../../../services/telemetry/src/records/restarts.ts';
import { stallsKind } from '../../../services/monitor/src/records/stalls.ts';
import { goneContainers } from '../../../services/monitor/src/traffic/dependencies/containers/links.ts';
import { dependencyFindings } from '../../../services/monitor/src/traffic/dependencies/findings.ts';
import { endedLocalServices } from '../../../services/monitor/src/traffic/dependencies/local-needs.ts';
import {
  blockedSiteFindings,
  brokenFromStartFindings,
} from '../../../services/monitor/src/traffic/entrances/host-findings.ts';
import { requestFindings } from '../../../services/monitor/src/traffic/requests/findings.ts';
import { DecodedRecords } from '../../../services/telemetry/src/view/decoded-records.ts';
import { repetitions } from '../../support/repetitions.ts';

const finders: readonly Finder[] = [
  sightFindings,
  senderFindings,
  policyFindings,
  lossFindings,
  conditionFindings,
  unmatchedRuleFindings,
  containerFindings,
  (view) => suspicionFindings(view, 60_000),
  resolverFindings,
  clusterHealthFindings,
  machineFindings,
  podFindings,
  workloadFindings,
  crashLoopFindings,
  goneContainers,
  dependencyFindings,
  endedLocalServices,
  blockedSiteFindings,
  brokenFromStartFindings,
  requestFindings,
];

/** Most examples of the records are dated to this time. */
const exampleMs = 1_800_000_000_000;
const ids = ['aa', 'bb', 'cc'].map((digits) => digits.repeat(32));
const [self = ''] = ids;
const since = new Date(exampleMs).toISOString();
const conditions = [{ id: 'queue', rule: 'queue', severity: 'warning', text: 'a long queue', since }] as never;

class Network {
  nowMs = exampleMs;
  isCutOff = false;
  readonly changes = new Map<string, Partial<NodeStatus>>();
  readonly #payloads = new Map<string, Uint8Array>();
  readonly records = new DecodedRecords((id, kind) => this.#payloads.get(`${id} ${kind}`) ?? null);
  readonly #tracker = new ViewTracker((kind) => this.records.revisionOf(kind));

  publish(id: string, kind: RecordKind, example: number): void {
    this.#payloads.set(`${id} ${kind.number}`, kind.encode(kind.examples[example % kind.examples.length]));
    this.records.onRecord(id, kind.number);
  }

  plainView(): FinderView {
    const ageSeconds = Math.max(0, this.nowMs - exampleMs) / 1_000;
    const usual = { state: 'alive', labels: {}, ageSeconds, stateSinceSeconds: ageSeconds };
    return finderViewOf({
      asOf: {
        node: self,
        name: 'a',
        time: new Date(this.nowMs).toISOString(),
        ...(this.isCutOff && { cutOffSince: since }),
      },
      nodes: ids.map((id) => ({ ...usual, id, name: id[0], ...this.changes.get(id) }) as NodeStatus),
      record: (kind, id) => this.records.read(kind, id),
    });
  }

  trackedView(): FinderView {
    return this.#tracker.track(this.plainView());
  }
}

const statusChanges: readonly Partial<NodeStatus>[] = [
  {},
  { conditions },
  { state: 'failed' },
  { state: 'left', stopReason: 'retired' },
  { name: 'renamed' },
  { clockOffsetSeconds: 90 },
];

const steps = fc.record({
  act: fc.constantFrom('wait', 'wait', 'publish', 'publish', 'restart', 'change'),
  nodes: fc.oneof(fc.constant(ids), fc.subarray(ids)),
  kinds: fc.subarray(recordKinds.map(({ name }) => name)),
  example: fc.nat(11),
  change: fc.constantFrom(...statusChanges),
  pauseMs: fc.constantFrom(0, 1_000, 45_000, 160_000, 3_600_000, -100_000),
});

it('the findings of resting finders equal the findings of a full computation after any changes', async () => {
  const causes = new Set<string>();
  const restingFinders = finders.map((finder) => derived(finder));
  await fc.assert(
    fc.property(fc.nat(11), fc.array(steps, { minLength: 4, maxLength: 10 }), (firstExample, story) => {
      const network = new Network();
      network.nowMs -= 100_000;
      for (const id of ids) for (const kind of recordKinds) network.publish(id, kind, firstExample);
      for (const { act, nodes, kinds, example, change, pauseMs } of story) {
        network.nowMs += pauseMs;
        for (const id of nodes) {
          if (act === 'restart') network.records.forget(id);
          if (act === 'change') network.changes.set(id, change);
          if (act === 'publish')
            for (const kind of recordKinds) if (kinds.includes(kind.name)) network.publish(id, kind, example);
        }
        const full = runFinders(finders, network.plainView());
        expect(runFinders(restingFinders, network.trackedView())).toEqual(full);
        for (const { cause } of full) causes.add(cause);
      }
    }),
    { numRuns: repetitions(100) },
  );
  expect(causes.size).toBeGreaterThan(10);
});

it('no finder runs again while only time passes after the start of a fault', () => {
  const network = new Network();
  network.changes.set(self, { conditions });
  const spies = finders.map((finder) => vi.fn(finder));
  const restingFinders = spies.map((spy) => derived(spy));
  const [first] = runFinders(restingFinders, network.trackedView());
  network.nowMs += 3_600_000;
  expect(first?.text).toContain('a long queue');
  expect(runFinders(restingFinders, network.trackedView())[0]).toBe(first);
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual(finders.map(() => 1));
});

it('a finder runs again at its deadline, and after a change of a record that it has read through a derived value', () => {
  const network = new Network();
  const inner = derived(({ record, isReached }: FinderView) => [
    record(stallsKind, self),
    isReached(exampleMs + 5_000),
  ]);
  let runs = 0;
  const outer = derived((view: FinderView) => ({ run: ++runs, value: inner(view) }));
  const runAt = (elapsedMs: number) => {
    network.nowMs = exampleMs + elapsedMs;
    return outer(network.trackedView()).run;
  };
  expect([0, 4_999, 5_000, 6_000].map(runAt)).toEqual([1, 1, 2, 2]);
  network.publish(self, restartsKind, 1);
  expect(runAt(7_000)).toBe(2);
  network.publish(self, stallsKind, 1);
  expect(runAt(8_000)).toBe(3);
});

it.each<[string, (view: FinderView) => unknown]>([
  ['the time', ({ asOf }) => asOf.time],
  ['the age of a node', ({ nodes }) => nodes[0]?.ageSeconds],
  ['the age of an event', ({ ageMs }) => ageMs(self, exampleMs)],
  ['a time in the future', ({ localTime }) => localTime(self, exampleMs + 5_000)],
])('a finder that reads %s runs each time', (_, read) => {
  const network = new Network();
  const finder = derived(read);
  finder(network.trackedView());
  network.nowMs += 1_000;
  expect(finder(network.trackedView())).toBe(read(network.plainView()));
});

it('a finder sees that its node is cut off, and an earlier view keeps its own state', () => {
  const network = new Network();
  const finder = derived(({ asOf }: FinderView) => asOf.cutOffSince);
  const earlier = network.trackedView();
  finder(earlier);
  network.isCutOff = true;
  expect(finder(network.trackedView())).toBe(since);
  expect(finder(earlier)).toBeUndefined();
});
