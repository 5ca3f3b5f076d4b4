/** A fake Kubernetes API server for watchers: LIST, WATCH with versions and bookmarks, tokens, and failures. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { createTestAuthority } from './authority.ts';

export interface ApiObject {
  readonly metadata: { readonly uid: string; readonly name: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

const token = 'secret';

interface Change {
  readonly version: number;
  readonly path: string;
  readonly type: string;
  readonly object: unknown;
}

/** By the last part of the path of their collection. */
const kinds: Readonly<Record<string, string>> = {
  certificaterequests: 'CertificateRequest',
  configmaps: 'ConfigMap',
  daemonsets: 'DaemonSet',
  cronjobs: 'CronJob',
  deployments: 'Deployment',
  endpointslices: 'EndpointSlice',
  events: 'Event',
  nodes: 'Node',
  persistentvolumes: 'PersistentVolume',
  pods: 'Pod',
  secrets: 'Secret',
  statefulsets: 'StatefulSet',
};

export interface RecordedRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly atMs: number;
}

export class FakeKubernetesApi {
  /** All requests, in order, but for those that ask which resources exist. */
  readonly requests: RecordedRequest[] = [];
  /** The files of a service account in a pod. */
  readonly accountFolder = mkdtempSync(join(tmpdir(), 'starling-account-'));
  /** If set, the response to LIST or WATCH. */
  refusal: {
    readonly to: 'list' | 'watch' | 'all';
    readonly status: number;
    readonly message: string;
    readonly retryAfterS?: number;
    /** Without it, every path is refused. */
    readonly path?: RegExp;
  } | null = null;
  /** The API groups that discovery lists: for each `group/version`, the kinds by the names of their resources. */
  groups: Readonly<Record<string, Readonly<Record<string, string>>>> = {};
  /** A page of a list may have fewer objects than were asked for. */
  maxPageObjects = Number.POSITIVE_INFINITY;
  /** Called with each new watch; returns true if it has handled the watch. */
  onWatch: (watch: ServerResponse) => boolean = () => false;
  #version = 100;
  #oldest = 0;
  readonly #server: Server;
  readonly #objects = new Map<string, ApiObject>();
  readonly #collections = new Map<string, Map<string, ApiObject>>();
  readonly #changes: Change[] = [];
  readonly #watches = new Map<ServerResponse, string>();

  private constructor(server: Server) {
    this.#server = server;
    writeFileSync(join(this.accountFolder, 'token'), token);
  }

