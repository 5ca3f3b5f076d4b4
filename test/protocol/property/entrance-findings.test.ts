/** A node reuses the entrances, verdicts and findings that no change has touched. That must never alter a result. */
import type { NodeStatus } from '@starling/contract';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type FinderView, finderViewOf, runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { agreedEntrances } from '../../../services/monitor/src/records/entrances/agreed.ts';
import { type Entrance, entrancesKind } from '../../../services/monitor/src/records/entrances/record.ts';
import type { RecordKind } from '../../../services/telemetry/src/records/record-kind.ts';
import { stallsKind } from '../../../services/monitor/src/records/stalls.ts';
import { checkFindings } from '../../../services/monitor/src/traffic/checks/findings.ts';
import {
  checkQualityKind,
  errorPagesKind,
  steadyVotesKind,
  type Vote,
  votesKind,
} from '../../../services/monitor/src/traffic/checks/record.ts';
import { VerdictMemory } from '../../../services/monitor/src/traffic/checks/verdict-memory.ts';
import { type CheckVerdict, verdictsOf } from '../../../services/monitor/src/traffic/checks/verdicts.ts';
import {
  assignmentOfEntrances,
  checkOfEntrance,
} from '../../../services/monitor/src/traffic/entrances/entrance-checks.ts';
import { EntranceVerdicts } from '../../../services/monitor/src/traffic/entrances/entrance-verdicts.ts';
import { repetitions } from '../../support/repetitions.ts';

const startMs = 1_800_000_000_000;
const probers = ['a', 'b', 'c'];
const entrances = ['blog', 'shop'].map((name): Entrance => ({
  ...(entrancesKind.examples[1]?.entrances[0] as Entrance),
  name,
}));
const checkIds = entrances.map((entrance) => checkOfEntrance(entrance, true).id);
const certificate = { notBeforeMs: startMs - 90 * 86_400_000, notAfterMs: startMs + 200_000 };

class Network {
  nowMs = startMs;
  isCutOff = false;
  readonly scope: string;
  nodes = probers.map((id) => ({ id, name: id, state: 'alive', labels: {}, ageSeconds: 0 }) as NodeStatus);
  readonly #records = new Map<string, unknown>();

  constructor(scope: string, outcome: Vote['outcome']) {
    this.scope = scope;
    for (const id of probers) {
      this.list(id, {});
      this.vote(id, checkIds, {}, steadyVotesKind);
      this.vote(id, checkIds, { outcome });
    }
  }

  publish<Value>(id: string, kind: RecordKind<Value>, value: Value): void {
    this.#records.set(`${id} ${kind.name}`, value);
  }

  list(id: string, change: Partial<Entrance>): void {
    const listed = entrances.map((entrance) => ({ ...entrance, ...change }));
    this.publish(id, entrancesKind, { scope: this.scope, isNotifying: true, omitted: 0, entrances: listed });
  }

  vote(id: string, checks: readonly number[], change: Partial<Vote>, kind = votesKind): void {
    const usual = { outcome: 'passed', status: 502, durationMs: 5, certificate: null, strip: '1'.repeat(48) } as const;
    const votes = checks.map((check) => ({ ...usual, check, sinceMs: this.nowMs - 1_000, ...change }));
    this.publish(id, kind, { atMs: this.nowMs, votes });
  }

  change(id: string, change: Partial<NodeStatus>): void {
    this.nodes = this.nodes.map((node) => (node.id === id ? { ...node, ...change } : node));
  }

