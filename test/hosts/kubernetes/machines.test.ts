/** The DaemonSet on three machines that fill up, hang, shut down, come and go. At the end, node-3 is gone. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding, MonitorNodesResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sectionOf } from '../../support/manual-sections.ts';
import { type Chat, openChat } from './support/chat.ts';
import { chart, helm, isReady, kubectl, podOnMachine, run } from './support/kubectl.ts';
import { lane } from './support/lane.ts';
import {
  apply,
  dropPackets,
  machine,
  machinesSkipReason,
  scaleDown,
  shellOn,
  shopPod,
  shopVolume,
} from './support/machines.ts';
import { type Forward, portForward } from './support/port-forward.ts';
import { release, removeNamespace, upgrade } from './support/release.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-machines';
const deadlineMs = 180_000;
const three = ['node-1', 'node-2', 'node-3'];
let chat: Chat;
let forward: Forward;

const inNamespace = (...args: string[]) => kubectl(['--namespace', namespace, ...args]);
const until = (what: string, findMissing: () => Promise<string | null>) => waitUntil(what, findMissing, deadlineMs);

async function get<T>(path: string): Promise<T> {
  const answer = await fetch(forward.origin + path).catch(async (error: unknown) => {
    // kubectl ends at the first connection that fails.
    const next = await portForward(namespace, `svc/${release}-ui`, 8080);
    forward.close();
    forward = next;
    throw error;
  });
  if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
  return (await answer.json()) as T;
}

const network = () => get<Required<MonitorNodesResponse>>('/v1/nodes');
const nodeOf = async (name: string) => (await network()).nodes.find((node) => node.name === name);
const sentencesOf = (findings: readonly Finding[]) => findings.map(({ sentence }) => sentence).join(' | ') || 'none';

/** Exactly these nodes are known, and all are alive. */
function untilNodes(names: readonly string[]) {
  return until(`the nodes are ${names.join()}`, async () => {
    const states = (await network()).nodes.map(({ name, state }) => (state === 'alive' ? name : `${name} ${state}`));
    return states.sort().join() === names.join() ? null : states.join();
  });
}

function untilFinding(sentence: RegExp) {
  return until(`the finding ${sentence}`, async () => {
    const { findings } = await network();
    return findings.some((finding) => sentence.test(finding.sentence)) ? null : sentencesOf(findings);
  });
}

/** Waits for a finding, and then for the message about that finding. */
async function untilTold(sentence: RegExp, message: RegExp) {
  await untilFinding(sentence);
  await untilMessage(message);
}

function untilMessage(message: RegExp) {
  return until(`the message ${message}`, async () =>
    chat.texts.some((text) => message.test(text)) ? null : chat.texts.join(' | '),
  );
}

function untilOver(cause: string) {
  return until(`no finding ${cause}`, async () => {
    const findings = (await network()).findings.filter((finding) => finding.cause === cause);
    return findings.length === 0 ? null : sentencesOf(findings);
  });
}

const podOn = (name: string) => podOnMachine(namespace, name, 'node');

/** Lets node-1 take so many live samples, 1.5 s apart, and returns all findings that people would have been told in that time. */
async function findingsDuring(samples: number): Promise<string[]> {
  const seen = new Set<string>();
  let first: number | undefined;
  await until(`${samples} samples`, async () => {
    const { nodes, findings } = await network();
    for (const { sentence, isQuiet, isCondition } of findings) if (!isQuiet && !isCondition) seen.add(sentence);
    const { sequence = 0 } = nodes.find(({ name }) => name === 'node-1') ?? {};
    first ??= sequence;
    return sequence - first >= samples ? null : `${sequence - first}`;
  });
  return [...seen];
}

/** Waits until two nodes report the coming removal of a machine, because a report counts only when two watchers agree. */
function untilRemovalIsReported(name: string) {
  return until(`two nodes report the removal of ${name}`, async () => {
    const records = await Promise.all(
      three.map((node) =>
        get<{ value: { machines: { name: string; state: string }[] } }>(`/v1/nodes/${node}/records/machines`),
      ),
    );
    const reports = records.flatMap(({ value }) => value.machines);
    const removals = reports.filter((report) => report.name === name && report.state === 'removed');
    return removals.length >= 2 ? null : JSON.stringify(reports);
  });
}

const onNode2 = lane();
const onNode3 = lane();

