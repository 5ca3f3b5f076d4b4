/** The API server admits the objects and pods of the chart with the values that docs/operate/kubernetes.md gives each platform. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { chart, helm, kubectl, run } from './support/kubectl.ts';
import { apply } from './support/machines.ts';
import { assignments, release, removeNamespace } from './support/release.ts';

interface Installation {
  /** The name of a policy in platform-policies.yaml. */
  readonly platform?: 'autopilot' | 'openshift';
  /** The Pod Security level of the namespace. */
  readonly level: 'privileged' | 'baseline' | 'restricted';
  readonly options?: readonly string[];
  /** The accounts that may use the SCC `privileged`. */
  readonly privileged?: readonly string[];
}

interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly template?: { readonly metadata: object; readonly spec: object } };
}

const policies = join(import.meta.dirname, 'platform-policies.yaml');
const valuesOf = (name: string): string[] => ['--values', join(chart, `values-${name}.yaml`)];
const namespaces: string[] = [];

/** Resolves to the complaints of the API server, which stores none of the chart's objects. */
async function complaintsAbout({ platform, level, options = [], privileged = [] }: Installation): Promise<string> {
  const namespace = `starling-platform-${namespaces.length}`;
  namespaces.push(namespace);
  const labels = { platform: platform ?? 'other', 'pod-security.kubernetes.io/enforce': level };
  await apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace, name: release } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace, name: `${release}-ui` } },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'RoleBinding',
      metadata: { namespace, name: 'privileged' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:openshift:scc:privileged' },
      subjects: privileged.map((name) => ({ kind: 'ServiceAccount', namespace, name })),
    },
  );
  await kubectl(['--namespace', namespace, 'wait', '--for=create', 'serviceaccount/default']);
  const manifest = await helm(['template', release, chart, '--namespace', namespace, ...options]);
  const objects = parseAllDocuments(manifest).flatMap((document) => (document.toJS() as Rendered | null) ?? []);
  // Admission rejects only pods, and not the workloads that make them. A pod needs its priority class to exist.
  const pods = objects.flatMap(({ metadata: { name }, spec: { template } = {} }) =>
    template === undefined
      ? []
      : { apiVersion: 'v1', kind: 'Pod', spec: template.spec, metadata: { ...template.metadata, namespace, name } },
  );
  expect(pods).toHaveLength(2);
  const classes = objects.filter(({ kind }) => kind === 'PriorityClass');
  if (classes.length > 0) await apply(...classes);
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...objects, ...pods] });
  const { status, stderr } = await run('kubectl', ['apply', '--dry-run=server', '--filename', '-'], list);
  for (const { metadata } of classes) await kubectl(['delete', 'priorityclass', metadata.name]);
  return status === 0 ? '' : stderr;
}

beforeAll(() => kubectl(['apply', '--filename', policies]));
afterAll(async () => {
  await kubectl(['delete', '--ignore-not-found', '--filename', policies]);
  for (const namespace of namespaces) await removeNamespace(namespace);
});

it.for<[string, Installation, RegExp]>([
  ['Talos without the label of the namespace', { level: 'baseline' }, /violates PodSecurity "baseline/],
  [
    'GKE Autopilot with the affinity',
    { platform: 'autopilot', level: 'baseline', options: assignments(['node.access=pod', 'node.critical=false']) },
    /autogke-node-affinity-selector-limitation/,
  ],
  [
    'OpenShift without the SCC for the web UI',
    { platform: 'openshift', level: 'privileged', options: valuesOf('openshift'), privileged: [release] },
    /"starling-ui" is (?:forbidden|invalid).*security context constraint/,
  ],
])('the model of %s rejects the pods', async ([, installation, complaint]) => {
  // The API server takes a moment to load new policies.
  await expect.poll(() => complaintsAbout(installation), { timeout: 90_000 }).toMatch(complaint);
});

const withoutUsers = ['runAsUser', 'runAsGroup', 'fsGroup'].map((field) => `podSecurityContext.${field}=null`);

it.for<[string, Installation]>([
  ['EKS, GKE, AKS, k3s and Talos', { level: 'privileged' }],
  ['GKE Autopilot', { platform: 'autopilot', level: 'baseline', options: valuesOf('autopilot') }],
  [
    'OpenShift',
    {
      platform: 'openshift',
      level: 'privileged',
      options: valuesOf('openshift'),
      privileged: [release, `${release}-ui`],
    },
  ],
  [
    'OpenShift without a further SCC',
    { platform: 'openshift', level: 'restricted', options: assignments(['node.access=pod', ...withoutUsers]) },
  ],
])('the values for %s are admitted', async ([, installation]) => {
  expect(await complaintsAbout(installation)).toBe('');
});
