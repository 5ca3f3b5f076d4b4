/**
 * Decides when to scan the consumers, and describes the result. The machine's measurements drive it, so it has no
 * timer.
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
/** Minimum time between two scans. A rate needs some time to be measured, and several conditions may begin at once. */
const minIntervalMs = 2_000;
/** A condition counts as ended if `explain` has not been called for its metric for this long. */
const conditionGapMs = 120_000;
/** Below this utilization, only a burst makes the machine run out of memory. */
const plentyOfMemory = 0.8;

/**
 * Maps metric names to resources. Matching by metric instead of by rule also explains the conditions of users' rules.
 */
const resourcePatterns: readonly (readonly [RegExp, Resource])[] = [
  [/^(?:system\.cpu\.(?:utilization|load_average)|starling\.pressure\.cpu)/, 'cpu'],
  [/^(?:system\.(?:memory|paging)|starling\.swap|starling\.pressure\.memory|starling\.memory\.\w*oom_kills)/, 'memory'],
  [/^(?:system\.disk|starling\.pressure\.(?:io|disk))/, 'io'],
];

export class ConsumerMonitor {
  readonly #files: SystemFiles;
  /** Null if consumers are not measured. Every kill then counts as a machine-wide OOM kill. */
  readonly #scanner: Scanner | null;
  readonly #kills = new KillLog();
  readonly #explainedAtMs = new Map<string, number>();
  readonly #meter: UsageMeter;
  readonly #growth = new MemoryGrowth();
  #top: TopConsumers | null = null;
  /** The usage of the whole machine over the same time as `#top`. */
  #usage: MachineUsage | null = null;
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  #scans = 0;
  #totalKills: number | undefined;
  /** The counters of stalled allocations, as text. */
  #stalls: string | undefined;
  /** The highest memory utilization since kills were last counted; undefined if it is unknown. */
  #peakUtilization: number | undefined;
  #utilization: number | undefined;

  constructor(files: SystemFiles, isScanning: boolean) {
    this.#files = files;
    this.#meter = new UsageMeter(files);
    this.#scanner = isScanning ? new Scanner(files) : null;
  }

  /** The largest consumers. The getter returns the same object until the next scan. */
  get top(): TopConsumers | null {
    return this.#top;
  }

  onReadings(readings: readonly Reading[], now: Now): void {
    const value = readings.find(({ metric }) => metric.name === 'system.memory.utilization')?.value;
    this.#utilization = value;
    this.#meter.onReadings(readings);
    if (value !== undefined) this.#peakUtilization = Math.max(this.#peakUtilization ?? 0, value);
    // The second scan comes early, because rates need two scans.
    const intervalMs = this.#scans === 1 ? minIntervalMs : scanIntervalMs;
    if (now.monotonicMs - this.#scannedAtMs >= intervalMs) this.#scan(now, this.#countKills());
  }

  /**
   * Returns the OOM kill readings, or none if the kernel does not count kills. Kills at a limit are reported for
   * `windowMs`.
   */
  readings(now: Now, windowMs: number): Reading[] {
    const kills = this.#countKills();
    if (kills.count > 0) this.#scan(now, kills);
    return this.#totalKills === undefined ? [] : this.#kills.readings(now.monotonicMs - windowMs);
  }

  /** Returns words for a condition of this metric, such as `most: shop/postgres-0, 11.0 GiB`. */
  explain(metric: string, now: Now): string | undefined {
    const [, resource] = resourcePatterns.find(([pattern]) => pattern.test(metric)) ?? [];
    if (resource === undefined) return undefined;
    const hasBegun = now.monotonicMs - (this.#explainedAtMs.get(metric) ?? -Infinity) > conditionGapMs;
    this.#explainedAtMs.set(metric, now.monotonicMs);
    if (hasBegun && now.monotonicMs - this.#scannedAtMs >= minIntervalMs) this.#scan(now, this.#countKills());
    // After an OOM kill, name the victim: the largest surviving consumer need not be the cause.
    if (metric.endsWith('oom_kills')) return this.#kills.describeVictim();
    return this.#top === null || this.#usage === null ? undefined : describeCulprit(resource, this.#top, this.#usage);
  }

  /** Returns words for the memory forecast, such as `growing: shop.service`. */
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