describe.skipIf(machinesSkipReason !== '')(`a node on each machine${machinesSkipReason}`, () => {
  beforeAll(async () => {
    chat = await openChat();
    const version = /^appVersion: "(.*)"/m.exec(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))?.[1];
    // The cluster has the images already, so the builder does nothing.
    const installed = await run('env', [
      ...['BUILDER=true', `NAMESPACE=${namespace}`, 'k8s/install.sh', 'registry.invalid'],
      ...['--values', join(chart, 'values-machines.yaml')],
      ...['--values', join(import.meta.dirname, 'machines.yaml'), '--set', `node.notify.addresses={${chat.url}}`],
      ...['--set-string', `image.registry=localhost,image.node.tag=${version},image.ui.tag=${version}`],
    ]);
    expect(installed.status, installed.stderr).toBe(0);
    await removeNamespace('shop', true);
    await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
    forward = await portForward(namespace, `svc/${release}-ui`, 8080);
    await untilNodes(three);
  });
  afterAll(async () => {
    forward?.close();
    chat?.close();
    await Promise.all([removeNamespace(namespace), removeNamespace('shop')]);
    await kubectl(['delete', 'persistentvolume', 'starling-test', '--ignore-not-found', '--wait=false']);
  });

  it('measures the file systems of the machine, which the node container cannot reach', async () => {
    await until('the disk of node-2 is measured', async () => {
      const ids = Object.keys((await nodeOf('node-2'))?.values ?? {}).filter((id) => id.includes('filesystem.util'));
      return ids.some((id) => id.includes('"/var/lib"')) && !ids.join().includes('netns') ? null : ids.join();
    });
    expect((await nodeOf('node-2'))?.labels).toMatchObject({ machine: 'node-2', zone: 'zone-b' });
    const { metadata } = await podOn('node-2');
    const visible = await inNamespace('exec', metadata.name, '--', 'sh', '-c', 'echo /host/* /host/var/*');
    expect(visible.trim()).toBe('/host/etc /host/proc /host/sys /host/var /host/var/log');
  });

  it.concurrent(
    'a full PersistentVolume is named by its claim',
    onNode3(async () => {
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-postgres-0' } }];
      const container = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
      const pod = shopPod('postgres-0', 'node-3', 'cat /dev/zero >/data/table; sleep 3600', container, { volumes });
      await apply(...(await shopVolume('data-postgres-0', 'node-3')), pod);
      await untilTold(
        /^node-3: volume shop\/data-postgres-0 is (100|99\.\d) % full/,
        /volume shop\/data-postgres-0 on node-3 is/,
      );
      await kubectl(['--namespace', 'shop', 'exec', 'postgres-0', '--', 'rm', '/data/table']);
      await untilOver('filesystem-full');
    }),
  );

  it.concurrent(
    'a pod that is killed at its limit is named with it, and no machine is blamed',
    onNode2(async () => {
      // Only its first container eats memory.
      const script = '[ -e /state/killed ] && exec sleep 3600; touch /state/killed; exec tail /dev/zero';
      const container = {
        resources: { limits: { memory: '32Mi' } },
        volumeMounts: [{ name: 'state', mountPath: '/state' }],
      };
      await apply(shopPod('worker', 'node-2', script, container, { volumes: [{ name: 'state', emptyDir: {} }] }));
      await untilFinding(/^node-2: shop\/worker was (probably )?killed at its memory limit of 32 MiB/);
      await findingsDuring(8);
      expect(chat.texts.filter((text) => text.includes('shop/worker'))).toEqual([]);
      const findings = (await network()).findings.filter(({ cause }) => cause.includes('memory'));
      expect(findings.map(({ name, cause }) => `${name} ${cause}`)).toEqual(['node-2 memory-limit']);
    }),
  );

  it.concurrent(
    'a node that is killed, or whose pod is replaced, rejoins while it cannot reach the API server',
    onNode2(async () => {
      const repair = await dropPackets('node-2', 'tcp dport 6443');
      const rejoins = async (disturb: (pod: string) => Promise<unknown>) => {
        const before = await nodeOf('node-2');
        await disturb((await podOn('node-2')).metadata.name);
        await until('node-2 is back', async () => {
          const { id, state, incarnation = 0 } = (await nodeOf('node-2')) ?? {};
          return id === before?.id && state === 'alive' && incarnation > (before?.incarnation ?? 0) ? null : `${state}`;
        });
      };
      try {
        const kill = 'for p in /proc/[0-9]*; do grep -qs "dist/main[.]js" $p/cmdline && kill -9 ${p#/proc/}; done';
        await rejoins((pod) => run('kubectl', ['--namespace', namespace, 'exec', pod, '--', 'sh', '-c', kill]));
        await rejoins((pod) => inNamespace('delete', 'pod', pod));
        expect((await nodeOf('node-2'))?.labels).not.toHaveProperty('zone');
      } finally {
        await repair();
      }
      await until('it has its zone', async () =>
        (await nodeOf('node-2'))?.labels['zone'] === 'zone-b' ? null : 'none',
      );
    }),
  );

  it.concurrent(
    'a kubelet that hangs is told from a machine that is down',
    onNode3(async () => {
      await shellOn('node-3', 'kill -STOP $(cat /run/kubelet.pid)');
      try {
        await untilTold(
          /^node-3: runs, but Kubernetes reports NotReady/,
          /node-3.*runs, but Kubernetes reports NotReady/,
        );
      } finally {
        await shellOn('node-3', 'kill -CONT $(cat /run/kubelet.pid)');
      }
      await untilOver('machine-not-ready');
    }),
  );

  describe.concurrent('while a fourth machine joins', () => {
    // The quota would keep the replaced pod of node-2 from starting, so these tests wait for that machine too.
    it(
      'a new machine on which the pod does not start is named, with the reason',
      onNode2(async () => {
        const metadata = { name: 'full', namespace };
        await apply({ apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard: { pods: 4 } } });
        await machine('add', 'spot-1');
        await untilTold(/^spot-1: not monitored: the DaemonSet has created no pod/, /spot-1.*not monitored/);
        await inNamespace('delete', 'resourcequota', 'full');
        // The controller would try again only after its back-off.
        await inNamespace('annotate', 'daemonset', release, 'retry=now');
        await untilNodes([...three, 'spot-1']);
        await untilOver('machine-without-node');
      }),
    );

    it(
      'a machine that an autoscaler removes is retired without a finding or a message',
      onNode2(async () => {
        const told = chat.texts.length;
        await scaleDown('spot-1');
        await untilRemovalIsReported('spot-1');
        await machine('remove', 'spot-1');
        expect((await findingsDuring(20)).filter((sentence) => sentence.includes('spot-1'))).toEqual([]);
        await untilNodes(three);
        expect(chat.texts.slice(told).filter((text) => text.includes('spot-1') && !text.includes('Resolved'))).toEqual(
          [],
        );
      }),
    );
  });

  it('a machine that shuts down and keeps its Node is a finding after the grace time', async () => {
    // The pod takes CPU and memory for the next test. It must explain a fifth of the memory that all machines use.
    const script = 'fallocate -l 2500000000 /cache/all; exec timeout 240 sh -c "while :; do :; done"';
    const container = {
      resources: { limits: { cpu: '300m' } },
      volumeMounts: [{ name: 'cache', mountPath: '/cache' }],
    };
    await apply(
      shopPod('hog', 'node-2', script, container, { volumes: [{ name: 'cache', emptyDir: { medium: 'Memory' } }] }),
    );
    await machine('shutdown', 'node-3');
    await untilTold(/^node-3: .*shut down/, /node-3.*shut down/);
  });

  it('a dead machine does not block a rollout, after which a rule names the pod that takes the memory', async () => {
    await until('Kubernetes has noticed', async () => {
      const { conditions = [] } = (await podOn('node-3')).status;
      return conditions.some(({ type, status }) => type === 'Ready' && status === 'False') ? null : 'it is ready';
    });
    await upgrade(namespace, [
      'node.podLabels.rolled=out',
      'node.rules.memory-used.below=2',
      'node.rules.memory-used.critical=0',
      'node.rules.memory-used.over=0s',
    ]);
    await until('the other machines have new pods', async () => {
      const pods = await Promise.all(['node-1', 'node-2'].map(podOn));
      const late = pods.filter((pod) => pod.metadata.labels?.['rolled'] !== 'out' || !isReady(pod));
      const states = late.map(({ metadata, status }) => [
        metadata.labels,
        metadata.deletionTimestamp,
        status.conditions,
      ]);
      return late.length === 0 ? null : JSON.stringify(states);
    });
    await untilTold(/^node-2: .* of the memory is in use; most: shop\/hog, 2\.3\d GiB/, /shop\/hog uses the most/);
    await until('its top five of the CPU have the pod', async () => {
      const { value } = await get<{ value: { cpu: { name: string }[] } }>('/v1/nodes/node-2/records/consumers');
      return value.cpu.some(({ name }) => name === 'shop/hog') ? null : JSON.stringify(value);
    });
  });

  it('a dead machine is retired when its Node is deleted', async () => {
    await machine('remove', 'node-3');
    await untilNodes(['node-1', 'node-2']);
    await untilMessage(/No longer watched: node-3 was removed from Starling/);
  });

  it('the command in the manual deletes the keys from the machines after an uninstall', async () => {
    const folder = `/var/lib/starling/${namespace}/${release}`;
    const manual = sectionOf('start/kubernetes.md', 'Uninstall');
    const command = (/^ {4}(for machine in .*)$/m.exec(manual)?.[1] ?? 'false')
      .replaceAll(/kubectl (?:delete|debug)/g, `$& --namespace ${namespace}`)
      .replace('--image=busybox', '--image=localhost/busybox:1')
      .replace('/var/lib/starling/starling/starling', folder);
    const folders = () => Promise.all(['node-1', 'node-2'].map((name) => shellOn(name, `ls -d ${folder} || true`)));
    await helm(['uninstall', release, '--namespace', namespace, '--wait']);
    expect(await folders()).toEqual([`${folder}\n`, `${folder}\n`]);
    const { status, stderr } = await run('sh', ['-ec', command]);
    expect(status, stderr).toBe(0);
    expect(await folders()).toEqual(['', '']);
  });
});
