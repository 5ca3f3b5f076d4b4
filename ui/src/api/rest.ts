/** Requests to the HTTP API of the gateway. */
import {
  idempotencyKeyHeader,
  pageOriginHeader,
  parseJson,
  paths,
  sessionSecretHeader,
  streamKeyHeader,
  streamSecretLength,
  tokenHeader,
  type ConnectionsResponse,
  type DecodedRecordResponse,
  type EventsResponse,
  type ForgetResponse,
  type GatewayStatus,
  type HistoryResponse,
  type TraceResponse,
  type MetricResponse,
  type NodeResponse,
  type NodesResponse,
  type Problem,
  type RecordResponse,
  type RevocationsResponse,
  type Session,
  formatPerson,
  personHeader,
  type TrustResponse,
} from '@starling/contract';
import { useStorage } from '@vueuse/core';

/** The longest silence of the gateway. A large answer may take longer on a slow link. */
const timeoutMs = 8_000;
/** The gateway waits up to 42 s for the result of a test mail. */
const actionTimeoutMs = 45_000;
export const noAnswerText = 'The gateway does not answer.';
export const signInText = 'Sign in, then try again.';
/** Emits `required` when the gateway asks for its token, and `answered` with the outcome when the sign-in closes. */
export const tokenRequests = new EventTarget();
/** The name under which this browser acts. */
export const ownName = useStorage('starling.name', '', undefined, { writeDefaults: false });

/**
 * The cookie of a session works only with this secret, which other ports of the host cannot read. The key has the folder
 * of the page, because one origin can serve several gateways.
 */
const sessionSecret = useStorage(
  `starling.secret:${globalThis.location?.pathname.replace(/[^/]*$/, '')}`,
  '',
  undefined,
  {
    writeDefaults: false,
    flush: 'sync',
  },
);

/** Returns the query field with which a signed-in page opens the stream. */
export function streamSecretField(): { secret?: string } {
  return sessionSecret.value === '' ? {} : { secret: sessionSecret.value.slice(0, streamSecretLength) };
}

/** The query field that opens the stream behind a proxy that changes `Host`. It is empty until the gateway sends a key. */
export const streamKeyField: { key?: string } = {};

/** Its message is meant for the user. */
export class GatewayApiError extends Error {
  override readonly name = 'GatewayApiError';
  /** The status of the response; null if there was no response. */
  status: number | null = null;
  /** The address of the request that failed. */
  url = '';
  /** The `type` of the problem in the response. */
  problemType: string | undefined;
  /** True if an action is not saved, or if nobody knows whether it was carried out. The action may be in force. */
  isUnconfirmed = false;
}

/** A node with telemetry only also answers 404, to each request that needs the monitor. */
export const isNotFound = (error: unknown): boolean => error instanceof GatewayApiError && error.status === 404;

/**
 * Relative to the URL of the page, which may have a path prefix.
 * @param from the target whose view is wanted; null for the designated one
 */
export function urlOf(path: string, from: string | null, fields: Readonly<Record<string, string>> = {}): string {
  const query = new URLSearchParams(from === null ? fields : { target: from, ...fields }).toString();
  return query === '' ? `.${path}` : `.${path}?${query}`;
}

/**
 * The last action, while it runs or is unconfirmed. A second click on its button repeats the action's idempotency key,
 * also through another node.
 */
let openAction: { readonly name: string; readonly key: string } | null = null;

/** Returns a value for the header `Idempotency-Key`. `randomUUID` is missing on a page without HTTPS. */
export function newIdempotencyKey(): string {
  return `"${crypto.getRandomValues(new Uint32Array(4)).join('-')}"`;
}

function withoutTarget(url: string): string {
  const [path, query] = url.split('?');
  const fields = new URLSearchParams(query);
  fields.delete('target');
  return `${path}?${fields}`;
}

/** An action gets an idempotency key, unless `headers` has one. @throws GatewayApiError */
export async function request<T>(
  url: string,
  method = 'GET',
  headers: Readonly<Record<string, string>> = {},
): Promise<T> {
  if (method === 'GET')
    return exchange<T>(url, method, headers).catch((error: GatewayApiError) =>
      Promise.reject(Object.assign(error, { url })),
    );
  if (method !== 'POST' || url === urlOf(paths.session, null)) return exchange(url, method, headers);
  const name = withoutTarget(url);
  if (openAction?.name !== name) openAction = { name, key: newIdempotencyKey() };
  const action = openAction;
  let isUnconfirmed = false;
  try {
    return await exchange(url, method, { [idempotencyKeyHeader]: action.key, ...headers });
  } catch (error) {
    if (!(error instanceof GatewayApiError)) throw error;
    const isFromProxy = error.problemType === undefined && (error.status === 502 || error.status === 504);
    const isUnanswered = error.message === noAnswerText || isFromProxy;
    if (isUnanswered) error.message += ' It is unknown whether the change was made.';
    isUnconfirmed = error.isUnconfirmed =
      isUnanswered || /:(?:not-saved|outcome-unknown)$/.test(error.problemType ?? '');
    throw error;
  } finally {
    if (openAction === action && !isUnconfirmed) openAction = null;
  }
}

