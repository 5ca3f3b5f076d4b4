/**
 * Deletes the CertificateRequests that killed pods of programs have left behind. Kubernetes cannot do that, because a pod
 * cannot own an object of another namespace, and cert-manager deletes only the requests of its own Certificates. So the nodes,
 * which run in the namespace of the requests, look for such requests.
 */
import { ApiServerError } from '../../kubernetes/api-server-error.ts';
import { type CertificateRequests, type RequestState, verdictOf } from './submission.ts';

export interface DatedRequest extends RequestState {
  readonly name: string;
  /** The time of the creation or of the last new condition, on the wall clock. */
  readonly changedAtMs: number;
}

export interface SweepOptions {
  readonly requests: Pick<CertificateRequests, 'delete'> & { describe(label: string): Promise<DatedRequest[]> };
  /** Rejects when the process stops, which ends the sweeping. */
  readonly sleep: (ms: number) => Promise<void>;
  readonly wallMs: () => number;
  readonly onError: (error: Error) => void;
}

const programLabel = 'app.kubernetes.io/managed-by=starling-program';
/** A running pod reads its answer within 15 s, and then deletes its request. */
const answeredMs = 60_000;
/** A request may wait for a person's approval. A running pod whose request is deleted makes a new request. */
const unansweredMs = 86_400_000;
const intervalMs = 3_600_000;

/** Sweeps a minute after the call, and then every hour. Rejects only when `sleep` does. */
export async function sweepAbandonedRequests(options: SweepOptions): Promise<never> {
  for (let pauseMs = answeredMs; ; pauseMs = intervalMs) {
    await options.sleep(pauseMs);
    await sweep(options).catch(options.onError);
  }
}

async function sweep({ requests, wallMs }: SweepOptions): Promise<void> {
  for (const request of await requests.describe(programLabel)) {
    if (wallMs() - request.changedAtMs < (verdictOf(request) === null ? unansweredMs : answeredMs)) continue;
    await requests.delete(request.name).catch((error: unknown) => {
      // Another node was faster.
      if (!(error instanceof ApiServerError) || error.status !== 404) throw error;
    });
  }
}
