/**
 * Saves each resource's highest harmless utilization in a file, so that the value survives a restart. Growth below that
 * utilization causes no "will run out" warning.
 */
import type { Now } from '@starling/gossip';
import type { StoredFile, StoredFileOptions } from '../feature.js';

export interface Peak {
  readonly resource: string;
  readonly share: number;
  /** When the utilization peaked. The value is on the monotonic clock, and is converted to Unix time for saving. */
  readonly atMs: number;
}

export const peaksFile: StoredFileOptions = {
  name: 'peaks.json',
  maxBytes: 1_024 * 1_024,
  content: 'peaks of the resources of this machine',
};

const minBetweenWritesMs = 60 * 60_000;

/** @throws Error if the file is damaged */
export function parseStoredPeaks(text: string): Peak[] {
  const peaks = JSON.parse(text) as Peak[];
  const isPeak = ({ resource, share, atMs }: Peak): boolean =>
    typeof resource === 'string' && Number.isFinite(share) && Number.isFinite(atMs);
  if (!Array.isArray(peaks) || !peaks.every(isPeak)) throw new Error('The file has no readable peaks.');
  return peaks;
}

export class PeakStore {
  readonly #file: StoredFile;
  #savedKey = '[]';
  #savedAtMs = Number.NEGATIVE_INFINITY;
  #saving: Promise<void> = Promise.resolve();

  constructor(file: StoredFile) {
    this.#file = file;
  }

  async read({ monotonicMs, wallMs }: Now): Promise<Peak[]> {
    const stored = (await this.#file.read(parseStoredPeaks)) ?? [];
    const peaks = stored.map((peak) => ({ ...peak, atMs: monotonicMs - Math.max(0, wallMs - peak.atMs) }));
    this.#savedKey = JSON.stringify(peaks);
    this.#savedAtMs = monotonicMs;
    return peaks;
  }

  isWriteDue({ monotonicMs }: Now): boolean {
    return monotonicMs - this.#savedAtMs >= minBetweenWritesMs;
  }

  /** Saves the resources' peak utilizations, unless they are unchanged since the last save. */
  write(peaks: readonly Peak[], { monotonicMs, wallMs }: Now): Promise<void> {
    const key = JSON.stringify(peaks);
    this.#savedAtMs = monotonicMs;
    if (key === this.#savedKey) return this.#saving;
    this.#savedKey = key;
    const stored = peaks.map((peak) => ({ ...peak, atMs: Math.round(wallMs - (monotonicMs - peak.atMs)) }));
    this.#saving = this.#saving.then(() => this.#file.write(JSON.stringify(stored)));
    return this.#saving;
  }
}
