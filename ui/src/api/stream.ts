/** The WebSocket to the gateway. Reconnects after a lost connection, and resumes where the last one ended. */
import { paths, type StreamMessage } from '@starling/contract';
import type { StreamState } from '../domain/connection-status.ts';
import { streamKeyField, streamSecretField, urlOf } from './rest.ts';
import { createMessageReader, type MessageReader } from './stream-message.ts';

export interface StreamListener {
  /**
   * Returns the position to resume from (`?resume=`). Null after a snapshot or changes means that they do not apply, and a
   * new snapshot is requested; for other messages the result is ignored.
   */
  readonly message: (message: StreamMessage) => string | null;
  readonly state: (state: StreamState) => void;
}

export interface Stream {
  close(): void;
}

const minBackoffMs = 500;
const maxBackoffMs = 10_000;
/** Long, because the next connection takes the place of another page. */
const evictedBackoffMs = 60_000;
/** Close code of a page that the gateway disconnects because too many are open. */
const tryAgainLater = 1013;
/** A connection without messages for this long counts as dead. Covers several sample intervals of a very large network. */
const idleTimeoutMs = 30_000;
/** After failures, the first message may take this many times longer: on a slow link, a large snapshot needs minutes. */
const maxTimeoutFactor = 16;

/** @param pageUrl such as `http://127.0.0.1:8080/` */
export function openStream(
  pageUrl: string,
  from: string | null,
  listener: StreamListener,
  readMessage: MessageReader = createMessageReader(),
): Stream {
  let socket: WebSocket | null = null;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let resume: string | null = null;
  let failures = 0;
  let closed = false;

  const connect = () => {
    const url = new URL(
      urlOf(paths.stream, from, {
        ...streamKeyField,
        ...streamSecretField(),
        ...(resume !== null && { resume }),
      }),
      pageUrl,
    );
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const opened = new WebSocket(url);
    socket = opened;
    let hasOpened = false;
    opened.onopen = () => {
      hasOpened = true;
      resetIdleTimer(opened, idleTimeoutMs * Math.min(2 ** failures, maxTimeoutFactor));
    };
    opened.onmessage = (event) => {
      if (socket !== opened) return;
      resetIdleTimer(opened);
      const parsed = readMessage(event.data);
      if (parsed.verdict === 'unknown') return;
      if (parsed.verdict === 'malformed') return restart(opened, 'protocol-error');
      const { message } = parsed;
      listener.state('open');
      const next = listener.message(message);
      if (message.type !== 'snapshot' && message.type !== 'changes') return;
      if (next === null) return restart(opened, 'reconnecting');
      // A snapshot alone does not reset the back-off: the message after it may be malformed every time.
      if (message.type === 'changes') failures = 0;
      resume = next;
    };
    opened.onclose = ({ code }) => {
      if (socket !== opened) return;
      if (code === tryAgainLater) reconnect('evicted');
      else reconnect(hasOpened ? 'reconnecting' : 'refused');
    };
    resetIdleTimer(opened);
  };

  /** Requests a new snapshot, which only a new connection provides. */
  const restart = (opened: WebSocket, state: StreamState) => {
    resume = null;
    reconnect(state);
    opened.close();
  };

  const resetIdleTimer = (watched: WebSocket, timeoutMs = idleTimeoutMs) => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      watched.close();
      // close() waits for an answer, which a dead connection never gives.
      if (socket === watched) reconnect();
    }, timeoutMs);
  };

  const reconnect = (state: StreamState = 'reconnecting') => {
    clearTimeout(timer);
    socket = null;
    if (closed) return;
    listener.state(state);
    const backoffMs = state === 'evicted' ? evictedBackoffMs : Math.min(maxBackoffMs, minBackoffMs * 2 ** failures);
    failures = Math.min(failures + 1, 10);
    // With jitter, so that many pages do not reconnect at the same time.
    timer = setTimeout(connect, backoffMs * (0.5 + Math.random() / 2));
  };

  listener.state('connecting');
  connect();
  return {
    close: () => {
      closed = true;
      clearTimeout(timer);
      const last = socket;
      socket = null;
      last?.close();
    },
  };
}
