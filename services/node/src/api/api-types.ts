import type { RouteHandlers } from '@starling/contract';
import type { HostPort } from '@starling/runtime';
import type { TlsCertificates } from '@starling/runtime/certificates';
import type { PlugIn, RunningMode } from '@starling/telemetry/feature';
import type { NodeHandlerOptions } from './node-handlers.ts';

export interface ApiOptions extends NodeHandlerOptions, Pick<RunningMode, 'plugInHandlers'> {
  /** The routes that features serve. */
  readonly handlers: Partial<RouteHandlers>;
  /** Absent without a plug-in. */
  readonly loadPlugInApi?: PlugIn['loadApi'] | undefined;
  /** Waits for the writes of these files of the data directory, and resolves to the files that are not saved. */
  readonly unsavedAmong: (names: readonly string[]) => Promise<string[]>;
  /** Called for each request except health checks, and regularly while a stream is open. */
  readonly onRead?: () => void;
  /** Otherwise only a gateway and the certificate of this node can read its connections. */
  readonly showsConnectionsToMembers?: boolean;
  /** Otherwise only a gateway and the certificate of this node can change something. */
  readonly allowsActionsOfMembers?: boolean;
  /** The keys of clients that an operator has revoked. */
  readonly revoked?: { hasLeaf(leaf: Uint8Array | undefined): boolean; onChange(listener: () => void): void };
  readonly listen: HostPort;
  /** Called at the start and by `reload`. Returns null for plain HTTP, which requires a loopback address. */
  readonly tls: () => (TlsCertificates & { readonly notAfterMs?: number }) | null;
  readonly log: { error(fields: object, text: string): void };
}

export interface Api {
  /** With the actual port if port 0 was requested. */
  readonly address: HostPort;
  /** Number of open streams. */
  readonly streams: number;
  /** Loads the current certificates and restarts the streams. A change of the roots closes all connections. */
  reload(): void;
  /** Closes streams with code 1001, and all connections. */
  close(): Promise<void>;
}
