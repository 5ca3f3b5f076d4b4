/**
 * The service of docs/library/guide.md answers every request of a visitor while Starling rotates its root, is
 * uninstalled, and returns. Each test continues where the previous test has ended.
 */
import { X509Certificate } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Chat, openChat } from './support/chat.ts';
import { chart, helm, kubectl, list } from './support/kubectl.ts';
import { machinesSkipReason } from './support/machines.ts';
import {
  buildProgramImage,
  commands,
  fillQueues,
  image,
  paste,
  programNames,
  programPods,
  writePageFiles,
} from './support/orders.ts';
import {
  assignments,
  createNamespace,
  nodesSeenBy,
  removeNamespace,
  standardValues,
  upgrade,
  waitForRollout,
} from './support/release.ts';

const nodes = ['starling-0', 'starling-1'];
const patiently = { timeout: 180_000, interval: 2_000 };
/** A program that misses a rotation renews only after 90 s or more. */
const promptly = { timeout: 45_000, interval: 1_000 };
const requestsPerSecond = 5;
let folder: string;
let chat: Chat;

/** Opens a new connection for each request, so that every replica is asked. It prints one line for each request. */
const visitor = `
  process.once('SIGTERM', () => process.exit());
  setInterval(() => {
    require('node:http')
      .get(process.argv[1], { agent: false, signal: AbortSignal.timeout(10_000) }, (response) => console.log(response.resume().statusCode))
      .on('error', (error) => console.log(new Date().toISOString(), error.message));
  }, ${1_000 / requestsPerSecond});`;

/** Ends without any cleanup as soon as the API server has answered its CertificateRequest, and prints the answer's status. */
const killedProgram = `
  import { subscribe } from 'node:diagnostics_channel';
  import { writeSync } from 'node:fs';
  import { createRequire } from 'node:module';
  subscribe('http.client.response.finish', ({ request, response }) => {
    if (request.method !== 'POST') return;
    writeSync(1, String(response.statusCode));
    process.exit(0);
  });
  const { startNetwork } = await import(createRequire('/app/').resolve('starling-telemetry/network'));
  await startNetwork({ kubernetes: { namespace: 'starling', release: 'starling' }, dataDir: '/tmp/data' });`;

const inShop = (...args: string[]): Promise<string> => kubectl(['--namespace', 'shop', ...args]);
const ofEachPod = async <T>(read: (pod: string) => Promise<T>): Promise<T[]> =>
  Promise.all((await programNames()).map(read));
const logs = (): Promise<string[]> => ofEachPod((pod) => inShop('logs', pod));

async function programRequests(): Promise<string[]> {
  const labelSelector = 'app.kubernetes.io/managed-by=starling-program';
  return (await list('certificaterequests', 'starling', { labelSelector })).map(({ metadata }) => metadata.name);
}

async function installStarling(): Promise<void> {
  const set = [
    'node.replicas=2',
    'node.persistence.enabled=true',
    'ui.enabled=false',
    'node.graceTime=30s',
    `node.notify.addresses[0]=${chat.url}`,
  ];
  const values = [...standardValues, '--values', join(folder, 'programs.yaml'), ...assignments(set)];
  await helm(['install', 'starling', chart, '--namespace', 'starling', ...values]);
  await waitForRollout('starling');
}

async function startVisitor(): Promise<void> {
  const url = `http://${await inShop('get', 'service/orders', '--output=jsonpath={.spec.clusterIP}')}:8080/`;
  await inShop(
    'run',
    'visitor',
    `--image=${image}`,
    '--restart=Never',
    '--command',
    '--',
    'node',
    '--eval',
    visitor,
    url,
  );
  await inShop('wait', 'pod/visitor', '--for=condition=Ready', '--timeout=120s');
}

/** Waits for the visitor's requests of so many further seconds, and expects that every request so far was answered. */
async function expectAllAnswered(seconds: number): Promise<void> {
  const answers = async (): Promise<string[]> => (await inShop('logs', 'visitor')).split('\n').slice(0, -1);
  const count = (await answers()).length + seconds * requestsPerSecond;
  await expect.poll(async () => (await answers()).length, patiently).toBeGreaterThan(count);
  expect((await answers()).filter((answer) => answer !== '200')).toEqual([]);
}

