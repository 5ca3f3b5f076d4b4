/** The interface for a type of notification service, such as Slack. Each type has a file in `receivers/`. */
import type { ChatMoves, ReceiverRequest } from '../../core/feature/receiver-transport.ts';
import type { Notification, MessageContext } from './message.ts';

export interface Receiver {
  /** The name of the service type, which users write as an address prefix, as in `slack:https://...`. */
  readonly type: string;
  /** Returns true if a URL without a type prefix belongs to this notification service. */
  readonly recognizes?: (url: URL) => boolean;
  /** The minimum time between two requests to the service, to respect its rate limit. */
  readonly paceMs: number;
  /** Whether the service resolves an alert by itself unless the alert is sent again regularly. */
  readonly needsReminders?: boolean;
  /** Whether firing and resolved problems must be sent in separate messages. */
  readonly hasOneStatus?: boolean;
  /** Whether a message can hold only one problem. Such a service keeps an alert for each problem that it was sent. */
  readonly hasOneProblem?: boolean;
  /** Whether the service is a program that gets every finding. People get only the cause, with a list of its victims. */
  readonly getsEveryFinding?: boolean;
  /**
   * True if the service may confirm a message with an HTML page. Otherwise such a page is taken for a proxy's login.
   */
  readonly mayAnswerWithPage?: boolean;
  /** Present if a chat of this service can get a new id. */
  readonly moves?: ChatMoves;
  /** Adds the API path or parameters that the user may have left out of the service's URL. */
  readonly completeUrl?: (url: URL) => void;
  /**
   * Validates the service's URL, and returns an error message or null. The message must not quote the URL, which may be
   * secret.
   */
  readonly addressError?: (url: URL) => string | null;
  /**
   * Like `addressError`, for a mistake that an existing `node.env` may hold. A node with such a URL starts and reports the
   * mistake, so that an upgrade needs no action. Only the commands that set a new address reject the URL.
   */
  readonly addressWarning?: (url: URL) => string | undefined;
  /**
   * Builds the request for a notification. This pure function must escape all text and respect the service's size
   * limit.
   */
  readonly request: (message: Notification, context: MessageContext, url?: URL) => ReceiverRequest;
}

export function jsonRequest(body: unknown): ReceiverRequest {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}
