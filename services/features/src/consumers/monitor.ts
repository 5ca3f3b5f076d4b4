/**
 * Decides when to scan which workloads use the most CPU, memory and I/O, and words the result for alerts. The node's
 * regular measurements trigger the scans, so there is no timer.
 */
import type { Now } from '@starling/gossip';
import type { Reading } from '../feature.js';
import { describeCulprit, type MachineUsage, UsageMeter } from './culprit.js';
import { MemoryGrowth } from './growth.js';
import { KillLog } from './kill-log.js';
import type { MachineKills } from './oom-kills.js';
import type { Resource, TopConsumers } from './record.js';
import { Scanner } from './scanner.js';
import { fieldOf, type SystemFiles } from './system-files.js';

const scanIntervalMs = 30_000;
/**
 * Minimum time between two scans of the workloads. Rates need time to be measured, and several alerts may fire at once.
 */
const minIntervalMs = 2_000;
/**
 * The method `explain` is called repeatedly while an alert fires. If the calls pause for longer than this, the next
 * call is assumed to be for a new alert.
 */
const conditionGapMs = 120_000;
/** Below this memory utilization, an OOM kill is more likely due to a workload's own limit than to a full machine. */
const plentyOfMemory = 0.8;

/** Maps metric names to CPU, memory or I/O. Matching by metric lets users' own rules name the largest consumer too. */
const resourcePatterns: readonly (readonly [RegExp, Resource])[] = [
  [/^(?:system\.cpu\.(?:utilization|load_average)|starling\.pressure\.cpu)/, 'cpu'],
  [/^(?:system\.(?:memory|paging)|starling\.swap|starling\.pressure\.memory|starling\.memory\.\w*oom_kills)/, 'memory'],
  [/^(?:system\.disk|starling\.pressure\.(?:io|disk))/, 'io'],
];

export class ConsumerMonitor {
  readonly #files: SystemFiles;
  /**
   * Measures the resource usage of pods, containers and services. Null if that measurement is switched off. Every OOM
   * kill is then attributed to the whole machine running out of memory.
   */
  readonly #scanner: Scanner | null;
  readonly #kills = new KillLog();
  readonly #explainedAtMs = new Map<string, number>();
  readonly #meter: UsageMeter;
  readonly #growth = new MemoryGrowth();
  #top: TopConsumers | null = null;
  /** The whole machine's usage, measured over the same period as the list of the largest consumers. */
  #usage: MachineUsage | null = null;
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  #scans = 0;
  #totalKills: number | undefined;
  /**
   * The `allocstall` lines of /proc/vmstat at the last reading. They change when the machine has had to reclaim memory.
   */
  #stalls: string | undefined;
  /** The machine's highest memory utilization since OOM kills were last counted; undefined if it is unknown. */
  #peakUtilization: number | undefined;
  #utilization: number | undefined;

  constructor(files: SystemFiles, isScanning: boolean) {
    this.#files = files;
    this.#meter = new UsageMeter(files);
    this.#scanner = isScanning ? new Scanner(files) : null;
  }

  /** The workloads that use the most CPU, memory and I/O. The getter returns the same object until the next scan. */
  get top(): TopConsumers | null {
    return this.#top;
  }

  onReadings(readings: readonly Reading[], now: Now): void {
    const value = readings.find(({ metric }) => metric.name === 'system.memory.utilization')?.value;
    this.#utilization = value;
    this.#meter.onReadings(readings);
    if (value !== undefined) this.#peakUtilization = Math.max(this.#peakUtilization ?? 0, value);
    // Run the second scan soon after the first, because CPU and I/O rates need two scans.
    const intervalMs = this.#scans === 1 ? minIntervalMs : scanIntervalMs;
    if (now.monotonicMs - this.#scannedAtMs >= intervalMs) this.#scan(now, this.#countKills());
  }

  /**
   * Returns the OOM kill metrics, or none if the kernel does not count kills. A kill at a workload's memory limit stays
   * in the result for `windowMs`.
   */
  readings(now: Now, windowMs: number): Reading[] {
    const kills = this.#countKills();
    if (kills.count > 0) this.#scan(now, kills);
    return this.#totalKills === undefined ? [] : this.#kills.readings(now.monotonicMs - windowMs);
  }

  /**
   * Returns the phrase that names the culprit for an alert on this metric, such as `most: shop/postgres-0, 11.0 GiB`.
   */
  explain(metric: string, now: Now): string | undefined {
    const [, resource] = resourcePatterns.find(([pattern]) => pattern.test(metric)) ?? [];
    if (resource === undefined) return undefined;
    const hasBegun = now.monotonicMs - (this.#explainedAtMs.get(metric) ?? -Infinity) > conditionGapMs;
    this.#explainedAtMs.set(metric, now.monotonicMs);
    if (hasBegun && now.monotonicMs - this.#scannedAtMs >= minIntervalMs) this.#scan(now, this.#countKills());
    // For an OOM kill alert, name the killed workload. The workload that uses the most memory now may be unrelated.
    if (metric.endsWith('oom_kills')) return this.#kills.describeVictim();
    return this.#top === null || this.#usage === null ? undefined : describeCulprit(resource, this.#top, this.#usage);
  }

  /** Returns the phrase that names the culprit in a "memory will run out" alert, such as `growing: shop.service`. */
  explainGrowth(): string | undefined {
    return this.#growth.describe();
  }

  #countKills(): MachineKills {
    const text = this.#files.read('/proc/vmstat');
    const before = this.#totalKills;
    if (text.includes('oom_kill ')) this.#totalKills = fieldOf(text, 'oom_kill');
    const hadMemoryLeft = (this.#peakUtilization ?? 1) < plentyOfMemory;
    this.#peakUtilization = this.#utilization;
    const stalls = text.match(/^allocstall.*$/gm)?.join();
    const hasStalled = stalls === undefined || stalls !== this.#stalls;
    this.#stalls = stalls;
    const count = before === undefined ? 0 : Math.max(0, (this.#totalKills ?? 0) - before);
    return { count, hadMemoryLeft, hasStalled, totalBytes: count === 0 ? 0 : this.#meter.memory().totalBytes };
  }

  #scan({ monotonicMs, wallMs }: Now, kills: MachineKills): void {
    const { count } = kills;
    const scan = this.#scanner?.scan(monotonicMs, kills);
    const unexplained = count > 0 ? [{ victim: null, count, isAtLimit: false, isCertain: false }] : [];
    this.#kills.add(scan?.kills ?? unexplained, monotonicMs);
    this.#top = scan === undefined ? null : { measuredMs: Math.round(wallMs), ...scan.top };
    this.#usage = scan === undefined ? null : this.#meter.measure(monotonicMs);
    if (scan !== undefined)
      this.#growth.add(scan.top.memory, this.#usage?.memory ?? 0, this.#meter.memory().totalBytes);
    this.#scannedAtMs = monotonicMs;
    this.#scans += 1;
  }
}
