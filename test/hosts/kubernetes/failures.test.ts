/** Failures are visible where an operator looks: in the output of helm, the readiness of a pod and the state of its container. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { type CertificateRequest, kubectl, terminationMessage, list, nodePods } from './support/kubectl.ts';
import { portForward } from './support/port-forward.ts';
import { createNamespace, install, release, removeNamespace } from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-failures';

/** A kind of issuer that nobody attends to: its requests wait until somebody decides. */
const issuerGroup = 'starling-test.example.com';
const issuerKind = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `issuers.${issuerGroup}` },
  spec: {
    group: issuerGroup,
    scope: 'Namespaced',
    names: { plural: 'issuers', kind: 'Issuer' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
};
const unattended = [
  'node.replicas=1',
  'ui.enabled=false',
  'certificates.issuer.create=false',
  `certificates.issuer.ref.group=${issuerGroup}`,
  'certificates.issuer.ref.name=nobody',
  'certificates.trust.secret.name=given-root',
];

beforeAll(async () => {
  await kubectl(['apply', '--filename', '-'], JSON.stringify(issuerKind));
});
afterAll(async () => {
  await kubectl(['delete', 'crd', issuerKind.metadata.name]);
});
beforeEach(() => createNamespace(namespace));
afterEach(() => removeNamespace(namespace));

/** A root that signs nothing here: the nodes want one before they ask for a leaf. */
async function giveRoot(): Promise<void> {
  const spec = {
    secretName: 'given-root',
    isCA: true,
    commonName: 'given',
    privateKey: { algorithm: 'ECDSA' },
    issuerRef: { name: 'self-signed', kind: 'Issuer' },
  };
  const objects = [
    {
      apiVersion: 'cert-manager.io/v1',
      kind: 'Issuer',
      metadata: { name: 'self-signed', namespace },
      spec: { selfSigned: {} },
    },
    { apiVersion: 'cert-manager.io/v1', kind: 'Certificate', metadata: { name: 'given-root', namespace }, spec },
  ];
  for (const object of objects) await kubectl(['create', '--filename', '-'], JSON.stringify(object));
  await kubectl(['--namespace', namespace, 'wait', 'certificate/given-root', '--for=condition=Ready', '--timeout=60s']);
}

async function installUnattended(): Promise<CertificateRequest> {
  await giveRoot();
  await install(namespace, unattended);
  let request: CertificateRequest | undefined;
  await waitUntil('the pod asks for its certificate', async () => {
    request = (await list<CertificateRequest>('certificaterequests', namespace)).find(({ metadata }) =>
      metadata.name.startsWith(`${release}-0-`),
    );
    return request === undefined ? 'no request' : null;
  });
  return request as CertificateRequest;
}

/** What only somebody with the right to approve may say of a request. */
async function deny(request: CertificateRequest, message: string): Promise<void> {
  const conditions = [
    {
      type: 'Denied',
      status: 'True',
      reason: 'Policy',
      message,
      lastTransitionTime: new Date().toISOString().replace(/\.\d+/, ''),
    },
  ];
  await kubectl([
    '--namespace',
    namespace,
    'patch',
    'certificaterequest',
    request.metadata.name,
    '--subresource=status',
    '--type=merge',
    '--patch',
    JSON.stringify({ status: { conditions } }),
  ]);
}

/** A node can ask for its certificate before the kubelet reports its pod as running, and kubectl forwards only after that. */
async function probeFirstPod(paths: string[]): Promise<{ status: number; text: string }[]> {
  let answers: { status: number; text: string }[] = [];
  await waitUntil('the pod answers its probes', async () => {
    const forward = await portForward(namespace, `pod/${release}-0`, 9742);
    const probe = async (path: string) => {
      const response = await fetch(`${forward.origin}/${path}`, { signal: AbortSignal.timeout(10_000) });
      return { status: response.status, text: await response.text() };
    };
    answers = await Promise.all(paths.map(probe)).finally(() => forward.close());
    return null;
  });
  return answers;
}

it('a pod that waits for its certificate is live and reports why, and a denial is in its state', async () => {
  const request = await installUnattended();
  const [live, ready] = await probeFirstPod(['livez', 'readyz']);
  expect(live?.status).toBe(200);
  expect(ready?.status).toBe(503);
  // After 10 s, the reason follows.
  expect(ready?.text).toContain('this node has no certificate yet');
  expect((await nodePods(namespace))[0]?.status.containerStatuses?.[0]).toMatchObject({
    ready: false,
    restartCount: 0,
  });
  await deny(request, 'names of this kind are for others');
  await waitUntil('the container ends and tells why', async () => {
    const words = terminationMessage((await nodePods(namespace))[0]);
    return words.includes('no certificate (denied)') && words.includes('names of this kind are for others')
      ? null
      : words || 'it runs';
  });
});

it('a pod that waits for its certificate ends on SIGTERM when it is deleted', async () => {
  await installUnattended();
  await kubectl(['--namespace', namespace, 'delete', 'statefulset', release, '--cascade=orphan']);
  // A process that ignored SIGTERM would use its whole grace period, and the command would time out.
  const patience = ['--grace-period=3600', '--wait=true', '--timeout=180s'];
  await kubectl(['--namespace', namespace, 'delete', 'pod', `${release}-0`, ...patience]);
  expect(await nodePods(namespace)).toEqual([]);
});
