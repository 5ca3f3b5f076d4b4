import { webSocketCloseCodes } from '@starling/http';
import type { RawData, WebSocket } from 'ws';
import { gatewayLimits } from './gateway-limits.ts';
import type { PageStream } from './page-stream.ts';
import { retryDelayMs } from './retry-delay.ts';
import { type Target, certificateRefusedReason, connectionErrorReason } from './target.ts';

export interface RelayOptions {
  readonly target: Target;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  /** Called when a stream from the node ends, unless this gateway ended it. */
  readonly onLost: (target: Target) => void;
}

/** A stream from the node, and the pages that get its messages. */
interface Feed {
  readonly socket: WebSocket;
  readonly pages: Set<PageStream>;
  /** `<session>:<sequence>` of the last message. */
  position: string | null;
  activityMs: number;
}

const livenessIntervalMs = 5_000;
/**
 * Session and sequence in a message of a node. They are among the first properties, and text before them cannot imitate
 * them because JSON escapes quotes.
 */
const positionPattern = /"session":"([0-9a-f]{16})","sequence":(\d{1,15})/;
const positionMaxCharacters = 1_024;

/**
 * Relays one stream of a node to all its pages. A new page needs a snapshot, so it starts on a second stream. A node sends
 * the same messages on all streams: as soon as both are at the same position, the second one is closed and its pages
 * continue on the first. A page that reads too slowly leaves its stream, and resumes in the same way when it has caught up.
 *
 * If the node becomes unreachable, the pages stay connected: the relay reports the state of the node, reconnects with
 * back-off, and resumes where it stopped.
 */
export class Relay {
  readonly pages = new Set<PageStream>();
  readonly #options: RelayOptions;
  #target: Target;
  /** One, or two while pages join. */
  readonly #feeds: Feed[] = [];
  /** Pages that need a stream. */
  readonly #waiting = new Set<PageStream>();
  #failures = 0;
  #retryTimer: NodeJS.Timeout | undefined;
  #livenessTimer: NodeJS.Timeout | undefined;

  constructor(options: RelayOptions) {
    this.#options = options;
    this.#target = options.target;
  }

