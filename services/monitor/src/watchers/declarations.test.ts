/** From two versions of an object to the words of a message. */
import type { V1Container, V1ObjectMeta, V1Service } from '@kubernetes/client-node';
import type { ClusterWorkload, DeclaredObject } from '../platform/kubernetes/cluster.ts';
import { expect, it } from 'vitest';
import { DeclaredChanges } from '../kubernetes/workloads/declared-changes.ts';
import { describeChangeBriefly, toListedChange } from '../past/changes/change-types.ts';
import { changesOfObject } from '../past/changes/cluster-changes.ts';
import { GoodProbes } from '../past/changes/good-probes.ts';
import { wayBackOf } from '../past/changes/way-back.ts';
import { type WorkloadReport, workloadsKind } from '../records/kubernetes/workloads-record.ts';
import { declarationOfWorkload, declaredConfigMap, declaredIngress, declaredService } from './declarations.ts';

/** Without a manager, the object has only the entry of its installation, as after `kubectl scale`. */
function metadataOf(manager?: string): V1ObjectMeta {
  const managedFields = [
    { manager: 'helm', time: new Date(1_000) },
    { manager: 'kube-controller-manager', subresource: 'status', time: new Date(9_000) },
    ...(manager === undefined ? [] : [{ manager, time: new Date(5_000) }]),
  ];
  return { namespace: 'blog', name: 'web', managedFields, annotations: { 'meta.helm.sh/release-name': 'blog' } };
}

function workloadOf(manager?: string, container: Partial<V1Container> = {}, annotations = {}): ClusterWorkload {
  const php = { name: 'php', image: 'ghcr.io/us/blog:1', env: [{ name: 'DB_HOST', value: 'db' }], ...container };
  const spec = { containers: [php], volumes: [{ name: 'code', configMap: { name: 'web' } }] };
  const declaration = declarationOfWorkload(metadataOf(manager), { metadata: { annotations }, spec });
  const status = { desired: 2, ready: 2, isRollingOut: false, lacksPods: false, isPastDeadline: false };
  return { name: 'blog/web', kind: 'StatefulSet', revision: '1', declaration, ...status };
}

function overTheWire(reports: readonly WorkloadReport[]): readonly WorkloadReport[] {
  return workloadsKind.decode(workloadsKind.encode({ scope: 'a', isNotifying: true, reports }))?.reports ?? [];
}

/** Returns the reports as a nodes.json of release 0.6.0 has them. */
const withoutFacts = (reports: readonly WorkloadReport[]): WorkloadReport[] =>
  reports.map(({ facts: _, ...rest }) => rest);

function wordsOf(reports: readonly WorkloadReport[]): string {
  const changes = changesOfObject(overTheWire(reports), 'a');
  return changes
    .map(
      (change) =>
        `${toListedChange(change, String).text} | ${wayBackOf(change, changes, new GoodProbes([]))?.command ?? ''}`,
    )
    .join();
}

it.each<[ClusterWorkload, string]>([
  [
    workloadOf('helm', { image: 'ghcr.io/us/blog:2' }),
    'blog/web was rolled out by helm: the image of php went from blog:1 to blog:2 | helm -n blog history blog',
  ],
  [
    workloadOf('kubectl-set', { env: [{ name: 'DB_HOST', value: 'hunter2' }] }),
    'blog/web was rolled out by kubectl-set: the variable DB_HOST of php changed | kubectl -n blog rollout history statefulset/web',
  ],
  [
    workloadOf('argocd-controller', { resources: { limits: { memory: '64Mi' } }, args: ['--password=hunter2'] }),
    'blog/web was rolled out by argocd-controller: the memory limit of php was added (64Mi), the args of php was added | ',
  ],
  [
    workloadOf('kubectl-rollout', {}, { 'kubectl.kubernetes.io/restartedAt': 'now' }),
    'blog/web was restarted, and reads the ConfigMap web | ',
  ],
  [
    { ...workloadOf(), desired: 0 },
    'blog/web was scaled from 2 to 0 | kubectl -n blog scale statefulset/web --replicas 2 --current-replicas 0',
  ],
  [{ ...workloadOf(), ready: 1 }, ''],
])('a changed workload is described by its fields (case %#)', (after, words) => {
  const reports = new DeclaredChanges().ofWorkload(workloadOf(), after, 0, 0);
  expect(wordsOf(reports)).toBe(words);
  expect(wordsOf(withoutFacts(reports))).toBe(words);
});

it('a rollout without a manager gets the history of its Helm release, under the reason that earlier watchers give', () => {
  const reports = new DeclaredChanges().ofWorkload(workloadOf(), workloadOf(undefined, { env: [] }), 0, 0);
  expect(wordsOf(reports)).toBe(
    'blog/web was rolled out: the variable DB_HOST of php was removed | helm -n blog history blog',
  );
  expect(reports[0]?.reason).toBe('0|StatefulSet|0|||the variable DB_HOST of php was removed');
});

function rolloutOf(before: Partial<V1Container>, after: Partial<V1Container>): readonly WorkloadReport[] {
  return overTheWire(new DeclaredChanges().ofWorkload(workloadOf(undefined, before), workloadOf('helm', after), 0, 0));
}

