/** A gateway for tests, with a small page and two fake nodes as targets, `here` and `there`. */
import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { apiRoutes, type GatewayStatus, type Problem, paths, type SignOutsResponse } from '@starling/contract';
import { type Gateway, openGateway } from '@starling/gateway';
import type { GatewayPlugIn } from '@starling/http';
import { type Certificates, TrustedRoots } from '@starling/runtime/certificates';
import { createLog } from '@starling/runtime';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import type { Access } from '../../services/gateway/src/access.ts';
import { createTestAuthority, type IssuedLeaf, type TestAuthority } from './authority.ts';
import { type HttpResponse, sendRequest } from './http-response.ts';

export const host = '127.0.0.1';
/** Node id of `here`. */
export const id = 'aa'.repeat(32);
export const session = '0123456789abcdef';

const snapshot = (sequence: number) =>
  JSON.stringify({
    type: 'snapshot',
    asOf: { node: id, name: 'here "session":"ffffffffffffffff","sequence":9', time: '' },
    session,
    sequence,
  });
export const changes = (sequence: number, padding = '') =>
  JSON.stringify({ type: 'changes', asOf: {}, session, sequence, padding });

/** Responds to requests with their path, and accepts streams. */
export class FakeNode {
  readonly requestedPaths: string[] = [];
  readonly healthCheckPaths: string[] = [];
  readonly idempotencyKeys: unknown[] = [];
  readonly streams: WebSocket[] = [];
  readonly streamPaths: string[] = [];
  /** The ids of the ended sessions that the node lists for a gateway. */
  readonly signOuts: string[] = [];
  isCatchingUp = false;
  status = 200;
  padding = '';
  /** Further fields of each answer. */
  fields: object = {};
  streamStatus = 101;
  /** Whether the node closes a connection instead of answering a second request on that connection. */
  closesReusedConnections = false;
  /** Called with the path of each request, before the answer. */
  onRequest: (path: string) => void = () => undefined;
  readonly #usedConnections = new WeakSet<Socket>();
  readonly #connections = new Set<Socket>();
  #server: https.Server | null = null;
  #port = 0;

  get url(): URL {
    return new URL(`https://${host}:${this.#port}`);
  }

