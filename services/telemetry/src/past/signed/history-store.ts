/**
 * Saves the history of this machine for the next start. To spare the disk, the whole history is written only every 15
 * minutes. In between, the new values go into a second file of one disk block.
 */
import { createHash } from 'node:crypto';
import { Reader, Writer } from '@starling/gossip/format';
import type { StoredFile } from '@starling/runtime';
import {
  baseOf,
  continueRecap,
  type Increment,
  type IncrementBase,
  incrementKind,
  makeIncrement,
} from '../format/increment.ts';
import { recapDetailKind, recapDetailOf, withDetail } from '../format/recap-detail.ts';
import { decodeRecap, encodeRecap, type Incident, type Recap } from '../format/recap.ts';

/**
 * The time between two writes of each history file, in units of 30 seconds. `whole` is the file with the full history,
 * and `recent` is a small file with the newest values. After a crash, the last write of the small file is taken as the
 * time of the crash.
 */
const savePeriod = { recent: 2, whole: 30 } as const;

export interface HistoryFiles {
  readonly whole: StoredFile;
  readonly recent: StoredFile;
}

interface RecentHistory {
  readonly increment: Increment;
  /**
   * The complete list of conditions and downtimes. Unlike the metric values, this list is not limited to what is new since
   * the full history was saved.
   */
  readonly incidents: readonly Incident[];
}

export class HistoryStore {
  readonly #files: HistoryFiles;
  #whole: { readonly step: number; readonly base: IncrementBase } | null = null;
  #savedStep = 0;
  #recentWrite: Promise<void> = Promise.resolve();

  constructor(files: HistoryFiles) {
    this.#files = files;
  }

  /** Loads the saved 24-hour history. Resolves to null if there is none, and never rejects. */
  async read(): Promise<Recap | null> {
    const [whole, recent] = await Promise.all([
      this.#files.whole.read(parseHistory),
      this.#files.recent.read(parseRecent),
    ]);
    if (whole === null || recent === null) return whole;
    const continued = continueRecap(whole, recent.increment);
    return continued === null ? whole : { ...continued, incidents: recent.incidents };
  }

  /**
   * Saves the history to disk if a save is due. Call this every 30 seconds. `step` is the number of 30-second intervals
   * recorded so far, and starts again at 0 when the node switches to another history.
   */
  update(recap: Recap, step: number): void {
    const whole = this.#whole;
    if (whole === null || step <= this.#savedStep) return void this.write(recap, step);
    const steps = step - whole.step;
    if (step < this.#savedStep + savePeriod.recent) return;
    const hasNewSeries = recap.series.some(({ metric }) => !whole.base.metrics.includes(metric));
    // The recent file continues the whole file, so it must keep its content while the whole file cannot be replaced.
    const isBaseUnsaved = this.#files.whole.hasWriteError === true;
    if (steps >= savePeriod.whole || hasNewSeries || isBaseUnsaved) return void this.write(recap, step);
    this.#savedStep = step;
    const increment = incrementKind.encode(makeIncrement(whole.base, recap, steps, savePeriod.whole));
    const incidents = encodeRecap({ endMs: 0, lag: 0, series: [], incidents: recap.incidents ?? [] });
    this.#recentWrite = this.#files.recent.write(
      serializeHistory(new Writer().blob(increment).bytes(incidents).finish()),
    );
  }

  /** Writes the full history file, and resolves when no write of either history file is pending. Never rejects. */
  async write(recap: Recap, step: number): Promise<void> {
    this.#whole = { step, base: baseOf(recap) };
    this.#savedStep = step;
    const text = serializeHistory(encodeRecap(recap));
    const detail = recapDetailOf(recap);
    // The high-precision values are optional, and follow the history at the end of the file.
    const wholeText =
      detail.series.length === 0 ? text : `${text.trimEnd()} ${serializeHistory(recapDetailKind.encode(detail))}`;
    await Promise.all([this.#files.whole.write(wholeText), this.#recentWrite]);
  }
}

/** Formats a payload with a checksum, so that the node never signs and publishes a damaged history. */
export function serializeHistory(payload: Uint8Array): string {
  return `${checksumOf(payload)} ${Buffer.from(payload).toString('base64')}\n`;
}

/**
 * Parses the saved 24-hour history.
 * @throws Error if the file is damaged
 */
export function parseHistory(text: string): Recap {
  const recap = parseFile(text, decodeRecap);
  const detailText = text.split(' ').slice(2).join(' ');
  if (detailText === '') return recap;
  return withDetail(
    recap,
    parseFile(detailText, (payload) => recapDetailKind.decode(payload)),
  );
}

function parseRecent(text: string): RecentHistory {
  return parseFile(text, (payload) => {
    const reader = new Reader(payload);
    const increment = incrementKind.decode(reader.blob(incrementKind.maxBytes));
    const rest = decodeRecap(reader.bytes(reader.remaining));
    return increment && rest && { increment, incidents: rest.incidents ?? [] };
  });
}

/**
 * Verifies the checksum of a saved history, and decodes the payload.
 * @throws Error if the text is damaged
 */
export function parseFile<Value>(text: string, decode: (payload: Uint8Array) => Value | null): Value {
  const [checksum, encoded = ''] = text.split(' ');
  const payload = new Uint8Array(Buffer.from(encoded, 'base64'));
  const value = checksum === checksumOf(payload) ? decode(payload) : null;
  if (value === null) throw new Error('The file is damaged');
  return value;
}

function checksumOf(payload: Uint8Array): string {
  return createHash('sha256').update(payload).digest('hex');
}
