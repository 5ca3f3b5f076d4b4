/** The machines of a cluster that the tool in STARLING_TEST_CLUSTER has brought up, and pods that burden them. */
import { kubectl, run } from './kubectl.ts';

const tool = process.env['STARLING_TEST_CLUSTER'];
export const machinesSkipReason = tool === undefined ? ' (skipped: STARLING_TEST_CLUSTER is not set)' : '';

export async function machine(
  verb: 'add' | 'start' | 'stop' | 'shutdown' | 'remove' | 'run',
  ...args: string[]
): Promise<string> {
  const { status, stdout, stderr } = await run(tool ?? '', ['machine', verb, ...args]);
  if (status !== 0) throw new Error(`machine ${verb} ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** Builds the Dockerfile of a folder, and gives the image to all machines. */
export async function buildImage(name: string, folder: string): Promise<void> {
  const { status, stderr } = await run(tool ?? '', ['build', '-t', name, folder]);
  if (status !== 0) throw new Error(`build ${name}: ${stderr}`);
}

/** As root. */
export function shellOn(name: string, command: string): Promise<string> {
  return machine('run', name, '--', 'sh', '-ec', command);
}

/** Drops the packets of pods on this machine that match one of the rules of nftables. Returns a function that ends this. */
export async function dropPackets(name: string, ...rules: string[]): Promise<() => Promise<string>> {
  const chain = 'add table ip fault; add chain ip fault f { type filter hook forward priority -10; }';
  await machine(
    'run',
    name,
    '--',
    'nft',
    [chain, ...rules.map((rule) => `add rule ip fault f ${rule} drop`)].join('; '),
  );
  return () => shellOn(name, 'nft delete table ip fault');
}

/** What Cluster Autoscaler does. */
export async function scaleDown(name: string): Promise<void> {
  await kubectl(['taint', 'node', name, `ToBeDeletedByClusterAutoscaler=${Math.floor(Date.now() / 1_000)}:NoSchedule`]);
  await kubectl(['drain', name, '--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=90s']);
}

export async function apply(...items: readonly object[]): Promise<void> {
  await kubectl(['apply', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

/** A pod in the namespace `shop` that runs a shell script. */
export function shopPod(
  name: string,
  nodeName: string,
  script: string,
  container: object = {},
  spec: object = {},
): object {
  const main = { name: 'main', image: 'localhost/busybox:1', command: ['sh', '-c', script], ...container };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'shop' },
    spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [main], ...spec },
  };
}

/** A Deployment in the namespace `shop` whose pods sleep on one machine. A rollout first removes the old pods. */
export function shopDeployment(name: string, machineName: string, replicas: number): object {
  const { spec } = shopPod(name, machineName, 'exec sleep 3600') as { readonly spec: object };
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'shop' },
    spec: {
      replicas,
      strategy: { type: 'Recreate' },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  };
}

/** A claim in the namespace `shop`, with a disk of 16 MiB that is mounted where a CSI driver would mount it. */
export async function shopVolume(claim: string, nodeName: string): Promise<object[]> {
  const path = `/var/lib/kubelet/plugins/kubernetes.io/csi/test/${claim}/globalmount`;
  const disk = `/var/lib/${claim}.img`;
  await shellOn(
    nodeName,
    `truncate -s 16M ${disk}; mkfs.ext4 -qF -m 0 ${disk}; mkdir -p ${path}; mount -o loop ${disk} ${path}`,
  );
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [nodeName] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  return [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'starling-test' },
      spec: { ...common, capacity: { storage: '16Mi' }, local: { path }, nodeAffinity },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: claim, namespace: 'shop' },
      spec: { ...common, volumeName: 'starling-test', resources: { requests: { storage: '16Mi' } } },
    },
  ];
}
