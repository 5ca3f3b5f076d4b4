/** Responses of a node have it while `asOf.catchingUpSince` is set, so that a health check need not read the body. */
export const catchingUpHeader = 'starling-catching-up';

/** A request with this header does not make the node ask the others for live samples. */
export const healthCheckHeader = 'starling-health-check';

/** Carries the token of a gateway when `Authorization` is taken by the login of a reverse proxy. */
export const tokenHeader = 'starling-token';

/** The web UI sends its origin in this header. A browser does not let the page of another origin add a header. */
export const pageOriginHeader = 'starling-page-origin';

/** A WebSocket cannot carry `pageOriginHeader`. The page gets a key in this header, and opens the stream with `?key=`. */
export const streamKeyHeader = 'starling-stream-key';

/** The web UI sends the secret of its session in this header, which the other applications of a host never receive. */
export const sessionSecretHeader = 'starling-session-secret';

/**
 * A WebSocket cannot carry `sessionSecretHeader`, so the page opens the stream with this many characters of the secret in
 * `?secret=`. A proxy may log that URL, and the characters open nothing but the stream.
 */
export const streamSecretLength = 32;

/** Names a POST request, so that a repetition of the request has no second effect (draft-ietf-httpapi-idempotency-key-header). */
export const idempotencyKeyHeader = 'idempotency-key';

/**
 * With this header, a request for series returns within half a second, and names the machines that may still answer as
 * `pending`. The same request without the header then gets their answers.
 */
export const earlyAnswerHeader = 'starling-early-answer';