it('a long image stays whole in the facts and in the message, and is cut in the reason', () => {
  const from = 'registry.example.com/shop/checkout-api:2026.12.30-4f608e4';
  const to = `registry.example.com/shop/checkout-api:2026.12.31-9a1b2c3@sha256:${'ab'.repeat(32)}`;
  const reports = rolloutOf({ name: 'checkout-api', image: from }, { name: 'checkout-api', image: to });
  expect(reports[0]?.facts?.change?.fields).toEqual([
    { field: 'the image of checkout-api', container: 'checkout-api', edit: 'replaced', from, to, isMasked: false },
  ]);
  expect(wordsOf(reports)).toContain(
    'checkout-api:2026.12.30-4f608e4 to checkout-api:2026.12.31-9a1b2c3@abababababab |',
  );
  expect(reports[0]?.reason).toBe(
    '0|StatefulSet|1|blog|helm|the image of checkout-api went from checkout-api:2026.12.30-4f608e4 to checkout-api:2026.12...',
  );
  expect(changesOfObject(reports, 'a').map(describeChangeBriefly)).toEqual(['blog/web was rolled out by helm']);
  expect(changesOfObject(withoutFacts(reports), 'a')[0]?.declared?.fields).toEqual([]);
});

it('an image that has moved to another repository has both references in its facts', () => {
  const reports = rolloutOf({}, { image: 'quay.io/us/blog:1' });
  expect(reports[0]?.reason).toBe('0|StatefulSet|1|blog|helm|the repository of php changed');
  expect(reports[0]?.facts?.change?.fields[0]).toMatchObject({ from: 'ghcr.io/us/blog:1', to: 'quay.io/us/blog:1' });
});

it('the facts hold no address, no hash and no cut value, and count the fields that they omit', () => {
  const fieldsOf = (after: Partial<V1Container>): unknown => rolloutOf({}, after)[0]?.facts?.change?.fields[0];
  expect(fieldsOf({ image: '10.0.0.5:5000/blog:2' })).toMatchObject({ to: 'ADDRESS:5000/blog:2', isMasked: true });
  expect(fieldsOf({ image: `ghcr.io/us/${'x'.repeat(600)}` })).toMatchObject({ edit: 'hidden', from: '', to: '' });
  expect(fieldsOf({ env: [] })).toMatchObject({ edit: 'removed', from: '', to: '' });
  const reports = rolloutOf({}, { env: [...'ABCDEF'].map((name) => ({ name, value: 'hunter2' })) });
  expect(reports[0]?.facts?.change).toMatchObject({ fields: { length: 4 }, others: 3 });
  expect(wordsOf(reports)).toContain('the variable A of php was added, the variable B of php was added, and 5 more');
});

const serviceOf = (manager: string | undefined, targetPort: number): V1Service => ({
  metadata: metadataOf(manager),
  spec: { ports: [{ port: 80, targetPort }] },
});
const ingressOf = (manager: string | undefined, name: string): DeclaredObject => {
  const paths = [{ path: '/hook/hunter2', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  return declaredIngress({ metadata: metadataOf(manager), spec: { rules: [{ host: 'blog.test', http: { paths } }] } });
};

it.each<[DeclaredObject, DeclaredObject | undefined, string]>([
  [
    declaredService(serviceOf(undefined, 8_080)),
    declaredService(serviceOf('kubectl-patch', 8_081)),
    'the Service blog/web was changed by kubectl-patch: the targetPort went from 8080 to 8081 | ',
  ],
  [declaredService(serviceOf(undefined, 8_080)), undefined, 'the Service blog/web was deleted | '],
  [
    ingressOf(undefined, 'web'),
    ingressOf('helm', 'wbe'),
    'the Ingress blog/web was changed by helm: the backend of blog.test went from web:80 to wbe:80 | helm -n blog history blog',
  ],
  [
    declaredConfigMap({ metadata: metadataOf(), data: { 'visits.php': 'a' } }),
    declaredConfigMap({ metadata: metadataOf('kubectl-edit'), data: { 'visits.php': 'hunter2' } }),
    'the configuration of blog/web was changed by kubectl-edit: the key visits.php of the ConfigMap web changed | ',
  ],
  [
    declaredConfigMap({ metadata: metadataOf() }),
    undefined,
    'the configuration of blog/web was changed: the ConfigMap web was deleted | ',
  ],
])('another changed object is described by its fields (case %#)', (before, after, words) => {
  const changes = new DeclaredChanges();
  expect(changes.ofObjects([before], [workloadOf()], 0)).toEqual([]);
  const reports = changes.ofObjects(after === undefined ? [] : [after], [workloadOf()], 0);
  expect(wordsOf(reports)).toBe(words);
  expect(wordsOf(withoutFacts(reports))).toBe(words);
});

it('a controller that only annotates a workload is not named as the author of its rollout', () => {
  const managedFields = [
    { manager: 'helm', time: new Date(1_000), fieldsV1: { 'f:metadata': {}, 'f:spec': {} } },
    { manager: 'annotator', time: new Date(2_000), fieldsV1: { 'f:metadata': {} } },
  ];
  expect(declarationOfWorkload({ managedFields })).toMatchObject({ manager: 'helm', managedAtMs: 1_000 });
});

it('a rollout lasts until its last old pod has gone', () => {
  const changes = new DeclaredChanges();
  const after = workloadOf('helm', { image: 'ghcr.io/us/blog:2' });
  const reports = [
    ...changes.ofWorkload(workloadOf(), after, 0, 2_000),
    ...changes.ofWorkload(after, { ...after, isRollingOut: true }, 98_000, 100_000),
    ...changes.ofWorkload(after, after, 198_000, 200_000),
  ];
  expect(changesOfObject(reports, 'a')).toMatchObject([{ atMs: 0, endMs: 200_000 }]);
});
