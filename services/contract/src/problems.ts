/** Every error response of a node or the gateway (RFC 9457). */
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
  'unknown-incident': { status: 404, title: 'Incident not found' },
  'unknown-check': { status: 404, title: 'Check not found' },
  'unknown-silence': { status: 404, title: 'Silence not found' },
  'unknown-expectation': { status: 404, title: 'Expectation not found' },
  'unknown-target': { status: 404, title: 'Target not found' },
  'telemetry-only': { status: 404, title: 'Node runs with telemetry only' },
  'ambiguous-name': { status: 409, title: 'Several nodes match' },
  'edit-conflict': { status: 409, title: 'Changed by somebody else' },
  'not-failed': { status: 409, title: 'Node has not failed' },
  'silence-rejected': { status: 409, title: 'Silence not accepted' },
  'note-rejected': { status: 409, title: 'Note not accepted' },
  'policy-rejected': { status: 409, title: 'Policy not accepted' },
  'retirement-rejected': { status: 409, title: 'Retirement not accepted' },
  'revocation-rejected': { status: 409, title: 'Revocation not accepted' },
  'trial-rejected': { status: 409, title: 'Trial of a check not accepted' },
  'page-rejected': { status: 409, title: 'Address of the web UI not accepted' },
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

/** `detail` states what is wrong and how to fix it; `instance` is the path of the request. */
export function problem(name: ProblemName, detail: string, instance?: string): Problem {
  return {
    type: `urn:starling:problem:${name}`,
    ...problems[name],
    detail,
    ...(instance === undefined ? {} : { instance }),
  };
}

export const problemMediaType = 'application/problem+json';

/** Thrown to refuse a request. The message is the `detail` of the response. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError';
  readonly problem: ProblemName;

  constructor(problem: ProblemName, detail: string) {
    super(detail);
    this.problem = problem;
  }
}

/**
 * The response to an error thrown while a request was handled. Errors of Fastify carry a `statusCode`. All others are
 * internal errors (status 500), whose message the client does not get.
 */
export function problemFromError(error: unknown, instance: string): Problem {
  if (error instanceof ProblemError) return problem(error.problem, error.message, instance);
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
