/**
 * Lets a program in a pod join the network of a Helm release (docs/network/kubernetes.md). The library imports this file,
 * and with it the Kubernetes client, only for the option `kubernetes`.
 *
 * The token of the pod's service account tells who the pod is. The release has a ConfigMap with the seeds, the issuer and
 * the names of the objects that hold the roots, because a pod cannot mount these objects from another namespace.
 */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1ConfigMap, V1Secret } from '@kubernetes/client-node';
import type { Random } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import { parseJson } from '@starling/runtime/basics';
import { parseRoots, type TrustedRoots } from '@starling/runtime/certificates';
import type { CertificateSource, SourceOptions } from '../certificates/certificate-source.ts';
import { type Issuer, submitRequest } from '../certificates/request/submission.ts';
import { openRequestSource } from '../certificates/request-source.ts';
import { StartError } from '../errors.ts';
import { certificateRequests } from '../kubernetes/certificate-requests.ts';
import { type KubernetesClient, openClient, throwApiServerError } from '../kubernetes/client.ts';
import type { KubernetesRelease, NetworkOptions } from './api.ts';
import type { ErrorListener } from './error-listener.ts';

/** The content of the ConfigMap in charts/starling/templates/certificates/programs.yaml. */
interface ReleaseSettings {
  readonly options: Pick<NetworkOptions, 'cluster' | 'listen' | 'seeds' | 'operatorKeys'>;
  readonly issuer: Issuer;
  readonly durationS: number;
  readonly commonName: string;
  /** The Secrets whose `ca.crt` is a root. */
  readonly anchors: readonly string[];
  /** The ConfigMaps with further roots. */
  readonly trustMaps: readonly string[];
}

interface ReleaseState {
  readonly settings: ReleaseSettings;
  readonly roots: TrustedRoots;
}

interface PodIdentity {
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly serviceAccount: string;
}

interface TokenClaims {
  readonly 'kubernetes.io'?: {
    readonly namespace: string;
    readonly pod?: { readonly name: string; readonly uid: string };
    readonly serviceaccount: { readonly name: string };
  };
}

export interface PodCertificateOptions extends SourceOptions {
  readonly file: StoredFile;
  readonly random: Random;
  /** Ends a request that still waits. */
  readonly signal: AbortSignal;
  readonly onError: ErrorListener;
}

export interface Pod {
  /** The defaults that the release gives to the options of `startNetwork`. */
  readonly options: NetworkOptions;
  readonly openCertificates: (options: PodCertificateOptions) => Promise<CertificateSource>;
}

/** Tests replace what Kubernetes gives to a pod. */
export interface PodEnvironment {
  readonly tokenFile: string;
  readonly openClient: () => KubernetesClient;
  readonly monotonicMs: () => number;
}

const realEnvironment: PodEnvironment = {
  tokenFile: '/var/run/secrets/kubernetes.io/serviceaccount/token',
  openClient,
  monotonicMs: () => performance.now(),
};

/** A new root reaches a program as soon as it reaches the volume of a node. */
const rereadMs = 60_000;

/** @throws StartError */
export async function openPod(release: KubernetesRelease, environment = realEnvironment): Promise<Pod> {
  const identity = await readPodIdentity(environment.tokenFile);
  const client = environment.openClient();
  let state = await readRelease(client, release).catch((error: unknown) => {
    throw new StartError(describeReadError(error, release, identity));
  });
  let readAtMs = environment.monotonicMs();
  return {
    options: { ...state.settings.options, ephemeral: true },
    openCertificates: ({ signal, onError, ...options }) => {
      let lastError = '';
      const readRoots = async (): Promise<TrustedRoots> => {
        if (environment.monotonicMs() - readAtMs < rereadMs) return state.roots;
        readAtMs = environment.monotonicMs();
        try {
          state = await readRelease(client, release);
          lastError = '';
        } catch (error) {
          const text = describeReadError(error, release, identity);
          if (text !== lastError) onError(new Error(`The present roots stay in use. ${text}`));
          lastError = text;
        }
        return state.roots;
      };
      const { issuer, durationS, commonName } = state.settings;
      return openRequestSource({
        ...options,
        request: {
          ...identity,
          issuerNamespace: release.namespace,
          issuer,
          durationMs: durationS * 1_000,
          commonName: commonName || null,
        },
        readRoots,
        // An upgrade of the release may change the issuer and the duration, and restarts no program.
        submit: (job) =>
          submitRequest(
            { ...job, issuer: state.settings.issuer, durationS: state.settings.durationS },
            {
              requests: certificateRequests(client, job.namespace),
              sleep: (ms) => sleep(ms, undefined, { signal }),
              random: options.random,
              onWaiting: (reason) => reason !== null && onError(new Error(`The certificate request waits: ${reason}`)),
            },
          ),
      });
    },
  };
}

async function readPodIdentity(tokenFile: string): Promise<PodIdentity> {
  const token = await readFile(tokenFile, 'utf8').catch(() => '');
  const claims = parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as TokenClaims | undefined;
  const own = claims?.['kubernetes.io'];
  if (own?.pod === undefined)
    throw new StartError(
      `The option kubernetes needs the token of a pod in ${tokenFile}. Run the program in a pod, without automountServiceAccountToken: false.`,
    );
  return { namespace: own.namespace, pod: own.pod.name, podUid: own.pod.uid, serviceAccount: own.serviceaccount.name };
}

async function readRelease({ objects }: KubernetesClient, release: KubernetesRelease): Promise<ReleaseState> {
  const readData = async (kind: 'ConfigMap' | 'Secret', name: string): Promise<Record<string, string>> => {
    const reference = { apiVersion: 'v1', kind, metadata: { namespace: release.namespace, name } };
    return (await objects.read<V1ConfigMap | V1Secret>(reference).catch(throwApiServerError)).data ?? {};
  };
  const name = `${release.release}-programs`;
  const settings = parseJson((await readData('ConfigMap', name))['starling.json'] ?? '') as ReleaseSettings | undefined;
  if (settings === undefined) throw new StartError(`The ConfigMap ${name} is not from the chart of Starling.`);
  const pems = new Map<string, string>();
  for (const anchor of settings.anchors)
    pems.set(`Secret ${anchor}`, Buffer.from((await readData('Secret', anchor))['ca.crt'] ?? '', 'base64').toString());
  for (const map of settings.trustMaps)
    for (const [key, pem] of Object.entries(await readData('ConfigMap', map)))
      if (/\.(?:crt|pem)$/.test(key)) pems.set(`${key} of ConfigMap ${map}`, pem);
  return { settings, roots: parseRoots(pems, `The release ${release.namespace}/${release.release}`) };
}

function describeReadError(error: unknown, { namespace, release }: KubernetesRelease, pod: PodIdentity): string {
  const start = `Cannot read the settings of the release ${release} in the namespace ${namespace}`;
  const { message, status } = error as Error & { readonly status?: number };
  if (status !== 403) return `${start}: ${message}`;
  return `${start}. Check both names, and add ${pod.namespace}/${pod.serviceAccount} to the chart's value "programs".`;
}