  /** No cache knows the records of a copy. */
  view(isCopy = false): FinderView {
    const records = isCopy ? structuredClone(this.#records) : this.#records;
    const time = new Date(this.nowMs).toISOString();
    return finderViewOf({
      asOf: { node: 'a', name: 'a', time, ...(this.isCutOff && { cutOffSince: new Date(startMs).toISOString() }) },
      nodes: this.nodes.map((node) => ({ ...node, stateSinceSeconds: (this.nowMs - startMs) / 1_000 })),
      record: (kind, id) => records.get(`${id} ${kind.name}`) as never,
    });
  }
}

const acts: Record<string, (network: Network, id: string, checks: readonly number[]) => unknown> = {
  wait: () => undefined,
  pass: (network, id, checks) => network.vote(id, checks, {}),
  passSteadily: (network, id, checks) => network.vote(id, checks, {}, steadyVotesKind),
  timeOut: (network, id, checks) => network.vote(id, checks, { outcome: 'connect-timeout' }),
  fail: (network, id, checks) => network.vote(id, checks, { outcome: 'wrong-status' }),
  failWithCertificate: (network, id, checks) => network.vote(id, checks, { outcome: 'wrong-status', certificate }),
  failInFuture: (network, id, checks) =>
    network.vote(id, checks, { outcome: 'refused', sinceMs: network.nowMs + 60_000 }),
  readPage: (network, id, checks) =>
    network.publish(
      id,
      errorPagesKind,
      checks.map((check) => ({ check, text: 'no database' })),
    ),
  doubt: (network, id, checks) => {
    const unreliable = { isConfirmed: true, sinceMs: network.nowMs - 290_000, share: 0.2 };
    const quality = { usualMs: 5, slow: null, unreliable };
    network.publish(
      id,
      checkQualityKind,
      checks.map((check) => ({ check, quality, failure: null })),
    );
  },
  stall: (network, id) =>
    network.publish(id, stallsKind, Array(3).fill({ atMs: network.nowMs - 250_000, durationMs: 4_000 })),
  relist: (network, id) => network.list(id, {}),
  forgetPast: (network, id) => network.list(id, { usual: 'none' }),
  breakRoute: (network, id) => network.list(id, { defect: 'leads nowhere' }),
  die: (network, id) => network.change(id, { state: 'failed' }),
  revive: (network, id) => network.change(id, { state: 'alive' }),
  shiftClock: (network, id) => network.change(id, { clockOffsetSeconds: 90 }),
  toggleLine: (network) => (network.isCutOff = !network.isCutOff),
};

const steps = fc.record({
  act: fc.constantFrom(...Object.keys(acts)),
  ids: fc.oneof(fc.constant(probers), fc.subarray(probers)),
  checks: fc.subarray(checkIds),
  pauseMs: fc.constantFrom(0, 2_500, 2_500, 45_000, 160_000, -5_000),
});

function resultsOf(verdicts: readonly CheckVerdict[], view: FinderView, memory: VerdictMemory) {
  memory.update(verdicts, Date.parse(view.asOf.time));
  return {
    findings: runFinders([() => checkFindings(verdicts, view, memory)], view),
    verdicts: verdicts.map(({ state, sinceMs, places }) => [state, sinceMs, places.map(({ vote }) => vote)]),
  };
}

it('the findings about entrances equal those of a full computation after any changes', async () => {
  const scopes = fc.constantFrom('cluster', 'cluster', '');
  const outcomes = fc.constantFrom('passed', 'wrong-status', 'connect-timeout');
  await fc.assert(
    fc.property(scopes, outcomes, fc.array(steps, { minLength: 3, maxLength: 8 }), (scope, outcome, story) => {
      const network = new Network(scope, outcome);
      const reusing = new EntranceVerdicts();
      const memory = new VerdictMemory();
      const fullMemory = new VerdictMemory();
      reusing.evaluate(network.view());
      for (const { act, ids, checks, pauseMs } of story) {
        network.nowMs += pauseMs;
        for (const id of ids) acts[act]?.(network, id, checks);
        const view = network.view();
        const copy = network.view(true);
        const full = verdictsOf(assignmentOfEntrances(agreedEntrances(copy).shown), copy);
        expect(resultsOf(reusing.evaluate(view), view, memory)).toEqual(resultsOf(full, copy, fullMemory));
      }
    }),
    { numRuns: repetitions(300) },
  );
});

it('an entrance that stays down is evaluated and worded only once', () => {
  const network = new Network('cluster', 'wrong-status');
  const reusing = new EntranceVerdicts();
  const findings = () => resultsOf(reusing.evaluate(network.view()), network.view(), new VerdictMemory()).findings;
  const [first] = findings();
  network.nowMs += 2_500;
  expect(first?.cause).toBe('check-down');
  expect(findings()[0]).toBe(first);
});
