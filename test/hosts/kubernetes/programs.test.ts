/**
 * Follows docs/library/guide.md: three replicas of a program join from another namespace, behind the chart's network
 * policy. Each test continues where the previous test has ended.
 */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeSigningRequest } from '../../../services/network/src/certificates/request/signing-request.ts';
import { manifestOf } from '../../../services/network/src/certificates/request/submission.ts';
import { type Chat, openChat } from './support/chat.ts';
import { kubectl, list } from './support/kubectl.ts';
import { machinesSkipReason } from './support/machines.ts';
import {
  buildProgramImage,
  commands,
  fillQueues,
  image,
  paste,
  programNames,
  type ProgramPod,
  programPods,
  writePageFiles,
} from './support/orders.ts';
import { asPod } from './support/pod-token.ts';
import { monitoringSkipReason, query } from './support/prometheus.ts';
import { createNamespace, install, nodesSeenBy, removeNamespace, waitForNetwork } from './support/release.ts';

const skipReason = machinesSkipReason || monitoringSkipReason;
const poll = { timeout: 180_000, interval: 2_000 };
let folder: string;
let chat: Chat;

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
    folder = writePageFiles();
    chat = await openChat();
    await Promise.all([buildProgramImage(folder), createNamespace('starling'), removeNamespace('shop', true)]);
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
    for (const command of commands) await paste(folder, command);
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
    await paste(folder, 'kubectl --namespace shop rollout restart deployment/orders');
    await paste(folder, commands[3] ?? '');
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
    await fillQueues();
    await expect.poll(() => chat.texts, poll).toEqual([expect.stringMatching(/orders-\S+: 101 jobs wait/)]);
    // The numbers keep arriving after the first certificates have expired, and no second message follows.
    await expect.poll(() => query('min_over_time(queue_length[90s]) == 101'), poll).toHaveLength(3);
    expect(chat.texts).toHaveLength(1);
  });

  it('tell a pod that is not admitted what to do', async () => {
    const pod = ['--namespace', 'shop', 'run', 'stranger', `--image=${image}`, '--restart=Never'];
    await kubectl([...pod, '--command', '--', 'node', '/app/orders.mjs']);
    await expect
      .poll(() => kubectl(['--namespace', 'shop', 'logs', 'stranger']), poll)
      .toContain('add shop/default to the chart\'s value "programs"');
  });
});
