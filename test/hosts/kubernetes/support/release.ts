/** One installation of the chart in a namespace of its own, and what its nodes say of each other. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { sumOfMetric } from '../../../support/exposition.ts';
import type { HelmVersion } from '../../../support/helm.mjs';
import { chart, helm, httpGet, isReady, kubectl, nodePods, run } from './kubectl.ts';
import { waitUntil } from './wait-until.ts';

export const release = 'starling';

/** Small requests; STARLING_TEST_VALUES names a file with more, such as where another cluster gets the images. */
const valueFiles = [
  join(import.meta.dirname, '..', 'values.yaml'),
  ...(process.env['STARLING_TEST_VALUES'] ?? '').split(',').filter((file) => file !== ''),
];

/** The registry under which build-images.sh has given the images to the cluster. */
export const registry = process.env['STARLING_TEST_REGISTRY'] ?? 'localhost';

/** The tag of the images stays the same between runs, so a machine must not reuse an image that it has pulled before. */
export const registryValues = `image.registry=${registry}${registry === 'localhost' ? '' : ',image.pullPolicy=Always'}`;

export const standardValues = [
  ...valueFiles.flatMap((file) => ['--values', file]),
  ...(registry === 'localhost' ? [] : ['--set', registryValues]),
];

/** `set` are assignments as `helm --set` takes them. */
export function assignments(set: readonly string[]): string[] {
  return set.flatMap((assignment) => ['--set', assignment]);
}

/** An empty namespace with what pods must keep to there; one of an earlier, interrupted run is removed before. */
export async function createNamespace(namespace: string): Promise<void> {
  await removeNamespace(namespace, true);
  await kubectl(['create', 'namespace', namespace]);
  await kubectl(['label', 'namespace', namespace, 'pod-security.kubernetes.io/enforce=restricted']);
}

/** With whatever is installed there; also what the release has outside of it. */
export async function removeNamespace(namespace: string, waits = false): Promise<void> {
  await helm(['uninstall', release, '--namespace', namespace, '--ignore-not-found']).catch(() => undefined);
  await kubectl(['delete', 'namespace', namespace, '--ignore-not-found', `--wait=${waits}`, '--timeout=120s']);
}

export function install(
  namespace: string,
  set: readonly string[],
  from = chart,
  version?: HelmVersion,
): Promise<string> {
  return helm(['install', release, from, '--namespace', namespace, ...standardValues, ...assignments(set)], version);
}

/** By default as the chart's README says it. */
export function upgrade(
  namespace: string,
  set: readonly string[],
  option = '--reset-then-reuse-values',
): Promise<string> {
  return helm(['upgrade', release, chart, '--namespace', namespace, option, ...assignments(set)]);
}

/** Runs `helm test`. @throws with the log of the test's pod, which has the output of `starling doctor` */
export function helmTest(namespace: string): Promise<string> {
  return helm(['test', release, '--namespace', namespace, '--logs', '--timeout', '3m']).catch(
    async (error: unknown) => {
      const { stdout } = await run('kubectl', ['--namespace', namespace, 'logs', `${release}-test`]);
      throw new Error(`helm test: ${stdout}`, { cause: error });
    },
  );
}

export async function waitForRollout(namespace: string, what = `statefulset/${release}`): Promise<void> {
  await kubectl(['--namespace', namespace, 'rollout', 'status', what, '--timeout=180s']);
}

export function podNames(count: number): string[] {
  return Array.from({ length: count }, (_, number) => `${release}-${number}`);
}

export interface ObservedNode {
  readonly id: string;
  readonly name: string;
  readonly state: string;
}

/** Every node that the node in this pod knows of. */
export async function nodesSeenBy(namespace: string, pod: string): Promise<readonly ObservedNode[]> {
  const text = await httpGet(namespace, pod, '/metrics/network');
  return [...text.matchAll(/^starling_node_state\{node="([^"]*)",id="(\w+)",state="(\w+)"\} 1$/gm)].map(
    ([, name = '', id = '', state = '']) => ({ id, name, state }),
  );
}

/** The value of one series of a pod, the sum over all its labels; 0 when there is none. */
export async function metricOf(namespace: string, pod: string, name: string, labels = ''): Promise<number> {
  return sumOfMetric(await httpGet(namespace, pod, '/metrics'), name, labels);
}

/** Null when every node of `pods` is ready and holds exactly `pods` alive, and no other node suspect or failed. */
async function missingFromNetwork(namespace: string, pods: readonly string[]): Promise<string | null> {
  const ready = (await nodePods(namespace)).filter(isReady).map(({ metadata }) => metadata.name);
  if (ready.join() !== pods.join()) return `ready are ${ready.join(', ') || 'none'}`;
  for (const pod of pods) {
    const seen = await nodesSeenBy(namespace, pod);
    const alive = seen.filter(({ state }) => state === 'alive').map(({ name }) => name);
    if (alive.sort().join() !== [...pods].sort().join())
      return `${pod} sees ${seen.map(({ name, state }) => `${name} ${state}`).join(', ')}`;
    const doubtful = seen.find(({ state }) => state === 'suspect' || state === 'failed');
    if (doubtful !== undefined) return `${pod} holds ${doubtful.name} to be ${doubtful.state}`;
  }
  return null;
}

/** Waits until `count` nodes are ready and every one of them sees every one alive; gives how long it took, milliseconds. */
export function waitForNetwork(namespace: string, count: number, deadlineMs = 90_000): Promise<number> {
  return waitUntil(
    `${count} nodes that all see each other in ${namespace}`,
    () =>
      missingFromNetwork(
        namespace,
        podNames(count).sort((a, b) => a.localeCompare(b)),
      ),
    deadlineMs,
  );
}

/** Asserts that no running node has declared another one failed since its start. A failure shows the log before it. */
export async function expectNoFailure(namespace: string): Promise<void> {
  for (const { metadata } of await nodePods(namespace)) {
    const failures = await metricOf(namespace, metadata.name, 'starling_member_changes_total', 'state="failed"');
    const log = failures === 0 ? '' : await kubectl(['--namespace', namespace, 'logs', metadata.name]);
    const linesUpToFailure = /(?:^.*\n){0,8}^.*"state":"failed".*/m.exec(log)?.[0] ?? '';
    expect(failures, `${metadata.name}: ${linesUpToFailure}`).toBe(0);
  }
}
