/** Requests to the HTTP API of a gateway, or to the API of the node of this host. */
import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import { isAbsolute } from 'node:path';
import {
  compileValidator,
  formatPerson,
  idempotencyKeyHeader,
  parseJson,
  personHeader,
  printable,
  problem,
  type Problem,
  schemas,
} from '@starling/contract';
import { wasNeverSent } from '@starling/runtime';
import type { Dispatcher, RequestInit } from 'undici';
import { sendControlRequest } from './cluster/control.ts';
import { clusterPaths } from './cluster/cluster-paths.ts';
import { composeFolder, composeGateway, containerUrl, openHostFolder } from './hosts/container.ts';
import { HostFolder } from './hosts/host-folder.ts';
import { requestLocalNode } from './hosts/local-node.ts';
import { OperatorFolder } from './hosts/operator-folder.ts';
import { readRemoteToken } from './hosts/ssh.ts';
import { tokenOfHost } from './hosts/token.ts';
import { openTunnel } from './hosts/tunnel.ts';
import { commandName } from './installation.ts';
import { credentialHeaders, describeProxyAnswer, type HttpAnswer, rememberLogin } from './proxy-login.ts';
import { readSavedGateway, type SavedGateway } from './saved-gateway.ts';
import { CommandError, NoAnswerError, UsageError } from './usage.ts';

/** Each timeout is longer than the gateway's timeout, so that the gateway can name a node that does not answer. */
const timeoutsMs = { GET: 10_000, POST: 15_000 } as const;

const anyHostAdvice = 'Any other host can answer: run the command there, without --url.';

/** The flags of every command that asks a gateway; `ApiClient.open` takes their values. */
export const gatewayFlags = {
  url: {
    value: 'address',
    help: 'the gateway, such as http://host:8080; by default the local cluster, the gateway of "connect", or the node of this host',
  },
  from: { value: 'node', help: 'the node to ask; by default any that answers' },
} as const;

/** The flags of the commands that need no operator's folder, and so can ask a node directly. */
export const queryFlags = {
  ...gatewayFlags,
  dir: { value: 'folder', help: 'ask the node that runs with this folder of "join --dir", without a gateway' },
} as const;

/** The flag of the commands that would add a second item if they were simply run again. */
export const requestIdFlag = {
  'request-id': {
    value: 'id',
    help: 'a unique text; a repetition of the command with the same text has no second effect',
  },
} as const;

/** The saved gateways that this process uses, by their URL. */
const gatewaysByUrl = new Map<string, SavedGateway>();
const tunnelsByUrl = new Map<string, Promise<Dispatcher>>();

/** Makes all later requests to the gateway's URL use its credentials and its SSH tunnel. Returns that URL. */
export function useGateway(gateway: SavedGateway): string {
  gatewaysByUrl.set(gateway.url, gateway);
  return gateway.url;
}

export function isSavedGateway(url: string): boolean {
  return gatewaysByUrl.has(url);
}

/**
 * Returns the URL of the gateway to ask, or the path of a host's folder, which `fetchFrom` takes too. Flags come first.
 * The defaults are, in this order: the program of the container, the running local cluster, the gateway that
 * `starling connect` has saved, and the node of this host.
 */
export async function gatewayUrl(
  given: string | undefined,
  hostFolder?: string,
  operatorDir?: string,
): Promise<string> {
  if (given !== undefined && hostFolder !== undefined) throw new UsageError('Use either --url or --dir.');
  const namedFolder = hostFolder ?? operatorDir;
  const saved = readSavedGateway(new OperatorFolder(namedFolder));
  if (given !== undefined) {
    const url = readGatewayAddress(given);
    // The URL of a gateway behind SSH names another machine than the same URL does here, so that URL gets no token.
    return url === saved?.url && saved.ssh === undefined ? useGateway(saved) : url;
  }
  if (saved !== null && namedFolder !== undefined) return useGateway(saved);
  if (hostFolder !== undefined) return new HostFolder(hostFolder).path;
  const ofCompose = composeGateway();
  if (ofCompose !== null) return useGateway(ofCompose);
  return (
    containerUrl() ??
    localClusterUrl().catch((error: unknown) => {
      if (saved !== null) return useGateway(saved);
      const host = new HostFolder();
      if (host.has('node')) return host.path;
      if (!(error instanceof CommandError)) throw error;
      const hosts = `To ask a network of hosts, see \`${commandName()} help connect\`.`;
      throw new CommandError(`${error.message} ${hosts} To ask a node that runs with a folder, add --dir FOLDER.`);
    })
  );
}