  /** Listens, after `kill` on the same port as before. */
  async open(leaf: IssuedLeaf, ca: string): Promise<void> {
    const server = https.createServer(
      { ...leaf, ca, requestCert: true, rejectUnauthorized: true },
      (request, response) => {
        this.requestedPaths.push(request.url ?? '');
        this.onRequest(request.url ?? '');
        if (request.method === 'POST') this.idempotencyKeys.push(request.headers['idempotency-key']);
        if ('starling-health-check' in request.headers) this.healthCheckPaths.push(request.url ?? '');
        if (this.closesReusedConnections && this.#usedConnections.has(request.socket))
          return void request.socket.destroy();
        this.#usedConnections.add(request.socket);
        const isOwnReading = request.url === apiRoutes.listSignOuts.path && 'starling-health-check' in request.headers;
        if (isOwnReading) return void response.writeHead(this.status).end(JSON.stringify(this.#signOutsAnswer()));
        response
          .writeHead(this.status, { 'content-type': 'application/json', 'x-secret': 'not for pages' })
          .end(
            JSON.stringify({ ...this.fields, path: request.url, detail: 'words of the node', padding: this.padding }),
          );
      },
    );
    server.on('connection', (socket: Socket) =>
      this.#connections.add(socket.on('close', () => this.#connections.delete(socket))),
    );
    const sockets = new WebSocketServer({ noServer: true });
    server.on('upgrade', (request, socket, head) => {
      this.streamPaths.push(request.url ?? '');
      if (this.streamStatus !== 101)
        return void socket.end(`HTTP/1.1 ${this.streamStatus} No\r\nContent-Length: 0\r\n\r\n`);
      sockets.handleUpgrade(request, socket, head, (stream) => {
        this.streams.push(stream);
        stream.on('error', () => stream.terminate());
        stream.send(snapshot(7));
      });
    });
    await new Promise<void>((resolve, reject) => server.listen(this.#port, host, resolve).on('error', reject));
    this.#port = (server.address() as AddressInfo).port;
    this.#server = server;
  }

  #signOutsAnswer(): SignOutsResponse | Pick<Problem, 'status'> {
    if (this.status !== 200) return { status: this.status };
    const time = new Date().toISOString();
    return {
      asOf: { node: id, name: 'here', time, ...(this.isCatchingUp && { catchingUpSince: time }) },
      signOuts: this.signOuts.map((session) => ({ session, expires: time })),
    };
  }

  /** Closes all connections at once, like a killed process. Includes those in their handshake, which `server.close` waits for. */
  async kill(): Promise<void> {
    const server = this.#server;
    if (server === null) return;
    this.#server = null;
    for (const stream of this.streams.splice(0)) stream.terminate();
    for (const connection of this.#connections) connection.destroy();
    await new Promise((resolve) => server.close(resolve));
  }
}

export const problemOf = (answer: HttpResponse) => JSON.parse(answer.text) as Problem;

/** The stream of a page, with the messages received so far. */
export interface StreamClient {
  readonly socket: WebSocket;
  readonly messages: {
    readonly type: string;
    readonly sequence?: number;
    readonly upstream?: GatewayStatus['upstream'];
  }[];
  readonly closed: Promise<[number, string]>;
}

/** Created once per test file, because it is slow. */
interface Prepared {
  readonly authority: TestAuthority;
  readonly nodeLeaf: IssuedLeaf;
  readonly ownLeaf: IssuedLeaf;
  readonly pageDir: string;
}

export class GatewayRig {
  /** The target `here`, which is the designated one. */
  node = new FakeNode();
  /** The target `there`. */
  other = new FakeNode();
  /** Log lines of the gateway in all tests of the file. */
  readonly logged: string[] = [];
  access: Access | undefined;
  plugIn: GatewayPlugIn | undefined;
  /** The socket of the policy editor. */
  policyEditor: string | null = null;
  #prepared: Prepared | null = null;
  #gateway: Gateway | null = null;
  readonly #closing: (() => Promise<void> | void)[] = [];

  async prepare(): Promise<void> {
    const authority = await createTestAuthority();
    const [nodeLeaf, ownLeaf] = await Promise.all([
      authority.issue([`spiffe://starling/node/${id}`]),
      authority.issue(['spiffe://starling/gateway/page']),
    ]);
    this.#prepared = { authority, nodeLeaf, ownLeaf, pageDir: await createPage() };
  }

  async remove(): Promise<void> {
    await rm(path.resolve(this.#ready.pageDir, '../..'), { recursive: true });
  }

  get #ready(): Prepared {
    if (this.#prepared === null) throw new Error('the rig is not prepared');
    return this.#prepared;
  }

  get authority(): TestAuthority {
    return this.#ready.authority;
  }

  /** The certificate of `here`. */
  get nodeLeaf(): IssuedLeaf {
    return this.#ready.nodeLeaf;
  }

  /** Starts both nodes and the gateway. */
  async open(): Promise<void> {
    this.node = await this.addNode(this.nodeLeaf);
    this.other = await this.addNode(await this.authority.issue(['spiffe://starling/shared']));
    await this.#openGateway();
  }

  /** Closes everything in reverse order. */
  async close(): Promise<void> {
    for (const close of this.#closing.splice(0).reverse()) await close();
  }

  get gateway(): Gateway {
    if (this.#gateway === null) throw new Error('the rig is not open');
    return this.#gateway;
  }

  /** Starts another node, which is not a target of the gateway yet. */
  async addNode(leaf: IssuedLeaf): Promise<FakeNode> {
    const node = new FakeNode();
    await node.open(leaf, this.authority.root);
    this.#closing.push(() => node.kill());
    return node;
  }

  /** Replaces `here` by a node with this certificate, and restarts the gateway. */
  async replaceNode(leaf: IssuedLeaf): Promise<void> {
    await this.node.kill();
    this.node = await this.addNode(leaf);
    await this.gateway.close();
    await this.#openGateway();
  }

  /** The certificates of the gateway. */
  certificates(): Certificates {
    const { root } = this.authority;
    const { cert, key } = this.#ready.ownLeaf;
    return {
      chainPem: cert,
      keyPem: key,
      rootsPem: root,
      roots: new TrustedRoots([new X509Certificate(root)]),
      uri: '',
      isShared: false,
      fingerprint: new Uint8Array(32),
      notBeforeMs: Date.now(),
      notAfterMs: Date.now() + 3_600_000,
      lastsUntilMs: Date.now() + 3_600_000,
      authorities: [],
      rebuildAtMs: Number.POSITIVE_INFINITY,
    };
  }

  /** Sends a request on a new connection. */
  request(pathAndQuery: string, options: http.RequestOptions = {}): Promise<HttpResponse> {
    return sendRequest(
      http.request({ host, port: this.gateway.address.port, path: pathAndQuery, agent: false, ...options }),
    );
  }

  openStream(query = '', options: { headers?: Record<string, string>; localAddress?: string } = {}): StreamClient {
    const socket = new WebSocket(`ws://${host}:${this.gateway.address.port}${paths.stream}${query}`, options);
    const messages: StreamClient['messages'] = [];
    socket.on('message', (data: Buffer) =>
      messages.push(JSON.parse(data.toString('utf8')) as StreamClient['messages'][number]),
    );
    socket.on('error', () => undefined);
    this.#closing.push(() => socket.terminate());
    return {
      socket,
      messages,
      closed: new Promise((resolve) => socket.on('close', (code, reason) => resolve([code, reason.toString()]))),
    };
  }

  async #openGateway(): Promise<void> {
    const gateway = await openGateway({
      settings: {
        cluster: 'starling',
        listen: { host, port: 0 },
        targets: [
          { name: 'here', url: this.node.url },
          { name: 'there', url: this.other.url },
        ],
        policyEditor: this.policyEditor,
        allowedHosts: ['page.example', '*.pages.example'],
      },
      certificates: this.certificates(),
      access: this.access,
      plugIn: this.plugIn,
      pageDir: this.#ready.pageDir,
      log: createLog({ level: 'info', format: 'json' }, { write: (line) => void this.logged.push(line) }),
      logLinesDropped: () => 0,
      random: () => 0,
    });
    this.#closing.push(() => gateway.close());
    this.#gateway = gateway;
  }
}

/** Creates the rig of a test file. Every test starts with new nodes and a new gateway. */
export function useGatewayRig(access?: Access): GatewayRig {
  const rig = new GatewayRig();
  rig.access = access;
  beforeAll(() => rig.prepare());
  afterAll(() => rig.remove());
  beforeEach(() => rig.open());
  afterEach(() => rig.close());
  return rig;
}

/** Creates a page like the build does, and a dot file that must not be served. */
async function createPage(): Promise<string> {
  // The path contains a second folder named assets, which must not make all files cacheable.
  const pageDir = path.join(await mkdtemp(path.join(tmpdir(), 'starling-page-')), 'assets', 'page');
  await mkdir(path.join(pageDir, 'assets'), { recursive: true });
  await writeFile(path.join(pageDir, 'index.html'), '<!doctype html>');
  await writeFile(path.join(pageDir, 'assets', 'main-1a2b.js'), 'export {};');
  await writeFile(path.join(pageDir, '.secret'), 'x');
  return pageDir;
}
