/** One end of a transport that keeps what it is told, for tests. */
import type { Channel, ConnectionEndCause, ConnectionId } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import type {
  Rejection,
  Transport,
  TransportListener,
  TransportOptions,
} from '../../services/network/src/transport/transport.ts';
import { openTransport } from '../../services/network/src/transport/dual-transport.ts';
import { openQuicTransport } from '../../services/network/src/transport/quic-transport.ts';
import { loadQuiche } from '../../services/network/src/transport/quiche.ts';
import { openTcpTransport } from '../../services/network/src/transport/tcp-transport.ts';
import type { IssuedLeaf, TestAuthority } from './authority.ts';
import { eventually } from './eventually.ts';

export type OpenedConnection = Parameters<TransportListener['onOpened']>[0];

export class RecordingListener implements TransportListener {
  readonly opened: OpenedConnection[] = [];
  readonly failed: { readonly address: string; readonly reason: string; readonly rejection?: Rejection }[] = [];
  readonly closed: {
    readonly connection: ConnectionId;
    readonly reason: string;
    readonly cause: ConnectionEndCause | null;
  }[] = [];
  readonly messages: { readonly connection: ConnectionId; readonly channel: Channel; readonly bytes: Uint8Array }[] =
    [];
  sent = 0;

  onOpened(opened: OpenedConnection): void {
    this.opened.push(opened);
  }
  onDialFailed(_connection: ConnectionId, address: string, reason: string, rejection?: Rejection): void {
    this.failed.push({ address, reason, ...(rejection && { rejection }) });
  }
  onClosed(connection: ConnectionId, reason: string, cause: ConnectionEndCause | null): void {
    this.closed.push({ connection, reason, cause });
  }
  onMessage(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    this.messages.push({ connection, channel, bytes });
  }
  onSent(_connection: ConnectionId, count: number): void {
    this.sent += count;
  }
}

export interface TransportEndpoint {
  readonly transport: Transport;
  readonly listener: RecordingListener;
}

export const testCluster = 'test';

export function credentialsOf(leaf: IssuedLeaf, ...authorities: readonly TestAuthority[]): TlsCertificates {
  return { chainPem: leaf.cert, keyPem: leaf.key, rootsPem: authorities.map((authority) => authority.root).join('\n') };
}

let leafCount = 0;

/** A leaf of the form for nodes, of a name of its own. */
export function leafUri(): string {
  leafCount += 1;
  return `spiffe://${testCluster}/leaf/n${leafCount}`;
}

/** `both` is what nodes use. */
export type Protocol = keyof typeof openers;

/** Whether this platform has the QUIC library. */
export const hasQuic = await loadQuiche().then(
  () => true,
  () => false,
);

const openers = {
  QUIC: openQuicTransport,
  TCP: openTcpTransport,
  both: (options: TransportOptions) => openTransport(options, 'auto'),
};

export interface EndpointOptions {
  readonly endOfTrust?: (chain: readonly Uint8Array[]) => number | null;
  readonly host?: string;
  readonly watchesPorts?: boolean;
  /** By default QUIC, if there is any. */
  readonly protocol?: Protocol;
}

/** An end on a free port of 127.0.0.1, or of another address of this machine. The credentials may be exchanged while it runs. */
export async function openEndpoint(
  credentials: TlsCertificates | (() => TlsCertificates),
  options: EndpointOptions = {},
): Promise<TransportEndpoint> {
  const listener = new RecordingListener();
  const transport = await openers[options.protocol ?? (hasQuic ? 'QUIC' : 'TCP')]({
    quicObstacle: null,
    host: options.host ?? '127.0.0.1',
    port: 0,
    cluster: testCluster,
    certificates: typeof credentials === 'function' ? credentials : () => credentials,
    trustedUntilMs: options.endOfTrust ?? (() => Number.POSITIVE_INFINITY),
    listener: listener,
    watchesPorts: options.watchesPorts,
  });
  return { transport, listener };
}

/** Dials and waits until both ends are open. */
export async function connect(
  from: TransportEndpoint,
  to: TransportEndpoint,
): Promise<{ readonly out: OpenedConnection; readonly in: OpenedConnection }> {
  const before = { out: from.listener.opened.length, in: to.listener.opened.length };
  from.transport.dial(to.transport.address);
  return eventually('both ends are open', () => {
    const [out, incoming] = [from.listener.opened[before.out], to.listener.opened[before.in]];
    return out !== undefined && incoming !== undefined ? { out, in: incoming } : undefined;
  });
}
