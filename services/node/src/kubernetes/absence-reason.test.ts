import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { describe, expect, it } from 'vitest';
import { absenceReasonOf, podFacts, statefulSetFacts } from './absence-reason.ts';

/** Only the fields that matter. */
const factsOfPod = (object: object) => podFacts(object as V1Pod);
const factsOfSet = (object: object) => statefulSetFacts(object as V1StatefulSet);

/** Changes to a pod object of the API server. */
interface PodChanges {
  readonly name?: string;
  readonly deleted?: boolean;
  readonly phase?: string;
  readonly reason?: string;
  readonly conditions?: readonly object[];
  readonly state?: object;
  readonly revision?: string;
}

function pod({
  name = 'starling-1',
  deleted = false,
  phase = 'Running',
  reason,
  conditions = [],
  state = { running: {} },
  revision = 'r1',
}: PodChanges = {}) {
  return factsOfPod({
    metadata: {
      uid: 'u',
      name,
      labels: { 'controller-revision-hash': revision },
      ...(deleted && { deletionTimestamp: '2026-11-25T00:00:00Z' }),
    },
    status: {
      phase,
      ...(reason !== undefined && { reason }),
      conditions,
      containerStatuses: [
        { name: 'beside', state: { running: {} } },
        { name: 'node', state },
      ],
    },
  });
}

const set = factsOfSet({ metadata: {}, spec: { replicas: 3 }, status: { updateRevision: 'r1' } });
const target = (reason: string, status = 'True') => ({ type: 'DisruptionTarget', status, reason });

describe('absenceReasonOf a pod that terminates', () => {
  it.each([
    ['evicted', { deleted: true, conditions: [target('EvictionByEvictionAPI')] }],
    [
      'evicted',
      { phase: 'Failed', reason: 'Evicted', conditions: [target('TerminationByKubelet')], state: { terminated: {} } },
    ],
    ['preempted', { deleted: true, conditions: [target('PreemptionByScheduler')] }],
    ['machine-lost', { deleted: true, conditions: [target('DeletionByTaintManager')] }],
    ['machine-lost', { deleted: true, conditions: [target('DeletionByPodGC')] }],
    ['machine-lost', { deleted: true, reason: 'NodeLost' }],
    ['machine-shutdown', { phase: 'Failed', reason: 'Terminated', conditions: [target('TerminationByKubelet')] }],
    ['scaled-down', { deleted: true, name: 'starling-3' }],
    ['updated', { deleted: true, revision: 'r0' }],
    ['deleted', { deleted: true }],
    // An eviction that was cancelled.
    ['deleted', { deleted: true, conditions: [target('EvictionByEvictionAPI', 'False')] }],
    // A reason that is unknown here.
    ['deleted', { deleted: true, conditions: [target('BySomethingNew')] }],
  ] as const)('%s: %j', (reason, changes) => {
    expect(absenceReasonOf(pod(changes), 'present', set)).toBe(reason);
    expect(absenceReasonOf(pod(changes), 'deleted', set)).toBe(reason);
  });

  it('respects the first ordinal of the StatefulSet', () => {
    const later = factsOfSet({ spec: { replicas: 3, ordinals: { start: 5 } } });
    expect(absenceReasonOf(pod({ name: 'starling-7', deleted: true }), 'present', later)).toBe('deleted');
    expect(absenceReasonOf(pod({ name: 'starling-8', deleted: true }), 'present', later)).toBe('scaled-down');
    expect(
      absenceReasonOf(pod({ name: 'starling-0', deleted: true }), 'present', factsOfSet({ spec: { replicas: 0 } })),
    ).toBe('scaled-down');
  });

  it('is `deleted` when there is no StatefulSet, or it is deleted as well', () => {
    expect(absenceReasonOf(pod({ name: 'starling-9', deleted: true }), 'present', null)).toBe('deleted');
    expect(
      absenceReasonOf(
        pod({ name: 'starling-9', deleted: true }),
        'present',
        factsOfSet({ metadata: { deletionTimestamp: 'x' }, spec: { replicas: 1 } }),
      ),
    ).toBe('deleted');
  });
});

describe('absenceReasonOf a pod that exists', () => {
  it('is null while the container runs, even if an eviction is planned', () => {
    expect(absenceReasonOf(pod(), 'present', set)).toBeNull();
    expect(absenceReasonOf(pod({ conditions: [target('EvictionByEvictionAPI')] }), 'present', set)).toBeNull();
    expect(absenceReasonOf(factsOfPod({ metadata: {} }), 'present', set)).toBeNull();
  });

  it('is `container-ended` when the container does not run', () => {
    expect(absenceReasonOf(pod({ state: { terminated: { exitCode: 137 } } }), 'present', set)).toBe('container-ended');
    expect(absenceReasonOf(pod({ state: { waiting: { reason: 'CrashLoopBackOff' } } }), 'present', set)).toBe(
      'container-ended',
    );
    expect(absenceReasonOf(pod({ phase: 'Failed', reason: 'OutOfcpu', state: { waiting: {} } }), 'present', set)).toBe(
      'container-ended',
    );
  });

  it('is `machine-lost` when the pod is unready without a reason', () => {
    const conditions = (reason?: string) => [
      { type: 'ContainersReady', status: 'True' },
      { type: 'Ready', status: 'False', ...(reason !== undefined && { reason }) },
    ];
    expect(absenceReasonOf(pod({ conditions: conditions() }), 'present', set)).toBe('machine-lost');
    expect(absenceReasonOf(pod({ conditions: conditions('ReadinessGatesNotReady') }), 'present', set)).toBeNull();
    expect(absenceReasonOf(pod({ conditions: conditions(), deleted: true }), 'deleted', set)).toBe('machine-lost');
  });
});
