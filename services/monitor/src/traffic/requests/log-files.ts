/**
 * Follows the access logs of one server. Starling's probes add a line a minute to the log of each site. So a log that stays
 * empty is not written, as after a rotation without a reopening, and is a gap instead of a count of zero.
 */
import { basename } from 'node:path/posix';
import { withoutAddresses } from '../../platform/foreign-text.ts';
import { type OpenFile, reasonOf } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import type { Counter, CounterLabel, CountGap, CountSource, SourceReading } from './counts.ts';
import { splitIntoSteps } from './late-lines.ts';
import { LogCounter } from './log-counter.ts';
import type { SiteNames } from './site-names.ts';

export interface DeclaredLog {
  readonly path: string;
  /** The format in the notation of nginx. */
  readonly format: string;
  readonly sites: readonly SiteNames[];
  /** True if the server collects lines in a buffer, so that a step without new lines may still have had requests. */
  readonly isBuffered?: boolean;
  /** True if a site of the log answers with status 503 when a client exceeds a limit. */
  readonly hasRateLimit?: boolean;
}

type LineWriter = (lines: string) => unknown;

const fileTimeoutMs = 20_000;
/** The logs of a router are read up to this size in each step, which is about 9,000 lines a second. */
export const maxLogBytes = 64 * 1_024 * 1_024;
const minBytesPerLog = 256 * 1_024;
const readBytes = 1_024 * 1_024;
/** V8 allocates a text below 128 KiB cheaply, among the young objects. */
const pieceBytes = 96 * 1_024;
const maxLineLength = 65_536;
/** Two probes of each site fall into this many steps. */
const silentSteps = 4;
const systemFolder = '/var/log';
export const flood: CountGap = {
  reason: 'limit',
  text: 'the log grows too fast, so only its latest lines are counted',
};

export function filesSource(
  logs: readonly DeclaredLog[],
  planGap: CountGap | undefined,
  machine: Machine,
): CountSource {
  const followers = logs.map((log) => new LogFollower(log, machine));
  return {
    read: async (isProbed = (): boolean => false) => {
      const readings = new Map<LogFollower, SourceReading>();
      let leftBytes = maxLogBytes;
      for (const follower of followers) {
        readings.set(follower, await follower.read(Math.max(minBytesPerLog, leftBytes)));
        leftBytes -= follower.lastBytes;
      }
      markUnwrittenLogs(followers, isProbed);
      const counters: Counter[] = [];
      const gaps: CountGap[] = [];
      for (const [{ unwrittenGap }, reading] of readings) {
        if (unwrittenGap === undefined) counters.push(...reading.counters);
        const gap = reading.gap ?? unwrittenGap;
        if (gap !== undefined) gaps.push(gap);
      }
      const fits = gaps.every((gap) => gap === flood) && followers.every(({ fitsLatestLine }) => fitsLatestLine);
      return {
        counters,
        gap: gaps.find(({ isFault }) => isFault) ?? gaps[0] ?? planGap,
        isConfirmed: fits && followers.some(({ lastBytes }) => lastBytes > 0),
        isUndecided: followers.some(({ isUndecided }) => isUndecided),
      };
    },
  };
}

/** A site may have a second log, as for its redirect to HTTPS, and its probes then need to show in only one log. */
function markUnwrittenLogs(followers: readonly LogFollower[], isProbed: (label: CounterLabel) => boolean): void {
  const silent = followers.filter(({ isSilent, unwrittenGap }) => isSilent && unwrittenGap === undefined);
  if (silent.length === 0) return;
  const loggedNames = new Set(followers.flatMap(({ isSilent, log }) => (isSilent ? [] : log.sites.flat())));
  const lacksProbes = (hosts: SiteNames): boolean =>
    !hosts.some((host) => loggedNames.has(host)) && isProbed({ hosts });
  for (const follower of silent) if (follower.log.sites.some(lacksProbes)) follower.markUnwritten();
}

/** Follows one file through rotations. The lines that the old file got in its last seconds are lost. */
class LogFollower {
  /** The number of bytes of the last read. */
  lastBytes = 0;
  /** Present from the moment at which the probes were missed until the log grows again. */
  unwrittenGap: CountGap | undefined;
  readonly log: DeclaredLog;
  readonly #name: string;
  readonly #machine: Machine;
  readonly #counter: LogCounter;
  #position: { readonly inode: number; readonly offset: number } | undefined;
  #emptySteps = 0;
  #hasGrown = false;

  constructor(log: DeclaredLog, machine: Machine) {
    this.log = log;
    this.#name = withoutAddresses(basename(log.path));
    this.#machine = machine;
    this.#counter = new LogCounter(log.path, log.format, log.sites, log.hasRateLimit);
  }

  get isSilent(): boolean {
    return this.#emptySteps >= silentSteps;
  }

  get isUndecided(): boolean {
    return !this.#hasGrown && !this.isSilent;
  }

  get fitsLatestLine(): boolean {
    return this.#counter.fitsLatestLine;
  }

  /** A log that has never shown a probe may leave out the probed path on purpose, so its silence is no loss. */
  markUnwritten(): void {
    const isBuffered = this.log.isBuffered === true;
    this.unwrittenGap = {
      reason: 'requests-uncounted',
      text: `${this.#name} ${isBuffered ? 'is buffered, so its lines arrive late' : "does not show Starling's probes"}`,
      isFault: this.#counter.hasReadProbe && !isBuffered,
    };
  }