// oxlint-disable-next-line complexity
async function exchange<T>(url: string, method: string, headers: Readonly<Record<string, string>>): Promise<T> {
  let response: Response;
  let text: string;
  const silence = new AbortController();
  let timer = setTimeout(() => silence.abort(), method === 'POST' ? actionTimeoutMs : timeoutMs);
  const noteProgress = (chunk: Uint8Array, passed: TransformStreamDefaultController<Uint8Array>): void => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(), timeoutMs);
    passed.enqueue(chunk);
  };
  try {
    response = await fetch(url, {
      method,
      headers: {
        accept: 'application/json',
        [pageOriginHeader]: globalThis.origin,
        ...(sessionSecret.value !== '' && { [sessionSecretHeader]: sessionSecret.value }),
        ...(method === 'POST' && { [personHeader]: formatPerson({ source: 'browser', name: ownName.value }) }),
        ...headers,
      },
      redirect: 'manual',
      signal: silence.signal,
    });
    text = await new Response(response.body?.pipeThrough(new TransformStream({ transform: noteProgress }))).text();
  } catch (cause) {
    throw new GatewayApiError(noAnswerText, { cause });
  } finally {
    clearTimeout(timer);
  }
  const streamKey = response.headers.get(streamKeyHeader);
  if (streamKey !== null) streamKeyField.key = streamKey;
  const body = parseJson(text) ?? null;
  const needsToken = (body as Partial<Problem> | null)?.type === 'urn:starling:problem:token-required';
  if (needsToken && headers[tokenHeader] === undefined) {
    tokenRequests.dispatchEvent(new Event('required'));
    // An action is finished after the sign-in.
    if (method === 'POST' && (await signInOutcome())) return exchange(url, method, headers);
    throw new GatewayApiError(signInText);
  }
  // The gateway never redirects.
  if (response.type === 'opaqueredirect' || (response.status === 401 && !needsToken))
    throw new GatewayApiError('The proxy in front of the gateway asks for a login. Reload the page.');
  if (response.ok && body !== null) return body as T;
  const problem = body as Partial<Problem> | null;
  const error = new GatewayApiError(
    problem?.detail ??
      problem?.title ??
      `The response did not come from the gateway (status ${response.status}). Check the proxy in front of it.`,
  );
  error.status = response.status;
  error.problemType = problem?.type;
  throw error;
}

async function changeSession(method: string, headers: Readonly<Record<string, string>> = {}): Promise<Session> {
  const session = await request<Session>(urlOf(paths.session, null), method, headers);
  sessionSecret.value = session.secret ?? '';
  return session;
}

function signInOutcome(): Promise<boolean> {
  return new Promise((resolve) =>
    tokenRequests.addEventListener('answered', (event) => resolve((event as CustomEvent<boolean>).detail), {
      once: true,
    }),
  );
}

export const fetchGateway = () => request<GatewayStatus>(urlOf(paths.gateway, null));
export const fetchTrust = () => request<TrustResponse>(urlOf(paths.trust, null));
export const fetchNode = (id: string, from: string | null) => request<NodeResponse>(urlOf(paths.node(id), from));
export const fetchMetric = (id: string, from: string | null) =>
  request<MetricResponse>(urlOf(paths.metric(encodeURIComponent(id)), from));
export const forgetNode = (id: string, from: string | null) =>
  request<ForgetResponse>(urlOf(paths.forget(id), from), 'POST');
/** Times in the past are given by their age, because the clock of the node may differ from the page's clock. */
const ago = (ageMs: number) => `${Math.round(ageMs / 1_000)}s`;
export const fetchNodesAt = (ageMs: number, from: string | null) =>
  request<NodesResponse>(urlOf(paths.nodes, from, { at: ago(ageMs) }));
/** @param id null for all nodes */
export const fetchHistory = (
  id: string | null,
  from: string | null,
  metric: string,
  startAgeMs: number,
  endAgeMs: number,
) =>
  request<HistoryResponse>(
    urlOf(id === null ? paths.history : paths.nodeHistory(id), from, {
      metric,
      from: ago(startAgeMs),
      to: ago(endAgeMs),
    }),
  );
export const fetchNodes = (from: string | null) => request<NodesResponse>(urlOf(paths.nodes, from));
export const fetchEvents = (from: string | null) =>
  request<EventsResponse>(urlOf(paths.events, from, { from: '24h', all: 'true' }));
export const fetchDecodedRecord = (id: string, kind: string, from: string | null) =>
  request<DecodedRecordResponse>(urlOf(paths.decodedRecord(id, kind), from));
export const fetchTrace = (origin: string | null, from: string | null): Promise<TraceResponse> =>
  request(urlOf('/v1/trace', from, origin === null ? {} : { origin }));
export const fetchConnections = () => request<ConnectionsResponse>(urlOf(paths.connections, null));
export const fetchRevocations = (from: string | null) => request<RevocationsResponse>(urlOf(paths.revocations, from));
export const fetchRecord = (id: string, from: string | null) => request<RecordResponse>(urlOf(paths.record(id), from));
export const fetchSession = () => request<Session>(urlOf(paths.session, null));
export const signIn = (token: string): Promise<Session> => changeSession('POST', { [tokenHeader]: token });
export const signOut = (): Promise<Session> => changeSession('DELETE');
