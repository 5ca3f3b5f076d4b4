/**
 * Adds a Kubernetes cluster to the network of an operator's folder. The folder gets the cluster's roots, which each later
 * invitation carries. The cluster gets a file of chart values with its name, the seeds, the operator keys, the policy, and
 * the roots of the hosts and of all other clusters. The user hands that file to Helm, Argo CD or Flux.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { helmUpgrade, shellLine } from '@starling/contract';
import { hasContent, type Policy } from '@starling/monitor/policy';
import { parseCertificates } from '@starling/runtime/certificates';
import { makeFolder, writeFileAtomically } from '../../files.ts';
import { commandName } from '../../installation.ts';
import { signPolicy, sizeErrorOf } from '../policy/applying.ts';
import { validPolicyOf } from '../policy/policy-file.ts';
import { CommandError, UsageError } from '../../usage.ts';
import { readIfPresent, readPemIfPresent, rootFilesIn } from '../../hosts/host-folder.ts';
import { type KubernetesRelease, readKubernetesRelease } from './kubernetes-release.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';

export interface KubernetesCluster extends KubernetesRelease {
  readonly name: string;
  /** Null if the chart has no policy. */
  readonly chartPolicy: Policy | null;
}

/** The second line of a file of values has the command that applies the file, and the last line has the roots. */
const commandLine = /^# (helm upgrade .*)$/m;
const rootsLine = /^certificates: .*$/m;
const firstPolicyVariable = 'STARLING_FIRST_POLICY';

/** Reads the cluster of kubectl's current context, and rejects it before the folder changes. @throws CommandError */
export async function readKubernetesCluster(name: string): Promise<KubernetesCluster> {
  if (!/^[A-Za-z0-9](?:[\w.-]{0,38}[A-Za-z0-9])?$/.test(name))
    throw new UsageError('--kubernetes takes a name of 1 to 40 letters, digits, dots, hyphens and underscores.');
  const release = await readKubernetesRelease();
  if (rootsIn(release.roots + release.bundle).length === 0)
    throw new CommandError(
      'The release has no root certificate yet. Wait until its pods run, and repeat this command.',
    );
  const policy = await validPolicyOf(release.policy || '{}', 'The chart value "policy"');
  return { ...release, name, chartPolicy: hasContent(policy) ? policy : null };
}

/** Saves the roots and the values of a cluster, and returns what becomes of the cluster's policy. @throws CommandError */
export function addKubernetesCluster(folder: OperatorFolder, cluster: KubernetesCluster): string[] {
  const { name, chartPolicy } = cluster;
  const { seeds, operatorKeys } = folder.network();
  const file = valuesFileOf(folder, name);
  const command = `${helmUpgrade(cluster.helmRelease ?? '', '--values', file)} ${shellLine(['--kube-context', cluster.context])}`;
  const earlierCommand = commandLine.exec(readIfPresent(file))?.[1];
  if ((earlierCommand ?? command) !== command)
    throw new CommandError(`${file} belongs to another release or context. Choose another name, or delete that file.`);
  // Only a network without other members cannot have a signed policy yet, which would supersede the chart's policy.
  const isFirstMember = folder.invitations().length === 0 && clusterNames(folder).every((other) => other === name);
  const mayMovePolicy = isFirstMember || readIfPresent(file).includes(firstPolicyVariable);
  const movesPolicy = chartPolicy !== null && mayMovePolicy && sizeErrorOf(chartPolicy) === null;
  const node = {
    extraSeeds: [...new Set([...cluster.extraSeeds, ...seeds])],
    operatorKeys: [...new Set([...cluster.operatorKeys, ...operatorKeys])],
    // Version 1 yields to every policy that the operator applies later.
    ...(movesPolicy && { env: { [firstPolicyVariable]: signPolicy(chartPolicy, null, folder, 1) } }),
  };
  saveRoots(folder, cluster, earlierCommand === undefined);
  const lines = [
    `# "starling init --kubernetes ${name}" rewrites this file. To apply it:`,
    `# ${command}`,
    `clusterName: ${JSON.stringify(name)}`,
    ...(movesPolicy ? ['policy: null'] : []),
    `node: ${JSON.stringify(node)}`,
    'certificates: {}',
  ];
  makeFolder(folder.file('clusters'), 0o700);
  writeFileAtomically(file, `${lines.join('\n')}\n`, 0o600);
  if (chartPolicy === null) return [];
  return [
    movesPolicy
      ? `Policy: the upgrade below moves it from the chart to all nodes. From then on, use "${commandName()} apply".`
      : `Policy: ${name} keeps the policy of its chart, which no other machine gets. Add its items with "${commandName()} apply", and then upgrade with --set policy=null.`,
  ];
}

/** Gives the values of each cluster all other roots. Returns the Helm commands that apply the values that have changed. */
export function updateClusterRoots(folder: OperatorFolder): string[] {
  return clusterNames(folder).flatMap((name) => {
    const file = valuesFileOf(folder, name);
    // The bundle omits the cluster's own roots, so that the chart can still retire them.
    const bundle = trustedRoots(folder, `cluster-${name}.crt`).join('');
    const text = readIfPresent(file).replace(rootsLine, `certificates: ${JSON.stringify({ trust: { bundle } })}`);
    return writeFileAtomically(file, text, 0o600) ? (commandLine.exec(text)?.[1] ?? []) : [];
  });
}

/** A later bundle has only roots that this folder has put there, and must not bring back a root that the owner has deleted. */
function saveRoots(folder: OperatorFolder, { name, roots, bundle }: KubernetesCluster, keepsBundle: boolean): void {
  const known = trustedRoots(folder);
  const filesWithRoots = {
    [`cluster-${name}.crt`]: rootsIn(roots),
    [`bundle-${name}.crt`]: keepsBundle ? rootsIn(bundle).filter((root) => !known.includes(root)) : [],
  };
  for (const [file, pems] of Object.entries(filesWithRoots))
    if (pems.length > 0) writeFileAtomically(folder.file('trust', file), pems.join(''), 0o644);
}

function trustedRoots(folder: OperatorFolder, exceptFile?: string): string[] {
  const files = rootFilesIn(folder.file('trust'), exceptFile);
  return [...new Set(files.flatMap((file) => rootsIn(readPemIfPresent(folder.file('trust', file)))))];
}

function rootsIn(pem: string): string[] {
  return (parseCertificates(pem) ?? []).map((certificate) => certificate.toString());
}

function clusterNames(folder: OperatorFolder): string[] {
  const files = existsSync(folder.file('clusters')) ? readdirSync(folder.file('clusters')) : [];
  return files.flatMap((file) => (file.endsWith('.yaml') ? basename(file, '.yaml') : [])).sort();
}

function valuesFileOf(folder: OperatorFolder, name: string): string {
  return folder.file('clusters', `${name}.yaml`);
}
