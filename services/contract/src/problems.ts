/** The error responses of a node and the gateway (RFC 9457). */
import type { Problem } from './types.ts';

export const problems = {
  'malformed-request': { status: 400, title: 'Malformed request' },
  'token-required': { status: 401, title: 'Token required' },
  'certificate-refused': { status: 403, title: 'Client certificate not accepted' },
  'foreign-host': { status: 403, title: 'Host name not allowed' },
  'foreign-origin': { status: 403, title: 'Origin not allowed' },
  'unknown-path': { status: 404, title: 'Path not found' },
  'unknown-node': { status: 404, title: 'Node not found' },
  'unknown-metric': { status: 404, title: 'Metric not found' },
  'unknown-kind': { status: 404, title: 'Record kind not found' },
  'unknown-target': { status: 404, title: 'Target not found' },
  'telemetry-only': { status: 404, title: 'Node runs with telemetry only' },
  'ambiguous-name': { status: 409, title: 'Several nodes match' },
  'not-failed': { status: 409, title: 'Node has not failed' },
  'revocation-rejected': { status: 409, title: 'Revocation not accepted' },
  'seeds-rejected': { status: 409, title: 'Seeds not accepted' },
  'sign-out-rejected': { status: 409, title: 'Sign-out not accepted' },
  'method-not-allowed': { status: 405, title: 'Method not allowed' },
  'request-timeout': { status: 408, title: 'Request timeout' },
  'too-large': { status: 413, title: 'Request too large' },
  'idempotency-key-reused': { status: 422, title: 'Idempotency key used for another request' },
  'upgrade-required': { status: 426, title: 'WebSocket required' },
  'headers-too-large': { status: 431, title: 'Request headers too large' },
  'internal-error': { status: 500, title: 'Internal error' },
  'node-unreachable': { status: 502, title: 'Node unreachable' },
  'outcome-unknown': { status: 502, title: 'Outcome unknown' },
  'too-many-streams': { status: 503, title: 'Too many open streams' },
  'not-saved': { status: 507, title: 'Change not saved' },
} as const;

export type ProblemName = keyof typeof problems;

/** A row of `problems`, or of a plug-in's table, with its name. */
export interface ProblemKind {
  readonly name: string;
  readonly status: number;
  readonly title: string;
}

function kindOf(kind: ProblemName | ProblemKind): ProblemKind {
  return typeof kind === 'string' ? { name: kind, ...problems[kind] } : kind;
}

/** `detail` states what is wrong and how to fix it; `instance` is the path of the request. */
export function problem(kind: ProblemName | ProblemKind, detail: string, instance?: string): Problem {
  const { name, status, title } = kindOf(kind);
  return { type: `urn:starling:problem:${name}`, status, title, detail, ...(instance !== undefined && { instance }) };
}

export const problemMediaType = 'application/problem+json';

/** Thrown to refuse a request. The message is the `detail` of the response. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError';
  /** The name of the problem. */
  readonly problem: string;
  readonly kind: ProblemKind;

  constructor(kind: ProblemName | ProblemKind, detail: string) {
    super(detail);
    this.kind = kindOf(kind);
    this.problem = this.kind.name;
  }
}

/**
 * The response to an error thrown while a request was handled. Errors of Fastify carry a `statusCode`. All others are
 * internal errors (status 500), whose message the client does not get.
 */
export function problemFromError(error: unknown, instance: string): Problem {
  if (error instanceof ProblemError) return problem(error.kind, error.message, instance);
  const status = error instanceof Error && 'statusCode' in error ? Number(error.statusCode) : 500;
  if (!(status >= 400 && status < 500)) return problem('internal-error', 'See the log of the server.', instance);
  return problem(status === 413 ? 'too-large' : 'malformed-request', (error as Error).message, instance);
}

/**
 * The HTTP response, as text, to bytes that never became a request. `code` comes from the `clientError` event of
 * Node.js.
 */
export function clientErrorResponse(code: string | undefined): string {
  const answer = clientProblem(code);
  // ASCII only, so its length in characters is its length in bytes.
  const body = JSON.stringify(answer);
  return `HTTP/1.1 ${answer.status} ${answer.title}\r\nContent-Type: ${problemMediaType}\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n${body}`;
}

function clientProblem(code: string | undefined): Problem {
  if (code === 'HPE_HEADER_OVERFLOW') return problem('headers-too-large', 'Send fewer or shorter headers.');
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return problem('request-timeout', 'Send the whole request at once.');
  return problem('malformed-request', 'This is not HTTP/1.1.');
}

/** @throws ProblemError that tells the client what is wrong with its request */
export function rejectRequest(detail: string): never {
  throw new ProblemError('malformed-request', detail);
}