  async read(maxBytes: number): Promise<SourceReading> {
    const name = this.#name;
    const isFirst = this.#position === undefined;
    this.lastBytes = 0;
    try {
      const stepCount = this.log.isBuffered === true ? this.#emptySteps + 1 : 1;
      let lateLines = '';
      const isCut = await this.#readNewLines(maxBytes, (lines) =>
        stepCount > 1 ? (lateLines += lines) : this.#counter.write(lines),
      );
      if (!isFirst) this.#noteGrowth(this.lastBytes > 0);
      const isWaiting = this.log.isBuffered === true && this.lastBytes === 0;
      const counters = isWaiting ? [] : this.#take(splitIntoSteps(lateLines, stepCount));
      if (this.#counter.hasUnknownFormat)
        return { counters: [], gap: { reason: 'log-format', text: `${name} has an unknown format`, isFault: true } };
      return { counters: isFirst ? [] : counters, gap: isCut ? flood : undefined };
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const words = { EACCES: 'is closed to the node', ELOOP: 'is a link', ENOENT: 'does not exist' };
      const text = `${name} ${(words as Record<string, string>)[code ?? ''] ?? `cannot be read: ${reasonOf(error)}`}`;
      // A server creates the log of a new site only when it loads the site.
      return { counters: [], gap: { reason: 'requests-unreadable', text, isFault: !isFirst || code !== 'ENOENT' } };
    }
  }

  /** Ends one step after each text. */
  #take(texts: readonly string[]): Counter[] {
    const steps = texts.map((text) => {
      this.#counter.write(text);
      return this.#counter.take();
    });
    return (steps.pop() ?? []).map((counter, index) =>
      steps.length === 0 ? counter : { ...counter, earlier: steps.flatMap((step) => step[index]?.counts ?? []) },
    );
  }

  #noteGrowth(hasGrown: boolean): void {
    this.#hasGrown ||= hasGrown;
    this.#emptySteps = hasGrown ? 0 : this.#emptySteps + 1;
    if (hasGrown) this.unwrittenGap = undefined;
  }

  /** Returns true if lines were skipped. No link is followed, because the server's user may own the folder of the log. */
  async #readNewLines(maxBytes: number, write: LineWriter): Promise<boolean> {
    const { host, root } = this.#machine;
    const known = this.#position;
    // Most logs of a server with many sites have no new line, and opening a file costs five calls.
    const seen = known && (await host.statAsync(root + this.log.path));
    if (seen !== undefined && seen.ino === known?.inode && seen.size === known.offset) return false;
    const trustedFolder = this.log.path.startsWith(`${systemFolder}/`) ? systemFolder : '/';
    const file = await host.openFile(root + this.log.path, root + trustedFolder);
    try {
      const status = await file.stat();
      if (!status.isFile()) throw new Error('it is no regular file');
      const { ino: inode, size } = status;
      const unread = known === undefined ? size : known.inode === inode && known.offset <= size ? known.offset : 0;
      const start = Math.max(unread, size - maxBytes);
      this.#position = { inode, offset: size };
      this.lastBytes = size - start;
      if (start === size) return false;
      const restLength = await this.#count(piecesOf(file, start, size), start > unread, write);
      this.#position = { inode, offset: size - restLength };
      return start > unread;
    } finally {
      await file.close();
    }
  }

  /** Returns the length of the last line if that line is incomplete. */
  async #count(pieces: AsyncIterable<Uint8Array>, beginsInsideLine: boolean, write: LineWriter): Promise<number> {
    let rest = '';
    let isSkipping = beginsInsideLine;
    for await (const bytes of pieces) {
      const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
      // Joining the whole piece to the rest of the previous piece would copy it.
      const firstLength = text.indexOf('\n') + 1;
      const wholeLength = text.lastIndexOf('\n') + 1;
      if (firstLength > 0 && !isSkipping) write(rest + text.slice(0, firstLength));
      write(text.slice(firstLength, wholeLength));
      rest = firstLength === 0 ? rest + text : text.slice(wholeLength);
      isSkipping = (isSkipping && firstLength === 0) || rest.length > maxLineLength;
      if (isSkipping) rest = '';
    }
    return rest.length;
  }
}

/** Yields the bytes from `start` up to `end`. A piece is valid until the next one, because a new buffer costs more than its read. */
async function* piecesOf(file: OpenFile, start: number, end: number): AsyncGenerator<Uint8Array> {
  const signal = AbortSignal.timeout(fileTimeoutMs);
  if (file.read === undefined) return yield* file.createReadStream({ autoClose: false, signal, start, end: end - 1 });
  const buffer = Buffer.allocUnsafe(Math.min(readBytes, end - start));
  for (let position = start; position < end; signal.throwIfAborted()) {
    const { bytesRead } = await file.read(buffer, 0, Math.min(buffer.length, end - position), position);
    if (bytesRead === 0) return;
    for (let at = 0; at < bytesRead; at += pieceBytes) yield buffer.subarray(at, Math.min(bytesRead, at + pieceBytes));
    position += bytesRead;
  }
}