/** Returns the URL without a login, and without a slash at its end. @throws UsageError */
export function readGatewayAddress(typed: string): string {
  // A bare address with a port is a gateway itself, which speaks plain HTTP. Only a loopback address is safe to guess so.
  const given = /^(?:localhost|127[\d.]+|\[::1\]):\d+\/?$/.test(typed) ? `http://${typed}` : typed;
  const url = URL.canParse(given) ? new URL(given) : null;
  if (
    url === null ||
    !/^https?:$/.test(url.protocol) ||
    url.host === '' ||
    /[@?#]/.test(url.pathname + url.search + url.hash)
  ) {
    // A malformed address may hold a password anywhere, so it is not repeated.
    const advice = given.includes('@')
      ? '. In a password, write / as %2F, ? as %3F and # as %23'
      : `, not "${given.replace(/\?.*/s, '?...')}"`;
    throw new UsageError(`--url takes the address of a gateway, such as http://127.0.0.1:8080${advice}.`);
  }
  rememberLogin(url);
  return `${url.origin}${url.pathname.replace(/\/$/, '')}`;
}

async function localClusterUrl(): Promise<string> {
  const answer = await sendControlRequest(clusterPaths().control, { command: 'where', node: null });
  if (!answer.ok) throw new CommandError(answer.text);
  return answer.url;
}

/** Whether a result of `gatewayUrl` stands for a node, which lacks the paths of a gateway. */
export function isHostFolder(url: string): boolean {
  return isAbsolute(url);
}

/**
 * Requests `path` and validates the answer.
 * @param maxWaitMs how long the node may wait for another service
 * @throws CommandError with the error of the gateway, or when there is no gateway at this URL
 */
export async function fetchFrom<T>(
  url: string,
  path: string,
  schema: Parameters<typeof compileValidator>[0],
  method: 'GET' | 'POST' = 'GET',
  requestId: string = randomUUID(),
  maxWaitMs = 0,
): Promise<T> {
  return exchange<T>(url, path, schema, method, requestId, timeoutsMs[method] + maxWaitMs).catch((error: unknown) => {
    if (method === 'GET' || !(error instanceof NoAnswerError)) throw error;
    throw new UnconfirmedError(`${error.message}\nIt is unknown whether the change was made.`);
  });
}

// oxlint-disable-next-line complexity
async function exchange<T>(
  url: string,
  path: string,
  schema: Parameters<typeof compileValidator>[0],
  method: 'GET' | 'POST',
  requestId: string,
  timeoutMs: number,
): Promise<T> {
  if (isHostFolder(url) && /[?&]target=/.test(path))
    throw new UsageError('--from needs a gateway: name one with --url.');
  const gateway = isHostFolder(url) ? null : credentialsOf(url);
  const headers: Record<string, string> = gateway === null ? {} : credentialHeaders(url, gateway);
  if (method === 'POST') {
    headers[personHeader] = formatPerson({ source: 'command', name: userName() });
    headers[idempotencyKeyHeader] = `"${requestId}"`;
  }
  const tunnel = await tunnelTo(url);
  const hasLogin = headers['authorization']?.startsWith('Basic ') === true;
  // A redirect would turn a POST into a GET that changes nothing, or carry the token to another server.
  const redirect = method === 'GET' && !hasLogin ? 'follow' : 'manual';
  let response: HttpAnswer;
  let text: string;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    response = await (isHostFolder(url)
      ? requestLocalNode(openHostFolder(url), path, { method, headers, signal })
      : requestGateway(`${url}${path}`, { method, headers, signal, redirect, ...tunnel }));
    text = await response.text();
  } catch (error) {
    if (error instanceof CommandError) throw error;
    const reason = printable(reasonOf(error as Error, timeoutMs));
    if (/SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/.test(reason))
      throw new CommandError(
        `The certificate of ${url} is not trusted: ${reason}. Name the file of its authority in NODE_EXTRA_CA_CERTS.`,
      );
    if (/CERT/.test(reason)) throw new CommandError(`The certificate of ${url} is not valid: ${reason}.`);
    const advice = /WRONG_VERSION|PACKET_LENGTH/.test(reason)
      ? 'It does not speak TLS: use http://.'
      : `Is the gateway running? ${anyHostAdvice}`;
    const destination = gatewaysByUrl.get(url)?.ssh;
    const place = destination === undefined ? url : `${url} on ${destination}`;
    throw new (wasNeverSent(error) ? CommandError : NoAnswerError)(`${place} does not answer: ${reason}. ${advice}`);
  }
  if (response.status === 401 && (await learnRemoteToken(gateway)))
    return exchange(url, path, schema, method, requestId, timeoutMs);
  const answer = parseJson(text);
  if (response.ok && compileValidator(schema)(answer)) return answer as T;
  if (!response.ok && compileValidator(schemas.problemDetails)(answer)) throw errorOf(answer as Problem);
  // A proxy answers with these statuses when it has given up waiting for the gateway, or has lost its connection.
  throw new (response.status === 502 || response.status === 504 ? NoAnswerError : CommandError)(
    (isHostFolder(url) ? null : describeProxyAnswer(url, response, hasLogin)) ??
      `${url}${path} is not the API of a Starling gateway (status ${response.status}). Check the address in --url.`,
  );
}

