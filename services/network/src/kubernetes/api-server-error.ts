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