/** Expects that each node lists the present replicas as alive. */
async function expectMembers(poll: typeof promptly): Promise<void> {
  const names = await programNames();
  expect(names).toHaveLength(3);
  for (const node of nodes) {
    const alive = async (): Promise<string[]> =>
      (await nodesSeenBy('starling', node)).flatMap(({ name, state }) => (state === 'alive' ? name : [])).sort();
    await expect.poll(alive, poll).toEqual([...names, ...nodes]);
  }
}

/** Returns the issuer of each replica's saved certificate. Only the chain leaves the pod, and not the key. */
function issuers(): Promise<string[]> {
  const readChain = ['node', '--print', "require('/data/certificate.json').chainPem"];
  return ofEachPod(async (pod) => new X509Certificate(await inShop('exec', pod, '--', ...readChain)).issuer);
}

async function rotate(assignment: string): Promise<void> {
  await upgrade('starling', [assignment]);
  await waitForRollout('starling');
  await expectMembers(promptly);
}

describe.skipIf(machinesSkipReason !== '')(`a service with three replicas${machinesSkipReason}`, () => {
  beforeAll(async () => {
    folder = writePageFiles();
    chat = await openChat();
    await Promise.all([
      buildProgramImage(folder),
      createNamespace('starling').then(installStarling),
      removeNamespace('shop', true),
    ]);
  });
  afterAll(async () => {
    chat.close();
    rmSync(folder, { recursive: true });
    await Promise.all([removeNamespace('shop'), removeNamespace('starling', true)]);
  });

  it('joins, and sends one message when its queues are long', async () => {
    // The first command admits the service, which the installation has done already.
    for (const command of commands.slice(1)) await paste(folder, command);
    // kube-proxy needs a moment for a new Service, so the Service comes long before the visitor.
    await inShop('expose', 'deployment/orders', '--port=8080');
    await expectMembers(patiently);
    await fillQueues();
    await expect.poll(() => chat.texts, patiently).toEqual([expect.stringMatching(/orders-\S+: 101 jobs wait/)]);
    await startVisitor();
  });

  it('answers all requests through a rotation of the root, stays a member, and keeps its alert', async () => {
    expect(await issuers()).toEqual(Array(3).fill('CN=starling a'));
    await rotate('certificates.ca.roots={a,b}');
    await rotate('certificates.ca.signer=b');
    await expect.poll(issuers, promptly).toEqual(Array(3).fill('CN=starling b'));
    await rotate('certificates.ca.roots={b}');
    await kubectl(['--namespace', 'starling', 'delete', 'secret', 'starling-ca-a', 'starling-anchor-a']);
    // A message about a lost replica would come within the nodes' grace time.
    await expectAllAnswered(40);
    await expectMembers(promptly);
    expect(chat.texts).toHaveLength(1);
    expect(await logs()).toEqual(['', '', '']);
    expect(await programRequests()).toEqual([]);
  });

  it('leaves no request behind for good if a pod is killed while it waits for its certificate', async () => {
    const overrides = `--overrides=${JSON.stringify({ apiVersion: 'v1', spec: { serviceAccountName: 'orders' } })}`;
    const command = ['node', '--input-type=module', '--eval', killedProgram];
    await inShop('run', 'killed', `--image=${image}`, '--restart=Never', overrides, '--command', '--', ...command);
    await inShop('wait', 'pod/killed', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=120s');
    // The log shows that the request was made. The request itself may be gone already, if this machine is slow.
    expect((await inShop('logs', 'killed')).trim()).toBe('201');
    await inShop('delete', 'pod', 'killed');
    // A node sweeps a minute after its start, and then only every hour.
    await kubectl(['--namespace', 'starling', 'rollout', 'restart', 'statefulset/starling']);
    await waitForRollout('starling');
    await expect.poll(programRequests, patiently).toEqual([]);
    await expectMembers(patiently);
  });

  it('answers all requests while Starling is uninstalled and its own pods restart', async () => {
    const before = await programNames();
    await helm(['uninstall', 'starling', '--namespace', 'starling', '--wait']);
    await inShop('rollout', 'restart', 'deployment/orders');
    await waitForRollout('shop', 'deployment/orders');
    expect((await programNames()).filter((name) => !before.includes(name))).toHaveLength(3);
    await expect.poll(logs, patiently).toEqual(Array(3).fill(expect.stringContaining('the release is not installed')));
    await expectAllAnswered(2);
  });

  it('joins a new installation without a restart', async () => {
    await installStarling();
    await expectMembers(patiently);
    await expectAllAnswered(2);
    expect((await programPods()).map(({ status }) => status.containerStatuses?.[0]?.restartCount)).toEqual([0, 0, 0]);
  });
});
