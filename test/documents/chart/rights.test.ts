/** The table of the nodes' rights is generated from the rendered chart, so that it cannot understate them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { code, page, table } from '../markdown.ts';
import { helmSkipReason, objects, root } from './helm.ts';

interface PolicyRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

function scopeOf(kind: string, namespace: string | undefined): string {
  if (kind === 'ClusterRole') return 'all in the cluster';
  return namespace === 'demo' ? 'all in the namespace' : 'all in each watched namespace';
}

/** Returns one row for each rule of each role that the chart renders with these values. */
function rightsWith(...values: string[]): string[][] {
  const roles = objects(values.flatMap((value) => ['--set', value])).filter(({ kind }) => kind.endsWith('Role'));
  return roles.flatMap(({ kind, metadata, rules }) =>
    (rules as readonly PolicyRule[]).map(({ apiGroups, resources, resourceNames, verbs }) => [
      resources.join(', ') + (apiGroups[0] === '' ? '' : ` (${apiGroups.join(', ')})`),
      resourceNames?.map(code).join(', ') ?? scopeOf(kind, metadata.namespace),
      verbs.join(', '),
    ]),
  );
}

function rightsPage(): string {
  const includes = (rows: readonly string[][], row: readonly string[]) => rows.some((other) => `${other}` === `${row}`);
  const defaults = rightsWith();
  const limited = ['rbac.limitToWorkloadNamespaces=true', 'node.workloadNamespaces={shop}'];
  const switches = [
    'node.workloads=off',
    'node.entrances=off',
    'node.watchMachines=false',
    'node.probes=false',
    'node.machineLabels=false',
    'certificates.mode=files',
  ].map((value) => ({ value, rights: rightsWith(value) }));
  const rows = defaults.map((row) => [
    ...row,
    switches.flatMap(({ value, rights }) => (includes(rights, row) ? [] : code(value))).join(', '),
  ]);
  const discovery = rightsWith('discovery.endpointSlices.enabled=true', 'node.kind=StatefulSet').filter(
    (row) => !includes([...defaults, ...rightsWith('node.kind=StatefulSet')], row),
  );
  return page(
    'Rights on Kubernetes',
    `All pods of the nodes share one service account, so each of them has these rights. The pods of the web UI have no token. The names are those of a release that is called \`starling\`.

${table(['Resource', 'Objects', 'Verbs', 'Removed or narrowed by'], rows)}

\`rbac.limitToWorkloadNamespaces=true\` leaves these rights ([access](../operate/privacy.md#limit-the-rights-to-namespaces)):

${table(['Resource', 'Objects', 'Verbs'], rightsWith(...limited))}

\`node.access=full\` adds:

${table(
  ['Resource', 'Objects', 'Verbs'],
  rightsWith('node.access=full').filter((row) => !includes(defaults, row)),
)}

\`discovery.endpointSlices.enabled=true\` adds:

${table(['Resource', 'Objects', 'Verbs'], discovery)}`,
  );
}

it.skipIf(helmSkipReason !== '')(`the page of rights is what the chart renders${helmSkipReason}`, () => {
  const path = join(root, 'docs', 'reference', 'kubernetes-rights.md');
  const current = rightsPage();
  if (process.env['STARLING_WRITE_DOCUMENTS'] === '1') writeFileSync(path, current);
  expect(readFileSync(path, 'utf8'), 'run npm run docs, and look at what changed').toBe(current);
});
