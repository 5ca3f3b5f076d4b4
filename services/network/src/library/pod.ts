/**
 * Lets a program in a pod join the network of a Helm release (docs/library/guide.md). The library imports this file
 * only for the option `kubernetes`.
 *
 * The token of the pod's service account tells who the pod is, and pod-release.ts follows the release. The pod waits for
 * the release and for its first certificate as long as it takes, and tells `onError` why.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '@starling/gossip';
import type { StoredFile } from '@starling/runtime';
import type { CertificateSource, SourceOptions } from '../certificates/certificate-source.ts';
import { type SigningJob, type SigningResult, submitRequest } from '../certificates/request/submission.ts';
import { openRequestSource, type RequestSourceOptions } from '../certificates/request-source.ts';
import { type PodIdentity, ServiceAccount, type ServiceAccountMount } from '../kubernetes/service-account.ts';
import type { KubernetesRelease, NetworkOptions } from './api.ts';
import type { ErrorListener } from './error-listener.ts';
import { FollowedRelease, type ReleaseOptions } from './pod-release.ts';
import { repeatUntilDone, type Waiting } from './repetition.ts';

export interface PodOptions {
  readonly release: KubernetesRelease;
  /** Ends every wait, and the following of the release. */
  readonly signal: AbortSignal;
  readonly onError: ErrorListener;
}

export interface PodCertificateOptions extends SourceOptions {
  readonly file: StoredFile;
  readonly random: Random;
}

/** Tests replace what Kubernetes gives to a pod, and the time. */
export interface PodEnvironment extends ServiceAccountMount, Omit<Waiting, 'signal'> {}

const realEnvironment: PodEnvironment = {
  folder: '/var/run/secrets/kubernetes.io/serviceaccount',
  variables: process.env,
  sleep: (ms, signal) => sleep(ms, undefined, { signal }),
  monotonicMs: () => performance.now(),
};

const certificatePatienceMs = 10_000;
/** An upgrade changes the ConfigMap before the admission policy, which rejects the new issuer until it has changed too. */
const pausesAfterRejectionMs = [1_000, 2_000, 4_000, 8_000, 15_000, 30_000];
/** A pod that stops has this long to delete a request that still waits. */
const cleanupMs = 2_000;

/** Resolves when the release has been read. @throws StartError outside a pod, or the reason of the signal */
export async function openPod(options: PodOptions, environment = realEnvironment): Promise<Pod> {
  const account = await ServiceAccount.open(environment);
  const releaseOptions = { ...options, account, sleep: environment.sleep, monotonicMs: environment.monotonicMs };
  try {
    return new Pod(await FollowedRelease.open(releaseOptions), releaseOptions);
  } catch (error) {
    account.close();
    throw error;
  }
}

/** Ends a request that waits for an issuer which the release no longer has. */
class IssuerChangedError extends Error {}

export class Pod {
  readonly #release: FollowedRelease;
  readonly #options: ReleaseOptions;
  /** Aborts the calls for a certificate request, which outlast the pod's signal by `cleanupMs`. */
  readonly #cleanup = new AbortController();
  #submission: Promise<unknown> = Promise.resolve();

  constructor(release: FollowedRelease, options: ReleaseOptions) {
    this.#release = release;
    this.#options = options;
    options.signal.addEventListener('abort', () => setTimeout(() => this.#cleanup.abort(), cleanupMs).unref());
  }

  get identity(): PodIdentity {
    return this.#options.account.identity;
  }

  /** The defaults that the release gives to the options of `startNetwork`. */
  get options(): NetworkOptions {
    return { ...this.#release.state.settings.options, ephemeral: true };
  }

  /** Resolves when the pod has a certificate. Rejects only when the signal is aborted. */
  async openCertificates(options: PodCertificateOptions): Promise<CertificateSource> {
    const open = (): Promise<CertificateSource> =>
      openRequestSource({
        ...options,
        request: () => this.#request(),
        readRoots: async () => this.#release.state.roots,
        submit: (job) => (this.#submission = this.#submit(job, options.random)),
      });
    const source = await repeatUntilDone(open, {
      ...this.#options,
      patienceMs: certificatePatienceMs,
      onFailure: (cause) =>
        this.#options.onError(new Error(`This pod has not joined, and keeps trying: ${cause.message}`, { cause })),
    });
    return { ...source, onOutdated: (listener) => this.#release.onRead(listener) };
  }

  /** Call this method after the signal was aborted. Resolves when a waiting request is deleted, or after `cleanupMs`. */
  async close(): Promise<void> {
    await this.#submission.catch(() => undefined);
    this.#options.account.close();
  }

  #request(): ReturnType<RequestSourceOptions['request']> {
    const { issuer, durationS, commonName } = this.#release.state.settings;
    return {
      ...this.identity,
      issuerNamespace: this.#options.release.namespace,
      issuer,
      durationMs: durationS * 1_000,
      commonName: commonName || null,
    };
  }

  /** Submits the request, and submits it again while an upgrade of the release may be the cause of its rejection. */
  async #submit(job: SigningJob, random: Random): Promise<SigningResult> {
    const { signal, sleep: pause } = this.#options;
    for (const pauseMs of pausesAfterRejectionMs) {
      const result = await this.#submitToPresentIssuer(job, random);
      if (result.ok || result.reason.code !== 'forbidden') return result;
      await pause(pauseMs, signal);
    }
    return this.#submitToPresentIssuer(job, random);
  }

  async #submitToPresentIssuer(job: SigningJob, random: Random): Promise<SigningResult> {
    const { account, signal, sleep: pause, onError } = this.#options;
    // The known settings serve if this reading fails. The following of the release reports a lasting failure.
    await this.#release.read().catch(() => undefined);
    const { configMap, settings } = this.#release.state;
    const { issuer, durationS } = settings;
    try {
      return await submitRequest(
        { ...job, issuer, durationS, owningConfigMap: configMap },
        {
          requests: account.certificateRequests(job.namespace, this.#cleanup.signal),
          sleep: async (ms) => {
            await pause(ms, signal);
            if (!isDeepStrictEqual(issuer, this.#release.state.settings.issuer)) throw new IssuerChangedError();
          },
          random,
          onWaiting: (reason) => {
            if (reason !== null && !signal.aborted) onError(new Error(`The certificate request waits: ${reason}`));
          },
        },
      );
    } catch (error) {
      if (error instanceof IssuerChangedError) return this.#submitToPresentIssuer(job, random);
      throw error;
    }
  }
}
