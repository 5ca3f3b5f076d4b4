/**
 * Follows docs/network/kubernetes.md: three replicas of a program join from another namespace, behind the chart's network
 * policy. Only the image's name and the folder of the files are replaced. Each test continues where the previous test has ended.
 */
import { randomUUID } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeSigningRequest } from '../../../services/network/src/certificates/request/signing-request.ts';
import { manifestOf } from '../../../services/network/src/certificates/request/submission.ts';
import { type Chat, openChat } from './support/chat.ts';
import { kubectl, list, type Pod, root, run } from './support/kubectl.ts';
import { buildImage, machinesSkipReason } from './support/machines.ts';
import { asPod } from './support/pod-token.ts';
import { monitoringSkipReason, query } from './support/prometheus.ts';
import { createNamespace, install, nodesSeenBy, removeNamespace, waitForNetwork } from './support/release.ts';

const page = readFileSync(join(root, 'docs', 'network', 'kubernetes.md'), 'utf8');
const [values = '', program = '', manifest = ''] = [...page.matchAll(/^```\w+\n([^]+?)^```/gm)].map(([, text]) => text);
const commands = page.replaceAll(/^```[^]+?^```/gm, '').match(/(?<=^ {4})\S.*/gm) ?? [];
const image = `localhost/orders:${Date.now()}`;
const skipReason = machinesSkipReason || monitoringSkipReason;
const poll = { timeout: 180_000, interval: 2_000 };
let folder: string;
let chat: Chat;

async function paste(line: string): Promise<void> {
  const { status, stderr } = await run('sh', ['-c', line.replace(/\w+\.yaml/, `${folder}/$&`)]);
  expect(status, `${line}: ${stderr}`).toBe(0);
}

/** The cluster reaches no registry, so the image gets the library's files of the package, and the QUIC binary beside them. */
async function buildProgramImage(): Promise<void> {
  const bundling = await run(process.execPath, ['scripts/build.ts']);
  expect(bundling.status, bundling.stderr).toBe(0);
  const copy = (path: string, to: string): void =>
    cpSync(join(root, path), join(folder, to, path), { recursive: true });
  for (const path of ['package.json', 'services/network/dist/bundle.js', 'services/network/dist/bundle-library'])
    copy(path, 'app/node_modules/starling-telemetry');
  copy('node_modules/@matrixai/quic-linux-x64', 'app');
  writeFileSync(join(folder, 'app', 'orders.mjs'), program);
  writeFileSync(join(folder, 'Dockerfile'), 'FROM node:26-bookworm-slim\nCOPY app /app\nUSER 1000\n');
  await buildImage(image, folder);
}

type ProgramPod = Pod & { readonly status: { readonly podIP: string } };