  /** Continues with the stream of another node, which begins with a snapshot. */
  show(target: Target): void {
    if (target === this.#target) return;
    this.#target = target;
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    this.#failures = 0;
    for (const page of this.pages) page.position = null;
    for (const { socket, pages } of this.#feeds.splice(0)) {
      for (const page of pages) this.#waiting.add(page);
      socket.terminate();
    }
    this.#connect();
  }

  add(page: PageStream): void {
    this.#livenessTimer ??= setInterval(() => this.#checkLiveness(), livenessIntervalMs).unref();
    this.pages.add(page);
    page.onClose(() => this.#remove(page));
    if (this.#retryTimer !== undefined) page.report(this.#target.upstream);
    this.#join(page);
  }

  /** Reopens the streams from the node with the current certificates. The pages do not notice. */
  reconnect(): void {
    for (const { socket } of this.#feeds) socket.close(webSocketCloseCodes.serviceRestart, 'certificates were renewed');
  }

  /** Closes all pages. */
  close(code: number, reason: string): void {
    for (const page of this.pages) {
      this.#remove(page);
      page.close(code, reason);
    }
  }

  #join(page: PageStream): void {
    this.#waiting.add(page);
    this.#connect();
  }

  #remove(page: PageStream): void {
    this.pages.delete(page);
    this.#waiting.delete(page);
    for (const feed of [...this.#feeds]) if (feed.pages.delete(page) && feed.pages.size === 0) this.#end(feed);
    if (this.pages.size > 0) return;
    clearTimeout(this.#retryTimer);
    clearInterval(this.#livenessTimer);
    this.#retryTimer = this.#livenessTimer = undefined;
    this.#failures = 0;
  }

  /** Opens a stream for all waiting pages. */
  #connect(): void {
    if (this.#waiting.size === 0 || this.#feeds.length > 1 || this.#retryTimer !== undefined) return;
    const pages = new Set(this.#waiting);
    this.#waiting.clear();
    const [position = null, ...others] = new Set([...pages].map((page) => page.position));
    const socket = this.#target.openStream(others.length === 0 ? position : null);
    const feed: Feed = { socket, pages, position: null, activityMs: performance.now() };
    this.#feeds.push(feed);
    let reason: string | null = null;
    socket.on('open', () => (reason = 'the connection to it was lost.'));
    socket.on('ping', () => this.#onActivity(feed));
    socket.on('message', (data, isBinary) => this.#onMessage(feed, data, isBinary));
    socket.on('unexpected-response', (_request, response) => {
      reason = describeRefusal(response.statusCode);
      if (response.statusCode === 400) for (const page of feed.pages) page.position = null;
      socket.terminate();
    });
    socket.on('error', (error) => (reason ??= connectionErrorReason(error)));
    socket.on('close', (code) => {
      if (code === webSocketCloseCodes.goingAway) reason = 'it was stopped.';
      this.#onClosed(feed, code, reason ?? 'it does not answer.');
    });
  }

  #onActivity(feed: Feed): void {
    if (!this.#feeds.includes(feed)) return;
    feed.activityMs = performance.now();
    this.#target.markReachable();
  }

  #onMessage(feed: Feed, data: RawData, isBinary: boolean): void {
    if (!this.#feeds.includes(feed)) return;
    if (isBinary || !Buffer.isBuffer(data))
      return feed.socket.close(webSocketCloseCodes.unsupportedData, 'messages are text');
    const [, session, sequence] = positionPattern.exec(data.toString('latin1', 0, positionMaxCharacters)) ?? [];
    if (session !== undefined) feed.position = `${session}:${sequence}`;
    this.#failures = 0;
    this.#onActivity(feed);
    for (const page of [...feed.pages]) {
      page.position = feed.position;
      page.forward(data, this.#target.upstream, () => this.#onFlushed(page));
      if (page.bufferedBytes > gatewayLimits.maxBufferedBytes) feed.pages.delete(page);
    }
    if (feed.pages.size === 0) this.#end(feed);
    this.#mergeFeeds();
  }

  #mergeFeeds(): void {
    const [first, second] = this.#feeds;
    if (first === undefined || second === undefined) return;
    if (first.position === null || first.position !== second.position) return;
    for (const page of second.pages) first.pages.add(page);
    this.#end(second);
  }

  /** A page without a stream was too slow. It resumes when its buffer has drained. */
  #onFlushed(page: PageStream): void {
    if (!this.pages.has(page) || page.bufferedBytes > gatewayLimits.resumeBufferedBytes) return;
    if (!this.#waiting.has(page) && !this.#feeds.some(({ pages }) => pages.has(page))) this.#join(page);
  }

  /** Closes a stream that no page needs. */
  #end(feed: Feed): void {
    this.#feeds.splice(this.#feeds.indexOf(feed), 1);
    feed.socket.terminate();
    this.#connect();
  }

  #onClosed(feed: Feed, code: number, reason: string): void {
    if (!this.#feeds.includes(feed)) return;
    this.#feeds.splice(this.#feeds.indexOf(feed), 1);
    for (const page of feed.pages) this.#waiting.add(page);
    const { random, onLost } = this.#options;
    const target = this.#target;
    onLost(target);
    // The node or this gateway renewed its certificates. Reconnect at once, without telling the pages.
    if (code === webSocketCloseCodes.serviceRestart && feed.position !== null) return this.#connect();
    target.markUnreachable(reason);
    // Repeated for every failed attempt, because a page considers a silent stream dead.
    for (const page of this.#waiting) page.report(target.upstream);
    clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(
      () => {
        this.#retryTimer = undefined;
        this.#connect();
      },
      retryDelayMs(this.#failures, random),
    );
    this.#failures += 1;
  }

  #checkLiveness(): void {
    for (const { socket, activityMs } of [...this.#feeds])
      if (performance.now() - activityMs > gatewayLimits.upstreamSilenceMs) socket.terminate();
    for (const page of [...this.pages]) page.check();
    const [first, second] = this.#feeds;
    if (first === undefined || second === undefined || this.#waiting.size === 0) return;
    // The streams did not reach the same position. All others wait for that, so the pages of the first start again.
    for (const page of first.pages) this.#waiting.add(page);
    first.pages.clear();
    this.#end(first);
  }
}

function describeRefusal(status: number | undefined): string {
  if (status === 403) return certificateRefusedReason;
  if (status === 503) return 'it has too many open streams. Close an unused page, or select another node.';
  return `it rejected the stream with status ${status ?? 0}.`;
}
