/** The policies have the form in which the API server returns them. */
import { expect, it } from 'vitest';
import { networkPolicyOf } from '../../watchers/network-policies.ts';
import { subjectId } from '../../core/causes/subject.ts';
import { toListedChange } from '../../past/changes/change-types.ts';
import { changesOfObject } from '../../past/changes/cluster-changes.ts';
import { GoodProbes } from '../../past/changes/good-probes.ts';
import { selectsAnyOf } from '../../past/changes/network-policies.ts';
import { wayBackOf } from '../../past/changes/way-back.ts';
import type { ClusterWorkload } from '../../platform/kubernetes/cluster.ts';
import type { ClusterNetworkPolicy } from '../../platform/kubernetes/network-policies.ts';
import { changeOfReport } from '../../records/earlier-texts.ts';
import type { WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import { NetworkPolicyChanges } from './network-policy-changes.ts';

const nowMs = 1_800_000_000_000;
const workloads = ['shop/web', 'shop/db', 'blog/db'].map(
  (name) => ({ name, labels: { app: name.replace(/.*\//, '') } }) as unknown as ClusterWorkload,
);

function policy(spec: object, { name = 'guard', manager = 'helm', atMs = nowMs } = {}): ClusterNetworkPolicy {
  const managedFields = [
    { manager, time: new Date(atMs), fieldsV1: { 'f:spec': {} } },
    { manager: 'annotator', time: new Date(atMs + 1_000), fieldsV1: { 'f:metadata': {} } },
  ];
  return networkPolicyOf({
    metadata: { namespace: 'shop', name, creationTimestamp: new Date(atMs), managedFields },
    spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec },
  });
}

function reportsOf(...rounds: (ClusterNetworkPolicy[] | undefined)[]): WorkloadReport[] {
  const changes = new NetworkPolicyChanges();
  return rounds.flatMap((policies) => changes.report(policies, workloads, nowMs));
}

const from = (cidr: string): object => ({ ingress: [{ from: [{ ipBlock: { cidr } }] }] });
const later = { manager: 'kubectl-edit', atMs: nowMs + 5_000 };
const ofDatabase = { podSelector: { matchLabels: { app: 'db' } } };

it.each<[string, ClusterNetworkPolicy[], ClusterNetworkPolicy[]]>([
  ['was created by helm: its scope is all pods, incoming traffic is denied by default', [], [policy({})]],
  [
    'was created by helm: its scope is the pods with app=db, outgoing traffic is allowed',
    [],
    [policy({ ...ofDatabase, policyTypes: ['Egress'], egress: [{}] })],
  ],
  [
    'was changed by kubectl-edit: the rules for incoming traffic changed',
    [policy(from('192.0.2.0/24'))],
    [policy(from('198.51.100.0/24'), later)],
  ],
  ['was changed: incoming traffic went from restricted to denied by default', [policy(from('::/0'))], [policy({})]],
  ['was deleted', [policy({})], []],
])('a NetworkPolicy %s', (text, before, after) => {
  const changes = changesOfObject(reportsOf(before, after), '');
  expect(
    changes.map((change) => [toListedChange(change, String).text, wayBackOf(change, changes, new GoodProbes([]))]),
  ).toEqual([[`the NetworkPolicy shop/guard ${text}`, undefined]]);
});

it('the first listing, a failed listing, a new annotation and an old policy that becomes visible are no changes', () => {
  const old = policy({}, { name: 'old', atMs: nowMs - 3_600_000 });
  expect(reportsOf(undefined, [policy({})], undefined, [policy({}, later), old])).toEqual([]);
});

it('no address of a rule, a name or a selector is published', () => {
  const spec = { ...from('192.0.2.0/24'), podSelector: { matchLabels: { peer: '192.0.2.7' } } };
  const reports = reportsOf([], [policy(spec, { name: '192.0.2.8' })], []);
  expect(reports).toHaveLength(2);
  expect(JSON.stringify(reports)).not.toContain('192.0.2');
});

it.each<[object, string[]]>([
  [{}, ['shop/web', 'shop/db']],
  [ofDatabase, ['shop/db']],
  [{ podSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['db'] }] } }, ['shop/web']],
])('a policy with %j concerns only %j', (spec, expected) => {
  const [change] = reportsOf([], [policy(spec)]).map(changeOfReport);
  const isConcerned = (name: string): boolean =>
    change ? selectsAnyOf('shop/guard', change, [subjectId('workload', '', name)]) : false;
  expect(workloads.map(({ name }) => name).filter(isConcerned)).toEqual(expected);
});
