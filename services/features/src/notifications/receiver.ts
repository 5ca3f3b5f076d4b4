/** A kind of service that takes notifications. Each has a file in `receivers/`, and a line in its `index.ts`. */
import type { Notification, MessageContext } from './message.js';

export interface ReceiverRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** A further request that belongs to the same message. */
  readonly next?: ReceiverRequest;
}

export interface Receiver {
  /** The prefix of an address, as in `slack:https://...`. */
  readonly type: string;
  /** Whether an address without a prefix belongs to this service. */
  readonly recognizes?: (url: URL) => boolean;
  /** The least time between two requests. */
  readonly paceMs: number;
  /** Whether the service resolves an alert by itself unless the alert is sent again regularly. */
  readonly needsReminders?: boolean;
  /** Whether firing and resolved problems must be sent in separate messages. */
  readonly hasOneStatus?: boolean;
  /** Whether a message can hold only one problem. */
  readonly hasOneProblem?: boolean;
  /**
   * Whether the service may confirm a message with a page of HTML. Otherwise such a page comes from a proxy's login.
   */
  readonly mayAnswerWithPage?: boolean;
  /** Completes the address that the user gave. */
  readonly completeUrl?: (url: URL) => void;
  /** Returns what the completed address lacks, or null. The text must not repeat any part of the address. */
  readonly addressError?: (url: URL) => string | null;
  /** A pure function. It escapes all text, and stays within the size that the service takes. */
  readonly request: (message: Notification, context: MessageContext, url?: URL) => ReceiverRequest;
}

export function jsonRequest(body: unknown): ReceiverRequest {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}
