/** A small client of the cluster that KUBECONFIG names: kubectl and helm as people use them. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { chosenHelm, type HelmVersion, pathWithHelm } from '../../../support/helm.mjs';
import { readApi } from './api-reader.ts';

export const root = join(import.meta.dirname, '..', '..', '..', '..');
export const chart = join(root, 'charts', 'starling');

/** A command that takes longer is stuck, milliseconds. */
const commandTimeoutMs = 240_000;
const maxOutputBytes = 32 * 1024 * 1024;

export interface ProcessResult {
  /** Null when it was killed or could not be started. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const pathsByHelm = { 3: pathWithHelm(3), 4: pathWithHelm(4) };

/** Never rejects. The program, or a script that it runs, finds the given version of Helm as `helm`. */
export function run(
  program: string,
  args: readonly string[],
  input = '',
  helmVersion: HelmVersion = chosenHelm,
): Promise<ProcessResult> {
  const env = { ...process.env, PATH: pathsByHelm[helmVersion] };
  return new Promise((resolve) => {
    const child = execFile(
      program,
      args,
      { cwd: root, env, timeout: commandTimeoutMs, maxBuffer: maxOutputBytes },
      (error, stdout, stderr) => {
        const status = error === null ? 0 : typeof error.code === 'number' ? error.code : null;
        resolve({ status, stdout, stderr: status === null ? `${stderr}${String(error)}` : stderr });
      },
    );
    // A program that ends early closes its input; its status tells why.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/** @throws with the program's complaint when it fails. */
async function output(
  program: string,
  args: readonly string[],
  input?: string,
  helmVersion?: HelmVersion,
): Promise<string> {
  const { status, stdout, stderr } = await run(program, args, input, helmVersion);
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr.trim() || stdout.trim()}`);
  return stdout;
}

export function kubectl(args: readonly string[], input?: string): Promise<string> {
  return output('kubectl', args, input);
}

export function helm(args: readonly string[], version?: HelmVersion): Promise<string> {
  return output('helm', args, '', version);
}

export interface KubernetesResource {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { readonly kind: string; readonly uid: string }[];
  };
}

const apiPaths = { pods: '/api/v1', secrets: '/api/v1', certificaterequests: '/apis/cert-manager.io/v1' };

/** Everything of one kind in a namespace, of the shape that the caller knows. */
export async function list<T extends KubernetesResource>(
  kind: keyof typeof apiPaths,
  namespace: string,
  selectors: { labelSelector?: string; fieldSelector?: string } = {},
): Promise<readonly T[]> {
  const answer = await readApi(`${apiPaths[kind]}/namespaces/${namespace}/${kind}?${new URLSearchParams(selectors)}`);
  return (JSON.parse(answer) as { items: T[] }).items;
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}

export interface Pod extends KubernetesResource {
  readonly status: {
    readonly phase: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly {
      readonly ready: boolean;
      readonly restartCount: number;
      readonly state: { readonly terminated?: { readonly exitCode: number; readonly message?: string } };
      readonly lastState: { readonly terminated?: { readonly exitCode: number; readonly message?: string } };
    }[];
  };
}

export interface CertificateRequest extends KubernetesResource {
  readonly spec: { readonly issuerRef: { readonly name: string }; readonly request: string };
  readonly status?: { readonly conditions?: readonly Condition[]; readonly certificate?: string };
}

export interface Secret extends KubernetesResource {
  readonly type: string;
  readonly data?: Readonly<Record<string, string>>;
}

const nodeSelector = 'app.kubernetes.io/component=node';

/** The pods of nodes that are not on their way out, by name. */
export async function nodePods(namespace: string): Promise<readonly Pod[]> {
  const pods = await list<Pod>('pods', namespace, { labelSelector: nodeSelector });
  return pods
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
}

/** Returns the pod of a component of the chart that runs on this machine. */
export async function podOnMachine(namespace: string, name: string, component: string): Promise<Pod> {
  const [pod] = await list<Pod>('pods', namespace, {
    labelSelector: `app.kubernetes.io/component=${component}`,
    fieldSelector: `spec.nodeName=${name}`,
  });
  if (pod === undefined) throw new Error(`no pod on ${name}`);
  return pod;
}

export function isReady(pod: Pod): boolean {
  return pod.status.containerStatuses?.every(({ ready }) => ready) ?? false;
}

/** The last words of the first container of a pod, of this run or of the one before. */
export function terminationMessage(pod: Pod | undefined): string {
  const container = pod?.status.containerStatuses?.[0];
  return container?.state.terminated?.message ?? container?.lastState.terminated?.message ?? '';
}

/** What a pod answers over plain HTTP, asked through the API server. */
export function httpGet(namespace: string, pod: string, path: string): Promise<string> {
  return readApi(`/api/v1/namespaces/${namespace}/pods/${pod}:9742/proxy${path}`);
}
