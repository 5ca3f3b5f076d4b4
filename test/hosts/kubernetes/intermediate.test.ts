/** The chart under a platform's issuer, which is an intermediate below a root of its own. */
import { afterAll, beforeAll, it } from 'vitest';
import { createTestAuthority } from '../../support/authority.ts';
import { httpGet, kubectl, run } from './support/kubectl.ts';
import {
  createNamespace,
  expectNoFailure,
  install,
  podNames,
  release,
  removeNamespace,
  waitForNetwork,
  waitForRollout,
} from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-intermediate';
const nodes = 2;
const dayMs = 86_400_000;
const root = await createTestAuthority('platform root');
afterAll(() => removeNamespace(namespace));

function apply(apiVersion: string, kind: string, name: string, fields: object): Promise<string> {
  return kubectl(
    ['apply', '--filename', '-'],
    JSON.stringify({ apiVersion, kind, metadata: { namespace, name }, ...fields }),
  );
}

/** Gives the issuer an intermediate for one year, of which `daysLeft` remain. */
async function setIntermediate(daysLeft: number): Promise<void> {
  const notAfter = new Date(Date.now() + daysLeft * dayMs);
  const issuing = await root.intermediate('issuing', {
    notBefore: new Date(notAfter.getTime() - 365 * dayMs),
    notAfter,
  });
  const stringData = { 'tls.crt': issuing.root, 'tls.key': issuing.keyPem, 'ca.crt': root.root };
  await apply('v1', 'Secret', 'issuing', { stringData });
}

/** Returns the metrics of the findings about certificates that a pod has. */
async function warningsOf(pod: string): Promise<string[]> {
  return (
    (await httpGet(namespace, pod, '/metrics/network')).match(/^starling_finding\{.*cause="(?:cert|restart).*$/gm) ?? []
  );
}

beforeAll(async () => {
  await createNamespace(namespace);
  await setIntermediate(3);
  await apply('cert-manager.io/v1', 'Issuer', 'platform', { spec: { ca: { secretName: 'issuing' } } });
  await apply('v1', 'ConfigMap', 'roots', {
    data: { 'ca.crt': await root.renewed(new Date(Date.now() + 3_650 * dayMs)) },
  });
  await install(namespace, [
    `node.replicas=${nodes}`,
    'certificates.issuer.create=false',
    'certificates.issuer.ref.name=platform',
    'certificates.trust.configMap=roots',
  ]);
  await waitForNetwork(namespace, nodes);
  await waitForRollout(namespace, `deployment/${release}-ui`);
});

it('all nodes have one warning about an intermediate that ends in three days', async () => {
  for (const pod of podNames(nodes)) {
    await waitUntil(`the warning on ${pod}`, async () => {
      const warnings = await warningsOf(pod);
      return warnings.length === 1 && /intermediate certificate .{1,2}CN=issuing/.test(warnings.join())
        ? null
        : warnings.join() || 'none';
    });
  }
  const status = ['--namespace', namespace, 'exec', `${release}-0`, '--container', 'node', '--', 'starling', 'status'];
  await waitUntil('the warning in the status', async () => {
    const { stdout, stderr } = await run('kubectl', status);
    const isWarned = /CN=issuing.*expires soon.*starling-0 and starling-1.*Issuer platform/.test(
      stdout.replaceAll(/\s+/g, ' '),
    );
    return isWarned ? null : stdout + stderr;
  });
  await expectNoFailure(namespace);
});

it('the warning ends when the intermediate is renewed and the pods are deleted', async () => {
  await setIntermediate(365);
  await kubectl(['--namespace', namespace, 'delete', 'pod', ...podNames(nodes)]);
  await waitForNetwork(namespace, nodes);
  for (const pod of podNames(nodes))
    await waitUntil(`no warning on ${pod}`, async () => (await warningsOf(pod)).join() || null);
});
