import { expect, it } from 'vitest';
import type { FinderView } from '../../core/findings/finder.ts';
import type { ProbeOutcome } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import type { Entrance } from '../../records/entrances/record.ts';
import { fact, type WorkloadReport, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { SecondSigns } from './second-signs.ts';

function viewWith(reports: readonly WorkloadReport[]): FinderView {
  const record = { scope: 'a', isNotifying: true, reports };
  const asOf = { node: 'n', time: new Date(0).toISOString() };
  const recordOf = (kind: unknown) => (kind === workloadsKind ? record : undefined);
  return {
    asOf,
    nodes: [{ id: 'n', state: 'alive' }],
    record: recordOf,
    isReached: () => true,
  } as unknown as FinderView;
}

function resultOf(answer: number | ProbeOutcome): ProbeResult {
  const common = { durationMs: 1, certificate: null };
  if (typeof answer === 'string') return { ...common, outcome: answer, status: 0 };
  return { ...common, outcome: answer === 200 ? 'passed' : 'wrong-status', status: answer };
}

const direct = { backend: 'shop/front', workloads: ['shop/web'], controller: '', defect: '', isBypass: true };
const died = fact('shop/web', 'died');

it.each<[string, (number | ProbeOutcome | WorkloadReport)[], string]>([
  ['a lack of access is no outage', ['connect-timeout', 'refused', 'no-http', 403], 'unseen unseen unseen unseen'],
  ['a failing answer and a hanging backend are outages', [500, 'response-timeout'], 'failing failing'],
  ['a second sign makes an outage', [died, fact('shop/front', 'unserved')], 'failing failing'],
  [
    'only a good answer ends an outage',
    [500, 500, 500, 'refused', 200, 'refused'],
    'failing failing failing failing unseen',
  ],
  [
    'a short restart of an unseen site is no outage',
    ['refused', 'refused', died, 'refused'],
    'unseen unseen unseen unseen',
  ],
  [
    'an unseen site is down while its pods are',
    ['refused', 'refused', died, died, died, 'refused'],
    'unseen unseen unseen unseen failing unseen',
  ],
])('of direct requests once a minute, %s', (_, steps, expected) => {
  let reports: WorkloadReport[] = [];
  const signs = new SecondSigns(() => viewWith(reports));
  const states = steps.flatMap((step, minute) => {
    reports = typeof step === 'object' ? [step] : [];
    signs.observe(
      resultOf(typeof step === 'object' ? 'refused' : step),
      direct as unknown as Declaration,
      minute * 60_000,
    );
    return step === 200 ? [] : signs.stateOf('failing');
  });
  expect(states.join(' ')).toBe(expected);
});

it.each<[Entrance['usual'], Partial<Entrance>, WorkloadReport[], ProbeOutcome]>([
  ['none', { usual: 'page', state: 'failing' }, [], 'wrong-status'],
  ['none', { usual: 'page', state: 'changed' }, [], 'passed'],
  ['not-found', { usual: 'not-found', state: 'failing' }, [died], 'wrong-status'],
  ['not-found', { usual: 'not-found', state: 'failing' }, [], 'passed'],
  ['not-found', { usual: 'not-found', state: 'well' }, [died], 'passed'],
])(
  'status 404 of a router, with the usual answer %s, the statement %j and the reports %j, has %s',
  (usual, other, reports, outcome) => {
    const routed = { ...direct, controller: 'ingress/traefik', isBypass: false } as unknown as Declaration;
    const result = { ...resultOf(404), outcome: 'passed' as const };
    const signs = new SecondSigns(() => viewWith(reports));
    expect(signs.withoutFalseRecovery(result, routed, usual, () => [other as Entrance]).outcome).toBe(outcome);
  },
);
