/**
 * Lists and watches of the Kubernetes API. The watch of the official client hides the headers of a rejection, and has no time limit.
 * Its list copies each object into classes, which multiplies the memory that a large collection takes.
 */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import type { KubeConfig, KubernetesListObject, KubernetesObject } from '@kubernetes/client-node';
import { ApiServerError, retryAfterMsOf } from '@starling/network/kubernetes';

export interface WatchRequest {
  readonly path: string;
  readonly query: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly signal: AbortSignal;
  /** The server must send something within this time, since a broken route closes no connection. */
  readonly silenceMs: number;
  readonly onAnswered: () => void;
  readonly onEvent: (type: string, object: unknown) => void;
}

const answerMs = 15_000;

/** Resolves when the server ends the watch. */
export async function requestWatch(config: KubeConfig, request: WatchRequest): Promise<void> {
  const { path, query, signal, silenceMs, onAnswered, onEvent } = request;
  const response = await get(config, path, { watch: true, ...query }, signal);
  response.setTimeout(silenceMs).socket.setKeepAlive(true, 30_000);
  onAnswered();
  // The reader emits the errors of the response again, also after the loop. Without a listener, that would end the process.
  const lines = createInterface({ input: response }).on('error', () => undefined);
  try {
    for await (const line of lines) {
      const { type, object } = JSON.parse(line) as { readonly type: string; readonly object: unknown };
      onEvent(type, object);
    }
  } finally {
    response.destroy();
  }
}

export async function requestPage<Item extends KubernetesObject>(
  config: KubeConfig,
  path: string,
  query: WatchRequest['query'],
): Promise<KubernetesListObject<Item>> {
  return (await json(await get(config, path, query, AbortSignal.timeout(answerMs)))) as KubernetesListObject<Item>;
}

export async function requestObject<Answer>(config: KubeConfig, path: string): Promise<Answer> {
  return (await json(await get(config, path, {}, AbortSignal.timeout(answerMs)))) as Answer;
}

/** @throws ApiServerError unless the status is 200 */
async function get(
  config: KubeConfig,
  path: string,
  query: WatchRequest['query'],
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const url = new URL(`${config.getCurrentCluster()?.server ?? ''}${path}`);
  for (const [name, value] of Object.entries(query)) if (value !== undefined) url.searchParams.set(name, String(value));
  const options: https.RequestOptions = { signal, timeout: answerMs };
  await config.applyToHTTPSOptions(options);
  // The client's agent keeps the certificates of the first request, even after their files have been renewed.
  if (config.getCurrentCluster()?.proxyUrl === undefined) options.agent = false;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = (url.protocol === 'http:' ? http : https).get(url, options, resolve);
    sent.on('error', reject).on('timeout', () => sent.destroy(new Error('the time limit has passed')));
  });
  // The reader of the response gets its errors; one more comes when the request is aborted afterwards.
  response.on('error', () => undefined);
  const { statusCode = 0, statusMessage, headers } = response;
  if (statusCode !== 200) {
    response.destroy();
    const message = `the API server answered ${statusCode} (${statusMessage})`;
    throw new ApiServerError(statusCode, message, retryAfterMsOf(headers['retry-after']));
  }
  return response;
}
