/**
 * Submits one CertificateRequest of cert-manager and waits until it is issued or refused, however long that takes: somebody
 * may have to approve it. The Kubernetes API is injected. A request that ended is never retried under the same name.
 */
import type { Random, Result } from '@starling/gossip';
import { ApiServerError } from '../../kubernetes/api-server-error.ts';

export interface SigningJob {
  readonly pod: string;
  readonly podUid: string;
  readonly namespace: string;
  /** The admission policy requires the pod's name (`NAMESPACE.POD` of a program), a hyphen, and letters or digits. */
  readonly name: string;
  /** The release's ConfigMap owns the request of a program, since a pod cannot own an object of another namespace. */
  readonly owningConfigMap?: { readonly name: string; readonly uid: string };
  readonly issuer: Issuer;
  readonly durationS: number;
  readonly signingRequestPem: string;
}

export interface Issuer {
  readonly group: string;
  readonly kind: string;
  readonly name: string;
}

export interface SigningFailure {
  readonly code:
    /** The API group cert-manager.io does not exist. */
    | 'no-cert-manager'
    /** A role or the admission policy does not allow the request. */
    | 'forbidden'
    /** An approver denied it. */
    | 'denied'
    /** cert-manager or the issuer could not sign. */
    | 'failed'
    /** The certificate is not the requested certificate. */
    | 'wrong-answer';
  readonly detail: string;
}

/** The chain in PEM, leaf first. */
export type SigningResult = Result<string, SigningFailure>;

export interface RequestCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

/** The part of a CertificateRequest that matters here. */
export interface RequestState {
  readonly conditions: readonly RequestCondition[];
  /** PEM, leaf first; null before it is issued. */
  readonly certificatePem: string | null;
}

/** The CertificateRequests of one namespace. Every method rejects with an ApiServerError. */
export interface CertificateRequests {
  create(manifest: object): Promise<void>;
  get(name: string): Promise<RequestState>;
  /** Names of the requests with this label. */
  list(label: string): Promise<readonly string[]>;
  delete(name: string): Promise<void>;
}

export interface SubmissionOptions {
  readonly requests: CertificateRequests;
  /** Rejects when the process stops, which ends the submission. */
  readonly sleep: (ms: number) => Promise<void>;
  readonly random: Random;
  /** Called with the reason when a request waits for long, when the reason changes, and with null at the end. */
  readonly onWaiting: (reason: string | null, waitsFor?: Obstacle) => void;
}

type Obstacle = 'cert-manager' | 'the API server';

/** cert-manager compares these usages, in this order, with the usages inside the signing request. */
const usages = ['digital signature', 'server auth', 'client auth'] as const;
const podLabel = 'starling-pod-uid';
/** Requests are spread over this time, because all machines of a cluster may start at once. */
const maxDelayMs = 2_000;
const firstPauseMs = 200;
/** 500 nodes that wait for an approval then send about 30 requests per second together. */
const maxPauseMs = 15_000;
/** Only a longer wait is reported. */
const reportPendingAfterMs = 10_000;

const installCertManager =
  'this cluster has no cert-manager (no API group cert-manager.io). Install it once for the whole cluster: ' +
  'helm install cert-manager oci://quay.io/jetstack/charts/cert-manager --namespace cert-manager --create-namespace --set crds.enabled=true,global.leaderElection.namespace=cert-manager --wait';

export function manifestOf(job: SigningJob): object {
  const { owningConfigMap: map } = job;
  const owner = map
    ? { kind: 'ConfigMap', name: map.name, uid: map.uid }
    : { kind: 'Pod', name: job.pod, uid: job.podUid };
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'CertificateRequest',
    metadata: {
      name: job.name,
      namespace: job.namespace,
      labels: { 'app.kubernetes.io/managed-by': map ? 'starling-program' : 'starling-node', [podLabel]: job.podUid },
      // cert-manager never removes requests that others made; this request is deleted with its owner.
      ownerReferences: [{ apiVersion: 'v1', ...owner }],
    },
    spec: {
      request: Buffer.from(job.signingRequestPem).toString('base64'),
      issuerRef: job.issuer,
      duration: `${job.durationS}s`,
      usages,
      isCA: false,
    },
  };
}

