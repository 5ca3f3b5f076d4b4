/** The failures of requests to the Kubernetes API, whichever client has sent the request. */
import { parseJson } from '@starling/runtime/basics';

/** Longest time for an answer, except of a watch. */
export const answerMs = 15_000;
const maxRetryAfterMs = 600_000;
const maxMessageCharacters = 300;

/** The Kubernetes API refused a request, or did not answer. The message is for operators. */
export class ApiServerError extends Error {
  override readonly name = 'ApiServerError';
  /** HTTP status; 0 if there was no answer. */
  readonly status: number;
  /** The least wait before the next request that the server has asked for. */
  readonly retryAfterMs: number;

  constructor(status: number, message: string, retryAfterMs: number = 0) {
    super(message);
    this.status = status;
    this.retryAfterMs = retryAfterMs;
  }

  /** True if the API server works, but could not reach the admission webhook of cert-manager. */
  get isOfCertManager(): boolean {
    return this.status >= 500 && /failed calling webhook "[^"]*cert-manager/.test(this.message);
  }
}

export function noAnswerError(reason: string): ApiServerError {
  return new ApiServerError(0, `no answer from the API server: ${reason}`);
}

/** @param body a Status object, parsed or as text */
export function refusalError(status: number, body: unknown, retryAfter: string | undefined): ApiServerError {
  const parsed = (typeof body === 'string' ? parseJson(body) : body) as { readonly message?: unknown } | null;
  const message =
    typeof parsed?.message === 'string'
      ? parsed.message.slice(0, maxMessageCharacters)
      : `the API server answered ${status}`;
  return new ApiServerError(status, message, retryAfterMsOf(retryAfter));
}

/** Returns the delay of the header Retry-After, which the API server gives in seconds; 0 without the header. */
export function retryAfterMsOf(header: string | undefined): number {
  return Math.min(maxRetryAfterMs, 1_000 * Math.max(0, Number(header) || 0));
}
