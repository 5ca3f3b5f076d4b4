/**
 * Finds crash-looping containers from the kubelet's log symlinks, which contain the restart count. The logs are not
 * read.
 */
import type { Machine } from '../../machine/machine.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';

interface History {
  readonly restarts: number;
  /** When this node noticed each of the container's latest restarts, by the monotonic clock. */
  readonly restartedAtMs: readonly number[];
}

const containerLogs = '/var/log/containers';
/** Matches the target of a container's log symlink: `<namespace>_<pod>_<uid>/<container>/<number of restarts>.log`. */
const logPattern =
  /\/(?<namespace>[^/_]+)_(?<pod>[^/_]+)_(?<uid>[0-9a-f-]+)\/(?<container>[^/]+)\/(?<restarts>\d+)\.log$/;
/** The times of a crash loop are long because the kubelet waits up to 5 minutes before each restart. */
const loop = { count: 3, windowMs: 16 * 60_000, holdMs: 7 * 60_000 } as const;

export class RestartTracker {
  readonly #files: Machine;
  /** The restart history by pod uid and container name; null before the first scan. */
  #histories: ReadonlyMap<string, History> | null = null;

  constructor(files: Machine) {
    this.#files = files;
  }

  /** Returns the names of the containers that crash in a loop. */
  scan(nowMs: number): string[] {
    const histories = new Map<string, History>();
    const looping: string[] = [];
    for (const [key, { name, restarts }] of this.#readContainers()) {
      // Ignore the restarts that the first scan finds, because they may be months old.
      const before = this.#histories?.get(key) ?? { restarts: this.#histories ? 0 : restarts, restartedAtMs: [] };
      const added = Math.max(0, Math.min(loop.count, restarts - before.restarts));
      const restartedAtMs = [...before.restartedAtMs, ...Array<number>(added).fill(nowMs)].slice(-loop.count);
      histories.set(key, { restarts: Math.max(restarts, before.restarts), restartedAtMs });
      if (findRestartLoop(restartedAtMs, nowMs, loop) !== null) looping.push(name);
    }
    this.#histories = histories;
    return looping;
  }

  /**
   * Reads each container's restart count from the kubelet's log symlinks. A container also has a symlink for its
   * previous run, so the highest count is used.
   */
  #readContainers(): ReadonlyMap<string, { readonly name: string; readonly restarts: number }> {
    const containers = new Map<string, { readonly name: string; readonly restarts: number }>();
    for (const link of this.#files.list(containerLogs)) {
      const parts = logPattern.exec(this.#files.readLink(`${containerLogs}/${link}`))?.groups;
      if (parts === undefined) continue;
      const { namespace, pod, uid, container } = parts;
      const key = `${uid}/${container}`;
      const restarts = Math.max(Number(parts['restarts']), containers.get(key)?.restarts ?? 0);
      containers.set(key, { name: `${namespace}/${pod} (${container})`, restarts });
    }
    return containers;
  }
}