/** Returns the saved credentials of a gateway. The gateway of this host gets the host's token if none is saved. */
function credentialsOf(url: string): SavedGateway {
  const saved = gatewaysByUrl.get(url) ?? { url };
  if ((saved.token ?? saved.ssh) !== undefined) return saved;
  const host = new HostFolder(process.env['STARLING_IMAGE'] === undefined ? undefined : composeFolder);
  return { ...saved, token: tokenOfHost(host, url) };
}

/** Reads the token through SSH if `connect --ssh` has stored none. Returns true if the gateway now has a token to try. */
async function learnRemoteToken(saved: SavedGateway | null): Promise<boolean> {
  if (saved?.ssh === undefined || saved.token !== undefined) return false;
  const token = await readRemoteToken(saved.ssh);
  useGateway({ ...saved, token });
  return token !== undefined;
}

/** Uses the `fetch` of undici, because the dispatcher of a tunnel must come from the same copy of undici. */
export async function requestGateway(url: string, options: RequestInit): Promise<HttpAnswer> {
  const { fetch } = await import('undici');
  return fetch(url, options);
}

/** Returns the options that send a request through SSH, if the gateway needs that. All requests share one login. */
async function tunnelTo(url: string): Promise<Pick<RequestInit, 'dispatcher'>> {
  const destination = gatewaysByUrl.get(url)?.ssh;
  if (destination === undefined) return {};
  const { Agent } = await import('undici');
  const tunnel =
    tunnelsByUrl.get(url) ??
    openTunnel(destination, new URL(url)).then((socketPath) => new Agent({ connect: { socketPath } }));
  tunnelsByUrl.set(url, tunnel);
  return { dispatcher: await tunnel };
}

/** Returns an empty name if the user id has no name, as in many containers. */
export function userName(): string {
  try {
    return process.env['SUDO_USER'] || userInfo().username;
  } catch {
    return '';
  }
}

export class UnknownMetricError extends CommandError {}

/** For `catch`: returns null if the node has no past of the requested metric, and throws every other error. */
export function ignoreUnknownMetric(error: unknown): null {
  if (error instanceof UnknownMetricError) return null;
  throw error;
}

/** A change is not saved, or nobody knows whether it was made. The change may be in force. */
export class UnconfirmedError extends CommandError {}

/** The node or the gateway does not have the route. */
export class UnknownPathError extends CommandError {}

function errorOf({ type, detail }: Problem): CommandError {
  const text = printable(detail);
  if (type === problem('unknown-path', '').type)
    return new UnknownPathError(
      `${text} The node or the gateway may be too old for this command: ask another node with --from.`,
    );
  if (type === problem('telemetry-only', '').type) return new CommandError(`${text} Ask a full node with --from.`);
  if (type === problem('unknown-metric', '').type) return new UnknownMetricError(text);
  if (type === problem('not-saved', '').type || type === problem('outcome-unknown', '').type)
    return new UnconfirmedError(text);
  const isUnreachable = type === problem('node-unreachable', '').type;
  return new CommandError(isUnreachable ? `${text} ${anyHostAdvice} To ask another node, use --from.` : text);
}

/** The error of `fetch` itself says only "fetch failed"; the reason is in its cause. */
function reasonOf(error: Error, timeoutMs: number): string {
  if (error.name === 'TimeoutError') return `no answer within ${timeoutMs / 1_000} s`;
  const { cause } = error;
  if (!(cause instanceof Error)) return error.message;
  const text =
    cause instanceof AggregateError ? cause.errors.map((one: Error) => one.message).join(', ') : cause.message;
  const code = 'code' in cause ? String(cause.code) : '';
  return text.includes(code) ? text : `${text} (${code})`;
}
