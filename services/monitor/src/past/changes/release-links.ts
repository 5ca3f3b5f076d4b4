/**
 * Remembers the former targets of links such as /srv/shop/current, which a file system forgets. The kernel reports each
 * swap of a known link, so this costs nothing between two deployments.
 */
import { posix } from 'node:path';
import type { Files } from '@starling/telemetry/machine';
import { type FileEntry, LocalFiles } from './local-files.ts';

const maxLinks = 64;
const maxSwapsOfLink = 5;
/** A swap that is older than this is forgotten first. */
const recentMs = 20 * 60_000;
/** A scan can deliver its view of a link this long after the kernel has reported a later swap. */
const maxScanMs = 30_000;

export interface Swap {
  readonly target: string;
  /** The Unix time since which the link has had this target, at the latest. */
  readonly atMs: number;
  /** Absent if the node has not seen the link before the swap. */
  readonly former?: Pick<Swap, 'target' | 'atMs'>;
}

export class ReleaseLinks {
  readonly #files: Files;
  readonly #onSwap: () => void;
  /** The swaps of each link, oldest first. */
  readonly #swaps = new Map<string, readonly Swap[]>();
  readonly #watchedFolders = new Set<string>();

  /** @param onSwap called when the kernel has reported a swap */
  constructor(files: Files, onSwap: () => void) {
    this.#files = files;
    this.#onSwap = onSwap;
  }

  note(link: FileEntry): void {
    const { path, target, ctimeMs } = link;
    const swaps = this.#swaps.get(path) ?? [];
    const latest = swaps.at(-1);
    if (target === undefined || target === latest?.target) return;
    if (latest === undefined && this.#swaps.size >= maxLinks) return;
    if (latest !== undefined && ctimeMs < latest.atMs && latest.atMs - ctimeMs < maxScanMs) return;
    const former = latest && { target: latest.target, atMs: latest.atMs };
    this.#swaps.set(
      path,
      former ? thinOut([...swaps, { target, atMs: ctimeMs, former }], ctimeMs) : this.swapsOf(link),
    );
    const folder = posix.dirname(path);
    if (this.#watchedFolders.has(folder)) return;
    this.#watchedFolders.add(folder);
    this.#files.watch(folder, (name) => void this.#refresh(posix.join(folder, name)));
  }

  /** Returns the swaps of a link, oldest first. `chown -R`, or a job that writes the same link again, is no swap. */
  swapsOf({ path, target = '', ctimeMs, mtimeMs = ctimeMs }: FileEntry): readonly Swap[] {
    return this.#swaps.get(path) ?? [{ target, atMs: Math.min(mtimeMs, ctimeMs) }];
  }

  async #refresh(path: string): Promise<void> {
    const entry = this.#swaps.has(path) ? await new LocalFiles(this.#files).inspect(path) : null;
    if (entry === null) return;
    const before = this.#swaps.get(path);
    this.note(entry);
    if (this.#swaps.get(path) !== before) this.#onSwap();
  }
}

/** Drops the swap that has ended the shortest run of a target, because a probe has least likely passed during that run. */
function thinOut(swaps: readonly Swap[], nowMs: number): readonly Swap[] {
  if (swaps.length <= maxSwapsOfLink) return swaps;
  const worthOf = ({ atMs, former }: Swap): number => (nowMs - atMs > recentMs ? -1 : atMs - (former?.atMs ?? atMs));
  const [least] = swaps.slice(0, -1).sort((a, b) => worthOf(a) - worthOf(b));
  return swaps.filter((swap) => swap !== least);
}
