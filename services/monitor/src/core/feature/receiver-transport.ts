/** The interface through which notifications leave the node. */
import type { StoredFile, StoredFileOptions } from '@starling/runtime';
import type { FeatureContext } from './feature.ts';

export interface NamedAddress {
  /**
   * A unique display name for the notification address, made of the receiver's name or type, and its host. The name
   * contains no secret.
   */
  readonly name: string;
  /**
   * Returns the address's URL. This is a function, so that the secret URL does not appear when the settings are logged.
   */
  readonly url: () => URL;
}

/** An address, together with what the transport must know about the service behind the address. */
export interface Destination extends NamedAddress {
  readonly receiver: { readonly type: string; readonly mayAnswerWithPage?: boolean; readonly moves?: ChatMoves };
  /** Why the service will reject or misdirect the messages to this address. The text contains no part of the URL. */
  readonly warning?: string | undefined;
}

/** How to follow a chat that has got a new id. */
export interface ChatMoves {
  /** Returns the new id that the body of a rejection names, or null if the body names none. */
  readonly newIdIn: (answer: string) => string | null;
  /** Returns the request with the address at which it reaches the chat with this id. */
  readonly redirect: (request: ReceiverRequest, url: URL, id: string) => ReceiverRequest & { readonly url: URL };
}

export interface ReceiverRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** True if the body holds the parameters of the address, so that the URL is sent without them. */
  readonly omitsQuery?: boolean;
  /** A second request to send after this request, for a message that needs two. */
  readonly next?: ReceiverRequest;
}

export interface ClientSettings {
  readonly notify: readonly Destination[];
  readonly notifyHeartbeat: NamedAddress | null;
  readonly notifyCaFile: string | null;
  readonly notifyHeadersFile: string | null;
  readonly probes: boolean;
}

export interface ReceiverContext extends Pick<
  FeatureContext<ClientSettings>,
  'settings' | 'self' | 'log' | 'scheduler'
> {
  readonly storage: (file: StoredFileOptions) => StoredFile;
}

/** Everything by which notifications leave the node. A test replaces the transport, and then no socket is opened. */
export interface ReceiverTransport {
  /**
   * Sends a prepared notification to its receiver.
   * @throws DeliveryError
   */
  send(sink: Destination, request: ReceiverRequest): Promise<void>;
  /**
   * Requests the heartbeat address with GET.
   * @throws DeliveryError
   */
  call(address: NamedAddress): Promise<void>;
  /** Resolves to false if no connection to the receiver can be made. Sends nothing, and never rejects. */
  reaches?(sink: Destination): Promise<boolean>;
  /** Returns true if the receiver was last known at a private address, as in the LAN or in the cluster of this node. */
  isLocal?(sink: Destination): boolean;
  /**
   * Returns a failure that `send` has not thrown, or null: the last mail reached only some of its recipients, or the
   * address has a warning and has not yet taken a message.
   */
  partialFailure?(name: string): string | null;
  /** Loads the HTTP and mail libraries in advance, as far as the configured addresses need them. */
  prepare?(): void;
  close?(): Promise<void>;
}
