/**
 * Reads and follows what a Helm release tells its programs. The release has a ConfigMap with the seeds, the issuer and the
 * names of the objects that hold the roots, because a pod cannot mount these objects from another namespace.
 */
import { parseJson } from '@starling/runtime/basics';
import { parseRoots, type TrustedRoots } from '@starling/runtime/certificates';
import type { Issuer } from '../certificates/request/submission.ts';
import { ApiServerError } from '../kubernetes/api-server-error.ts';
import type { ObjectMetadata, ServiceAccount } from '../kubernetes/service-account.ts';
import type { KubernetesRelease, NetworkOptions } from './api.ts';
import { type Waiting, repeatUntilDone } from './repetition.ts';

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
  readonly configMap: ObjectMetadata;
  readonly settings: ReleaseSettings;
  readonly roots: TrustedRoots;
}

/** A ConfigMap or a Secret. */
interface DataObject {
  readonly metadata: ObjectMetadata;
  readonly data?: Readonly<Record<string, string>>;
}

export interface ReleaseOptions extends Waiting {
  readonly account: ServiceAccount;
  readonly release: KubernetesRelease;
  readonly onError: (error: Error) => void;
}

/** A root can change while the ConfigMap stays. Such a root reaches a program as soon as it reaches the volume of a node. */
const rereadS = 60;
/** The pause between two readings while the ConfigMap cannot be watched. The chart of 0.10.0 allows no watch. */
const unwatchedPauseMs = 10_000;
/** Keeps a server that ends each watch at once from causing a busy loop. */
const minPauseMs = 1_000;
const startPatienceMs = 10_000;
/** An upgrade names a new root before cert-manager has made that root, which is no fault. */
const runningPatienceMs = 60_000;

export class FollowedRelease {
  readonly #options: ReleaseOptions;
  #state: ReleaseState;
  #reading: Promise<void> | null = null;
  #onRead: () => void = () => undefined;

  /** Waits until the release can be read, and then follows the release. Only the signal ends the wait and the following. */
  static async open(options: ReleaseOptions): Promise<FollowedRelease> {
    const state = await repeatUntilDone(() => readRelease(options), {
      ...options,
      patienceMs: startPatienceMs,
      onFailure: (error) => options.onError(readError('This pod has not joined, and keeps trying.', error, options)),
    });
    const followed = new FollowedRelease(options, state);
    followed.#follow().catch((error: unknown) => options.signal.aborted || options.onError(error as Error));
    return followed;
  }

  private constructor(options: ReleaseOptions, state: ReleaseState) {
    this.#options = options;
    this.#state = state;
  }

  get state(): ReleaseState {
    return this.#state;
  }

  /** Sets the one listener that is called after each reading. */
  onRead(listener: () => void): void {
    this.#onRead = listener;
  }

  /** Reads the release now. Concurrent calls share one reading, so that an older answer never replaces a newer answer. */
  read(): Promise<void> {
    return (this.#reading ??= readRelease(this.#options)
      .then((state) => void (this.#state = state))
      .finally(() => (this.#reading = null)));
  }

  async #follow(): Promise<never> {
    const { account, release, signal, sleep, onError } = this.#options;
    for (;;) {
      await account
        .awaitChange(collectionOf(release, 'configmaps'), this.#state.configMap, rereadS, signal)
        .catch(() => sleep(unwatchedPauseMs, signal));
      await repeatUntilDone(() => this.read(), {
        ...this.#options,
        patienceMs: runningPatienceMs,
        onFailure: (error) => onError(readError('The present roots stay in use.', error, this.#options)),
      });
      this.#onRead();
      await sleep(minPauseMs, signal);
    }
  }
}

function collectionOf({ namespace }: KubernetesRelease, resource: 'configmaps' | 'secrets'): string {
  return `/api/v1/namespaces/${namespace}/${resource}`;
}

async function readRelease({ account, release, signal }: ReleaseOptions): Promise<ReleaseState> {
  const read = (resource: 'configmaps' | 'secrets', name: string): Promise<DataObject> =>
    account.get(`${collectionOf(release, resource)}/${name}`, signal);
  const { metadata, data } = await read('configmaps', `${release.release}-programs`);
  const settings = parseJson(data?.['starling.json'] ?? '') as ReleaseSettings | undefined;
  if (settings === undefined) throw new Error(`The ConfigMap ${metadata.name} is not from the chart of Starling.`);
  const pems = new Map<string, string>();
  for (const anchor of settings.anchors) {
    const secret = await read('secrets', anchor);
    pems.set(`Secret ${anchor}`, Buffer.from(secret.data?.['ca.crt'] ?? '', 'base64').toString());
  }
  for (const map of settings.trustMaps)
    for (const [key, pem] of Object.entries((await read('configmaps', map)).data ?? {}))
      if (/\.(?:crt|pem)$/.test(key)) pems.set(`${key} of ConfigMap ${map}`, pem);
  const roots = parseRoots(pems, `The release ${release.namespace}/${release.release}`);
  return { configMap: metadata, settings, roots };
}

function readError(consequence: string, cause: Error, { release, account }: ReleaseOptions): Error {
  const start = `${consequence} Cannot read the settings of the release ${release.release} in the namespace ${release.namespace}`;
  // The role of the programs goes with the release, so the API server rejects both cases alike.
  if (!(cause instanceof ApiServerError) || cause.status !== 403)
    return new Error(`${start}: ${cause.message}`, { cause });
  const { namespace, serviceAccount } = account.identity;
  const advice = `Check both names, and add ${namespace}/${serviceAccount} to the chart's value "programs".`;
  return new Error(`${start}: the release is not installed, or does not admit this pod. ${advice}`, { cause });
}