  static async start(): Promise<FakeKubernetesApi> {
    const authority = await createTestAuthority('Test cluster');
    const { cert, key } = await authority.issue([], { ips: ['127.0.0.1'] });
    const server = createServer({ cert, key });
    const api = new FakeKubernetesApi(server);
    api.trust(authority.root);
    server.on('request', (request, response) => api.#answer(request, response));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return api;
  }

  /** That of a pod, for the official client. */
  get config(): KubeConfig {
    const file = (name: string) => join(this.accountFolder, name);
    const server = `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    const config = new KubeConfig();
    config.loadFromClusterAndUser(
      { name: 'cluster', server, caFile: file('ca.crt'), skipTLSVerify: false },
      { name: 'pod', authProvider: { name: 'tokenFile', config: { tokenFile: file('token') } } },
    );
    return config;
  }

  get watching(): number {
    return this.#watches.size;
  }

  get version(): string {
    return String(this.#version);
  }

  close(): void {
    this.breakWatches();
    this.#server.closeAllConnections();
    this.#server.close();
    rmSync(this.accountFolder, { recursive: true, force: true });
  }

  /** The root certificate for clients. */
  trust(root: string): void {
    writeFileSync(join(this.accountFolder, 'ca.crt'), root);
  }

  /** Answers requests for this path, which is that of a single object. */
  respond(path: string, object: ApiObject): void {
    this.#objects.set(path, object);
  }

  put(path: string, object: ApiObject): void {
    const collection = this.#collections.get(path) ?? new Map<string, ApiObject>();
    this.#collections.set(path, collection);
    const type = collection.has(object.metadata.uid) ? 'MODIFIED' : 'ADDED';
    const versioned = this.#versioned(object);
    collection.set(object.metadata.uid, versioned);
    this.#notifyWatches({ version: this.#version, path, type, object: versioned });
  }

  remove(path: string, uid: string): void {
    const object = this.#collections.get(path)?.get(uid);
    if (object === undefined) throw new Error(`There is no ${uid}`);
    this.#collections.get(path)?.delete(uid);
    this.#notifyWatches({ version: this.#version + 1, path, type: 'DELETED', object: this.#versioned(object) });
  }

  /** Sends a bookmark to all watches. */
  bookmark(): void {
    this.#version += 1;
    for (const watch of this.#watches.keys())
      watch.write(line('BOOKMARK', { metadata: { resourceVersion: this.version } }));
  }

  /** Writes raw text to all watches; resolves when it is sent. */
  async write(text: string): Promise<void> {
    await Promise.all([...this.#watches.keys()].map((watch) => new Promise((resolve) => watch.write(text, resolve))));
  }

  /** Ends all watches cleanly, as after their timeout. */
  end(): void {
    for (const watch of this.#watches.keys()) watch.end();
  }

  /** Breaks all watches. */
  breakWatches(): void {
    for (const watch of this.#watches.keys()) watch.destroy();
    this.#watches.clear();
  }

  /** Discards old versions: requests for them are answered with 410 Gone. */
  compact(): void {
    this.#version += 1;
    this.#oldest = this.#version;
  }

  #versioned(object: ApiObject): ApiObject {
    this.#version += 1;
    return { ...object, metadata: { ...object.metadata, resourceVersion: this.version } };
  }

  #notifyWatches(change: Change): void {
    this.#changes.push(change);
    for (const [watch, path] of this.#watches) if (path === change.path) watch.write(line(change.type, change.object));
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const { pathname: path, searchParams: query } = new URL(request.url ?? '', 'https://api');
    const kind = query.get('watch') === 'true' ? 'watch' : 'list';
    if (request.headers.authorization !== `Bearer ${token}`) return refuse(response, 401, 'Unauthorized');
    if (path === '/apis') return answerGroups(response, Object.keys(this.groups));
    const ofGroup = this.groups[path.slice('/apis/'.length)];
    if (ofGroup !== undefined) return answerResources(response, ofGroup);
    if (/^\/(?:api|apis\/[^/]+)\/v1$/.test(path)) return answerResources(response);
    this.requests.push({ method: request.method ?? '', path, query, atMs: performance.now() });
    if (
      this.refusal !== null &&
      (this.refusal.to === 'all' || this.refusal.to === kind) &&
      this.refusal.path?.test(path) !== false
    )
      return refuse(response, this.refusal.status, this.refusal.message, this.refusal.retryAfterS);
    const object = this.#objects.get(path);
    if (object !== undefined)
      return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(object));
    if (kind === 'list') return this.#list(path, query, response);
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    if (this.onWatch(response)) return;
    const from = Number(query.get('resourceVersion'));
    if (from < this.#oldest)
      return void response.end(line('ERROR', { kind: 'Status', code: 410, message: 'too old resource version' }));
    for (const change of this.#changes.filter((one) => one.path === path && one.version > from))
      response.write(line(change.type, change.object));
    this.#watches.set(response, path);
    response.on('close', () => this.#watches.delete(response));
  }

  #list(path: string, query: URLSearchParams, response: ServerResponse): void {
    const all = [...(this.#collections.get(path)?.values() ?? [])];
    const start = Number(query.get('continue'));
    const end = start + Math.min(this.maxPageObjects, Number(query.get('limit') ?? all.length));
    const metadata = { resourceVersion: this.version, ...(end < all.length && { continue: String(end) }) };
    const [, apiVersion, plural = ''] = /^\/apis?\/(.+?)(?:\/namespaces\/[^/]+)?\/([^/]+)$/.exec(path) ?? [];
    response
      .writeHead(200, { 'content-type': 'application/json' })
      .end(JSON.stringify({ apiVersion, kind: `${kinds[plural]}List`, metadata, items: all.slice(start, end) }));
  }
}

function line(type: string, object: unknown): string {
  return `${JSON.stringify({ type, object })}\n`;
}

function answerGroups(response: ServerResponse, groupVersions: readonly string[]): void {
  const groups = [...new Set(groupVersions.map((groupVersion) => groupVersion.replace(/\/.*/, '')))].map((name) => ({
    name,
    versions: groupVersions.flatMap((groupVersion) => (groupVersion.startsWith(`${name}/`) ? { groupVersion } : [])),
  }));
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ kind: 'APIGroupList', groups }));
}

function answerResources(response: ServerResponse, served = kinds): void {
  const resources = Object.entries(served).map(([name, kind]) => ({
    name,
    kind,
    namespaced: !['Node', 'PersistentVolume'].includes(kind),
  }));
  response
    .writeHead(200, { 'content-type': 'application/json' })
    .end(JSON.stringify({ kind: 'APIResourceList', apiVersion: 'v1', groupVersion: 'v1', resources }));
}

function refuse(response: ServerResponse, status: number, message: string, retryAfterS?: number): void {
  response
    .writeHead(status, {
      'content-type': 'application/json',
      ...(retryAfterS && { 'retry-after': String(retryAfterS) }),
    })
    .end(JSON.stringify({ kind: 'Status', code: status, message }));
}