async function programPods(): Promise<ProgramPod[]> {
  const pods = await list<ProgramPod>('pods', 'shop');
  return pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

async function programNames(): Promise<string[]> {
  return (await programPods()).map(({ metadata }) => metadata.name).sort();
}

/** Expects that a node lists exactly the present pods, and that Prometheus has the number of each pod. */
async function expectPresentPods(): Promise<void> {
  const names = await programNames();
  expect(names).toHaveLength(3);
  const listed = async (): Promise<string[]> =>
    (await nodesSeenBy('starling', 'starling-0')).map(({ name, state }) => `${name} ${state}`).sort();
  await expect.poll(listed, poll).toEqual([...names, 'starling-0', 'starling-1'].map((name) => `${name} alive`));
  const scraped = async (): Promise<unknown[]> => (await query('queue_length == 0')).map(({ node }) => node).sort();
  await expect.poll(scraped, poll).toEqual(names);
}

/** Returns a checksum of each pod's saved certificate. */
async function savedCertificates(): Promise<string[]> {
  const checksumOf = (pod: string): Promise<string> =>
    kubectl(['--namespace', 'shop', 'exec', pod, '--', 'sha256sum', '/data/certificate.json']);
  return Promise.all((await programNames()).map(checksumOf));
}

describe.skipIf(skipReason !== '')(`three replicas of a program in another namespace${skipReason}`, () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'starling-programs-'));
    writeFileSync(join(folder, 'programs.yaml'), values);
    writeFileSync(join(folder, 'orders.yaml'), manifest.replace('registry.example.org/orders:1', image));
    chat = await openChat();
    await Promise.all([buildProgramImage(), createNamespace('starling'), removeNamespace('shop', true)]);
    await install('starling', [
      'node.replicas=2',
      'ui.enabled=false',
      'networkPolicy.enabled=true',
      // The test reads the metrics through the API server, which is no pod.
      'networkPolicy.metricsFrom[0].ipBlock.cidr=0.0.0.0/0',
      'monitoring.networkMonitor.enabled=true',
      'certificates.duration=3m',
      'node.graceTime=30s',
      `node.notify.addresses[0]=${chat.url}`,
    ]);
    await waitForNetwork('starling', 2, poll.timeout);
  });
  afterAll(async () => {
    chat.close();
    rmSync(folder, { recursive: true });
    await Promise.all([removeNamespace('shop'), removeNamespace('starling', true)]);
  });

  it('join as the page says, and Prometheus gets their numbers', async () => {
    expect(commands).toHaveLength(4);
    for (const command of commands) await paste(command);
    await expectPresentPods();
    for (const { metadata, status } of await programPods()) {
      expect(status.containerStatuses?.[0]?.restartCount).toBe(0);
      expect(await kubectl(['--namespace', 'shop', 'logs', metadata.name])).toBe('');
    }
  });

  it('get no certificate but their own', async () => {
    const [{ metadata }] = (await programPods()) as [ProgramPod];
    const { name: pod, uid: podUid } = metadata;
    const own = `spiffe://starling/program/shop.${pod}`;
    const foreign = [
      'spiffe://starling/leaf/starling.starling-0',
      `spiffe://starling/leaf/shop.${pod}`,
      `spiffe://starling/node/${'0'.repeat(64)}`,
      'spiffe://starling/gateway/starling.starling',
      'spiffe://starling/shared',
      `spiffe://starling/program/blog.${pod}`,
      `${own}x`,
    ];
    const issuer = { group: 'cert-manager.io', kind: 'Issuer', name: 'starling-ca-a' };
    const job = {
      pod,
      podUid,
      namespace: 'starling',
      name: `shop.${pod}-try`,
      owningConfigMap: { name: 'starling-programs', uid: randomUUID() },
      issuer,
      durationS: 180,
    };
    const path = '/apis/cert-manager.io/v1/namespaces/starling/certificaterequests';
    const calls = [own, ...foreign].map(async (uri) => ({
      method: 'POST' as const,
      path: `${path}?dryRun=All`,
      body: manifestOf({ ...job, signingRequestPem: (await makeSigningRequest(uri)).signingRequestPem }),
    }));
    const requests = (await list('certificaterequests', 'starling')).map((request) => request.metadata.name);
    const answers = await asPod('shop', pod, [
      ...(await Promise.all(calls)),
      { method: 'DELETE', path: `${path}/${requests.find((name) => name.startsWith('starling-ca-a'))}` },
      { method: 'GET', path: '/api/v1/namespaces/starling/secrets/starling-ca-a' },
    ]);
    expect(answers).toMatchObject([
      { code: 201 },
      ...foreign.map(() => ({ code: 403, message: expect.stringContaining(`must name only ${own}`) })),
      { code: 403, message: expect.stringContaining("the name must be the pod's own name") },
      { code: 403 },
    ]);
  });

  it('are rolled out and renew their certificates without a message, and leave no request behind', async () => {
    await paste('kubectl --namespace shop rollout restart deployment/orders');
    await paste(commands[3] ?? '');
    await expectPresentPods();
    const first = await savedCertificates();
    // The renewal comes long after the grace time of the old pods has ended.
    const unrenewed = async (): Promise<string[]> => (await savedCertificates()).filter((sum) => first.includes(sum));
    await expect.poll(unrenewed, { timeout: 300_000, interval: 15_000 }).toEqual([]);
    await expectPresentPods();
    expect(chat.texts).toEqual([]);
    const requests = await list('certificaterequests', 'starling');
    expect(requests.filter(({ metadata }) => metadata.name.startsWith('shop.'))).toEqual([]);
  });

  it('send one message when their queues are long', async () => {
    const pods = await programPods();
    const urls = JSON.stringify(pods.map(({ status }) => `http://${status.podIP}:8080/`));
    const addJobs = `for (let i = 0; i < 101; i++) for (const url of ${urls}) await (await fetch(url)).text();`;
    await kubectl(['--namespace', 'shop', 'exec', 'deployment/orders', '--', 'node', '--eval', addJobs]);
    await expect.poll(() => chat.texts, poll).toEqual([expect.stringMatching(/orders-\S+: 101 jobs wait/)]);
    // The numbers keep arriving after the first certificates have expired, and no second message follows.
    await expect.poll(() => query('min_over_time(queue_length[90s]) == 101'), poll).toHaveLength(3);
    expect(chat.texts).toHaveLength(1);
  });

  it('tell a pod that is not admitted what to do', async () => {
    const pod = ['--namespace', 'shop', 'run', 'stranger', `--image=${image}`, '--restart=Never', '--attach', '--rm'];
    const { stdout, stderr } = await run('kubectl', [...pod, '--command', '--', 'node', '/app/orders.mjs']);
    expect(stdout + stderr).toContain('add shop/default to the chart\'s value "programs"');
  });
});
