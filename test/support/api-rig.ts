/** The API of a node for tests over real connections. The node knows itself and one other node. */
import http from 'node:http';
import https from 'node:https';
import { paths } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { afterEach, beforeAll, beforeEach } from 'vitest';
import WebSocket from 'ws';
import { startApi } from '../../services/node/src/api/api.ts';
import { telemetryKinds } from '../../services/telemetry/src/telemetry-kinds.ts';
import { NetworkState, type NetworkStateOptions } from '../../services/telemetry/src/view/network-state.ts';
import { type IssuedLeaf, type TestAuthority, createTestAuthority } from './authority.ts';
import { FakeCore } from './fake-core.ts';
import { sendRequest } from './http-response.ts';
import type { Api, ApiOptions } from '../../services/node/src/api/api-types.ts';

export const host = '127.0.0.1';
/** The answering node. */
export const selfId: NodeId = 'aa'.repeat(32);
/** The other node in its view. */
export const other: NodeId = 'bb'.repeat(32);
export const clock = { now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }) };

type RequestOptions = https.RequestOptions & { readonly plain?: boolean; readonly body?: string };

/** Created once per test file, because it is slow. */
interface Prepared {
  readonly authority: TestAuthority;
  readonly serverLeaf: IssuedLeaf;
  readonly clientLeaf: IssuedLeaf;
}

export class ApiRig {
  /** The kinds of records of the view that `resetView` creates. */
  kinds: NetworkStateOptions['kinds'] = telemetryKinds;
  view = createView(this.kinds);
  #prepared: Prepared | null = null;
  #api: Api | null = null;
  readonly #closing: (() => Promise<void> | void)[] = [];

  async prepare(): Promise<void> {
    const authority = await createTestAuthority();
    const [serverLeaf, clientLeaf] = await Promise.all([
      authority.issue([`spiffe://starling/node/${selfId}`]),
      authority.issue(['spiffe://starling/gateway/page']),
    ]);
    this.#prepared = { authority, serverLeaf, clientLeaf };
  }

  resetView(): void {
    this.view = createView(this.kinds);
  }

  /** Starts the API, by default with mutual TLS and without a plug-in. */
  async open(changes: Partial<ApiOptions> = {}): Promise<void> {
    const api = await startApi({
      view: this.view,
      dismiss: () => undefined,
      unsavedAmong: () => Promise.resolve([]),
      onViewed: () => undefined,
      handlers: {},
      listen: { host, port: 0 },
      tls: () => this.certificates(),
      cluster: 'starling',
      version: '0.1.0',
      clock,
      log: { error: () => undefined },
      ...changes,
    });
    this.onClose(() => api.close());
    this.#api = api;
  }

  /** Registers a cleanup for the end of the test. */
  onClose(close: () => Promise<void> | void): void {
    this.#closing.push(close);
  }

  /** Runs the cleanups in reverse order. */
  async close(): Promise<void> {
    for (const close of this.#closing.splice(0).reverse()) await close();
  }

  get #ready(): Prepared {
    if (this.#prepared === null) throw new Error('the rig is not prepared');
    return this.#prepared;
  }

  get authority(): TestAuthority {
    return this.#ready.authority;
  }

  get api(): Api {
    if (this.#api === null) throw new Error('the rig is not open');
    return this.#api;
  }

  get port(): number {
    return this.api.address.port;
  }

  /** The default certificates of the API. */
  certificates(): TlsCertificates {
    const { cert, key } = this.#ready.serverLeaf;
    return { chainPem: cert, keyPem: key, rootsPem: this.authority.root };
  }

  /** TLS options of a client. It does not check the host name, since certificates of nodes contain none. */
  clientTls(leaf = this.#ready.clientLeaf) {
    return { ca: this.authority.root, cert: leaf.cert, key: leaf.key, checkServerIdentity: () => undefined };
  }

  /** Sends a request on a new connection, by default with the client certificate. The body of the response is parsed. */
  async request(path: string, options: RequestOptions = {}) {
    const common = { host, port: this.port, path, agent: false as const, ...options };
    const request = options.plain === true ? http.request(common) : https.request({ ...this.clientTls(), ...common });
    const { status, headers, text } = await sendRequest(request, options.body);
    return {
      status,
      headers,
      type: headers['content-type'] ?? '',
      body: (text === '' ? null : JSON.parse(text)) as unknown,
    };
  }

  stream(query = '', leaf?: IssuedLeaf): WebSocket {
    const socket = new WebSocket(`wss://${host}:${this.port}${paths.stream}${query}`, {
      agent: new https.Agent(this.clientTls(leaf)),
    });
    this.onClose(() => socket.terminate());
    return socket;
  }
}

/** Creates the rig of a test file. Every test starts with a new view. */
export function useApiRig(): ApiRig {
  const rig = new ApiRig();
  beforeAll(() => rig.prepare());
  beforeEach(() => rig.resetView());
  afterEach(() => rig.close());
  return rig;
}

function createView(kinds: NetworkStateOptions['kinds']): NetworkState {
  const core = new FakeCore();
  const view = new NetworkState({
    self: selfId,
    name: 'here',
    kinds,
    clock,
    sampleIntervalMs: () => 1_000,
    bundlesOf: (id) => core.bundlesOf(id),
    peerStatistics: () => null,
  });
  const metrics = [{ name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' as const, exponent: -2 }];
  for (const origin of [selfId, other]) {
    const now = clock.now();
    const records = {
      sequence: 1,
      descriptor: { name: 'plover', version: '1', labels: { zone: 'a' }, metrics, slowMetrics: [] },
      sample: { descriptorSequence: 1, multiples: [42] },
    };
    view.onEvent(core.merge({ ...records, origin, via: origin === selfId ? null : other }, now.monotonicMs), now);
    view.onEvent({ type: 'member-changed', origin, state: 'alive', previous: null, incarnation: 1 }, now);
  }
  return view;
}
