/**
 * Asks the Kubernetes API with the service account of this pod, through `node:https` alone. The library uses this file in
 * place of the official client, which takes 30 MiB, installs a dispatcher for `fetch`, and prefers a kubeconfig.
 */
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { parseJson } from '@starling/runtime/basics';
import type { CertificateRequests } from '../certificates/request/submission.ts';
import { StartError } from '../errors.ts';
import { answerMs, ApiServerError, noAnswerError, refusalError } from './api-server-error.ts';
import { type CertificateRequestObject, requestStateOf } from './request-state.ts';

/** What Kubernetes gives to each container. */
export interface ServiceAccountMount {
  /** Has the files `token` and `ca.crt`. */
  readonly folder: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
}

export interface PodIdentity {
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly serviceAccount: string;
}

export interface ObjectMetadata {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

interface TokenClaims {
  readonly 'kubernetes.io'?: {
    readonly namespace: string;
    readonly pod?: { readonly name: string; readonly uid: string };
    readonly serviceaccount: { readonly name: string };
  };
}

interface Call {
  readonly method: 'GET' | 'POST' | 'DELETE';
  readonly path: string;
  readonly body?: object;
  readonly signal: AbortSignal;
}

/** Kubernetes stores no object above 1.5 MiB. */
const maxAnswerCharacters = 4 * 1_024 * 1_024;

/** Every request rejects with an ApiServerError. */
export class ServiceAccount {
  readonly identity: PodIdentity;
  readonly #folder: string;
  readonly #server: { readonly host: string; readonly port: string };
  /** The global agent belongs to the program, which may have given it a proxy. */
  readonly #agent = new Agent({ keepAlive: true });

  /** @throws StartError outside a pod */
  static async open({ folder, variables }: ServiceAccountMount): Promise<ServiceAccount> {
    const identity = await readPodIdentity(join(folder, 'token'));
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = variables;
    if (!host || !port)
      throw new StartError(
        'The option kubernetes needs the variables KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, which Kubernetes gives to each container. Pass them on to this process.',
      );
    return new ServiceAccount(identity, folder, { host, port });
  }

  private constructor(identity: PodIdentity, folder: string, server: { host: string; port: string }) {
    this.identity = identity;
    this.#folder = folder;
    this.#server = server;
  }

  get<Answer>(path: string, signal: AbortSignal): Promise<Answer> {
    return this.#ask({ method: 'GET', path, signal });
  }

  /** Resolves when the object has another version than the known version, or has been deleted, or `seconds` have passed. */
  async awaitChange(collection: string, known: ObjectMetadata, seconds: number, signal: AbortSignal): Promise<void> {
    // The role allows only a watch by name. A watch from the known version would fail once that version is compacted, so the
    // watch has no version, and begins with the present object.
    const query = new URLSearchParams({
      watch: 'true',
      fieldSelector: `metadata.name=${known.name}`,
      timeoutSeconds: String(seconds),
    });
    const call: Call = { method: 'GET', path: `${collection}?${query.toString()}`, signal };
    await this.#exchange(call, seconds * 1_000 + answerMs, async (response) => {
      for await (const line of linesOf(response)) {
        const event = JSON.parse(line) as { readonly object: { readonly metadata?: Partial<ObjectMetadata> } };
        if (event.object.metadata?.resourceVersion !== known.resourceVersion) return;
      }
    });
  }

  certificateRequests(namespace: string, signal: AbortSignal): CertificateRequests {
    const path = `/apis/cert-manager.io/v1/namespaces/${namespace}/certificaterequests`;
    return {
      create: (body) => this.#ask({ method: 'POST', path, body, signal }),
      get: async (name) => requestStateOf(await this.get<CertificateRequestObject>(`${path}/${name}`, signal)),
      list: async (label) => {
        const selected = `${path}?labelSelector=${encodeURIComponent(label)}`;
        const { items } = await this.get<{ readonly items: readonly { metadata: ObjectMetadata }[] }>(selected, signal);
        return items.map(({ metadata }) => metadata.name);
      },
      delete: (name) => this.#ask({ method: 'DELETE', path: `${path}/${name}`, signal }),
    };
  }

  /** Closes the connections to the API server. */
  close(): void {
    this.#agent.destroy();
  }

  #ask<Answer>(call: Call): Promise<Answer> {
    return this.#exchange(call, answerMs, async (response) => JSON.parse(await textOf(response)) as Answer);
  }

  async #exchange<Answer>(
    call: Call,
    limitMs: number,
    read: (response: IncomingMessage) => Promise<Answer>,
  ): Promise<Answer> {
    const deadline = AbortSignal.timeout(limitMs);
    try {
      const response = await this.#send({ ...call, signal: AbortSignal.any([call.signal, deadline]) });
      const { statusCode = 0, headers } = response;
      if (statusCode >= 300) throw refusalError(statusCode, await textOf(response), headers['retry-after']);
      return await read(response);
    } catch (error) {
      if (error instanceof ApiServerError) throw error;
      throw noAnswerError(deadline.aborted ? 'the time limit has passed' : (error as Error).message);
    }
  }

  async #send({ method, path, body, signal }: Call): Promise<IncomingMessage> {
    // The kubelet replaces both files while the pod runs.
    const token = await readFile(join(this.#folder, 'token'), 'utf8');
    const ca = await readFile(join(this.#folder, 'ca.crt'), 'utf8');
    signal.throwIfAborted();
    const headers = {
      authorization: `Bearer ${token.trim()}`,
      accept: 'application/json',
      ...(body && { 'content-type': 'application/json' }),
    };
    // NODE_TLS_REJECT_UNAUTHORIZED of the program must not send the token to an unverified server.
    const options = {
      ...this.#server,
      method,
      path,
      headers,
      signal,
      agent: this.#agent,
      ca,
      rejectUnauthorized: true,
    };
    return new Promise((resolve, reject) => {
      request(options, (response) => resolve(response.setEncoding('utf8')))
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  }
}

async function readPodIdentity(tokenFile: string): Promise<PodIdentity> {
  const token = await readFile(tokenFile, 'utf8').catch(() => '');
  const claims = parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as TokenClaims | undefined;
  const own = claims?.['kubernetes.io'];
  if (own?.pod === undefined)
    throw new StartError(
      `The option kubernetes needs the token of a pod in ${tokenFile}. Run the program in a pod, without automountServiceAccountToken: false.`,
    );
  return { namespace: own.namespace, pod: own.pod.name, podUid: own.pod.uid, serviceAccount: own.serviceaccount.name };
}

async function textOf(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const part of response) text = withinLimit(text + (part as string));
  return text;
}

async function* linesOf(response: IncomingMessage): AsyncGenerator<string> {
  let rest = '';
  for await (const part of response) {
    const lines = withinLimit(rest + (part as string)).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

function withinLimit(text: string): string {
  if (text.length > maxAnswerCharacters) throw new Error(`it has sent more than ${maxAnswerCharacters} characters`);
  return text;
}
