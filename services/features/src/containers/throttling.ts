/** Finds the pods that are throttled by their CPU limit most of the time. */
import { fieldOf } from '../shared/machine/files.js';
import type { Machine } from '../shared/machine/machine.js';
import { hierarchyOf, type Workload } from '../shared/machine/workloads.js';

interface Throttling {
  /**
   * How many scheduling periods were CPU-throttled so far, for the pod's cgroup and each of its containers, by path.
   */
  readonly periods: ReadonlyMap<string, number>;
  readonly wasThrottled: boolean;
  readonly isReported: boolean;
}

/** The kubelet's default for the period of a CPU quota. */
const periodMs = 100;

export class ThrottlingTracker {
  readonly #files: Machine;
  readonly #hierarchy: string;
  /** The throttling state by pod uid. */
  #pods: ReadonlyMap<string, Throttling> = new Map();
  #scannedAtMs = 0;

  constructor(files: Machine) {
    this.#files = files;
    this.#hierarchy = hierarchyOf(files, 'cpu');
  }

  /** Returns the names of the CPU-throttled pods. A pod is added or removed only after two scans in a row agree. */
  scan(workloads: readonly Workload[], nowMs: number): string[] {
    const names = new Map(
      workloads.flatMap(({ podUid, name, pathName }) => (podUid && name !== pathName ? [[podUid, name]] : [])),
    );
    // Measure throttling as a share of all elapsed time. The kernel's own ratio ignores idle time, so a mostly idle pod
    // with short bursts would look heavily throttled.
    const halfOfPeriods = (nowMs - this.#scannedAtMs) / periodMs / 2;
    const pods = new Map<string, Throttling>();
    for (const { path, podUid = '' } of workloads) {
      if (!names.has(podUid)) continue;
      const before = this.#pods.get(podUid);
      const periods = this.#readPeriods(this.#hierarchy + path);
      const isThrottled = [...periods].some(
        ([group, count]) => count - (before?.periods.get(group) ?? count) > halfOfPeriods,
      );
      const isReported = isThrottled === before?.wasThrottled ? isThrottled : (before?.isReported ?? false);
      pods.set(podUid, { periods, wasThrottled: isThrottled, isReported });
    }
    this.#pods = pods;
    this.#scannedAtMs = nowMs;
    return [...pods].flatMap(([uid, { isReported }]) => (isReported ? (names.get(uid) ?? []) : []));
  }

  #readPeriods(pod: string): ReadonlyMap<string, number> {
    const groups = [pod, ...this.#files.listDirectories(pod).map((container) => `${pod}/${container}`)];
    return new Map(groups.map((group) => [group, fieldOf(this.#files.read(`${group}/cpu.stat`), 'nr_throttled')]));
  }
}