/** Removes earlier requests of this pod, submits one and waits until it ends. Rejects only when `sleep` does. */
export async function submitRequest(job: SigningJob, options: SubmissionOptions): Promise<SigningResult> {
  const { requests, sleep, random, onWaiting } = options;
  const poll = pollWith(options);
  await sleep(maxDelayMs * random());
  try {
    // Listing fails with 404 only if the whole API group is missing.
    const earlier = await poll(() =>
      requests.list(`${podLabel}=${job.podUid}`).catch(on(404, 'no-api-group' as const)),
    );
    if (earlier === 'no-api-group') return failure('no-cert-manager', installCertManager);
    // They were kept until now, so that somebody can look into a refusal.
    for (const name of earlier) await poll(() => requests.delete(name).catch(on(404, undefined)));
    // The name is random: if it exists, an earlier attempt created it and its answer was lost.
    await poll(() => requests.create(manifestOf(job)).catch(on(409, undefined)));
    return await poll(async () => toResult(job, await requests.get(job.name)));
  } catch (error) {
    if (!(error instanceof ApiServerError)) throw error;
    return failure(error.status === 401 || error.status === 403 ? 'forbidden' : 'failed', error.message);
  } finally {
    onWaiting(null);
    // A program's request would outlast its pod, also if the pod stops now. A failed removal must not cost the certificate.
    if (job.owningConfigMap) await requests.delete(job.name).catch(() => undefined);
  }
}

function failure(code: SigningFailure['code'], detail: string): SigningResult {
  return { ok: false, reason: { code, detail } };
}

/** Turns the answer with this HTTP status into a value. */
function on<T>(status: number, value: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof ApiServerError && error.status === status) return value;
    throw error;
  };
}

/** Why there is no result yet. */
class Pending {
  readonly reason: string;
  readonly retryAfterMs: number;
  readonly waitsFor: Obstacle;

  constructor(reason: string, retryAfterMs: number = 0, waitsFor: Obstacle = 'cert-manager') {
    this.waitsFor = waitsFor;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Returns null while the request is neither issued nor refused. */
export function verdictOf(state: RequestState): SigningResult | null {
  const denied = findCondition(state, 'Denied', 'True');
  if (denied !== undefined) return failure('denied', describe(denied));
  const notReady = findCondition(state, 'Ready', 'False');
  const isOver = notReady?.reason === 'Failed' || notReady?.reason === 'Denied';
  const failed = findCondition(state, 'InvalidRequest', 'True') ?? (isOver ? notReady : undefined);
  if (failed !== undefined) return failure('failed', describe(failed));
  const isReady = findCondition(state, 'Ready', 'True') !== undefined;
  return isReady && state.certificatePem !== null ? { ok: true, value: state.certificatePem } : null;
}

function toResult({ namespace, name, issuer }: SigningJob, state: RequestState): SigningResult | Pending {
  const verdict = verdictOf(state);
  if (verdict !== null) return verdict;
  const notReady = findCondition(state, 'Ready', 'False');
  return new Pending(
    findCondition(state, 'Approved', 'True') === undefined
      ? `nobody has approved the CertificateRequest ${namespace}/${name}`
      : `${issuer.kind} ${issuer.name} has not signed the CertificateRequest ${namespace}/${name}${notReady ? `: ${describe(notReady)}` : ''}`,
  );
}

function findCondition({ conditions }: RequestState, type: string, status: string): RequestCondition | undefined {
  return conditions.find((condition) => condition.type === type && condition.status === status);
}

function describe({ type, status, reason, message }: RequestCondition): string {
  return `${type}=${status}${reason ? ` (${reason})` : ''}${message ? `: ${message}` : ''}`;
}

/** Repeats an attempt with back-off until it gives a result. Only errors that may pass are retried: no answer, too many requests, an error of the server or its webhook. */
function pollWith({ sleep, onWaiting }: SubmissionOptions) {
  let waitedMs = 0;
  let reported = '';
  return async <T>(attempt: () => Promise<T | Pending>): Promise<T> => {
    for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(maxPauseMs, pauseMs * 1.5)) {
      const result = await attempt().catch((error: unknown) => {
        const isPassing = error instanceof ApiServerError && /^(?:0|429|5\d\d)$/.test(String(error.status));
        if (!isPassing) throw error;
        return new Pending(
          error.message,
          error.retryAfterMs,
          error.isOfCertManager ? 'cert-manager' : 'the API server',
        );
      });
      if (!(result instanceof Pending)) return result;
      waitedMs += result.retryAfterMs + pauseMs;
      if (waitedMs >= reportPendingAfterMs && result.reason !== reported)
        onWaiting((reported = result.reason), result.waitsFor);
      await sleep(result.retryAfterMs + pauseMs);
    }
  };
}
