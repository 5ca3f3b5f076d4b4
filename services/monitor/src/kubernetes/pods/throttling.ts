/** Finds the pods that are throttled by their CPU limit most of the time. */
import { fieldOf } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { hierarchyOf, type Workload } from '../../machine/workloads.ts';
import { SustainedSet } from '../../platform/sustained.ts';

/** A pod is added or removed only after two scans in a row agree. */
const delays = { forMs: 15_000, keepMs: 15_000 } as const;
/** The kubelet's default for the period of a CPU quota. */
const periodMs = 100;

export class ThrottlingTracker {
  readonly #files: Machine;
  readonly #hierarchy: string;
  readonly #throttled = new SustainedSet<string>();
  /** How many scheduling periods were throttled so far, by the path of the cgroup of a pod or container. */
  #periods: ReadonlyMap<string, number> = new Map();
  #scannedAtMs = 0;

  constructor(files: Machine) {
    this.#files = files;
    this.#hierarchy = hierarchyOf(files, 'cpu');
  }

  /** Returns the names of the CPU-throttled pods. */
  scan(workloads: readonly Workload[], nowMs: number): string[] {
    const names = new Map(
      workloads.flatMap(({ podUid, name, pathName }) => (podUid && name !== pathName ? [[podUid, name]] : [])),
    );
    // Measure throttling as a share of all elapsed time. The kernel's own ratio ignores idle time, so a mostly idle pod
    // with short bursts would look heavily throttled.
    const halfOfPeriods = (nowMs - this.#scannedAtMs) / periodMs / 2;
    const periods = new Map<string, number>();
    const throttled: string[] = [];
    for (const { path, podUid = '' } of workloads) {
      if (!names.has(podUid)) continue;
      for (const [group, count] of this.#readPeriods(this.#hierarchy + path)) {
        periods.set(group, count);
        if (count - (this.#periods.get(group) ?? count) > halfOfPeriods) throttled.push(podUid);
      }
    }
    this.#periods = periods;
    this.#scannedAtMs = nowMs;
    return this.#throttled.update(throttled, nowMs, delays).flatMap((uid) => names.get(uid) ?? []);
  }

  #readPeriods(pod: string): ReadonlyMap<string, number> {
    const groups = [pod, ...this.#files.listDirectories(pod).map((container) => `${pod}/${container}`)];
    return new Map(groups.map((group) => [group, fieldOf(this.#files.read(`${group}/cpu.stat`), 'nr_throttled')]));
  }
}
