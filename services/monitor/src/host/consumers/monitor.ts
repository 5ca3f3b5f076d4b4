/** Measures which workloads use the most CPU, memory and I/O, counts OOM kills, and words the results for alerts. */
import type { Now } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import { describeCulprit, type MachineUsage, UsageMeter } from './culprit.ts';
import { MemoryGrowth } from './growth.ts';
import { KillLog } from './kill-log.ts';
import { type Kill, type MachineKills, withUnitResults } from './oom-kills.ts';
import type { Consumer, Resource, TopConsumers } from './record.ts';
import { type Scan, Scanner } from './scanner.ts';
import { fieldOf, orUnknown } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { isDeletedPod, manyWorkloads } from '../../machine/workloads.ts';
import type { ExplainingFacts } from '@starling/telemetry/records';

/**
 * Minimum time between two scans of the workloads. Rates need time to be measured, and several alerts may fire at once.
 */
export const minIntervalMs = 2_000;
/** Below this memory utilization, an OOM kill is more likely due to a workload's own limit than to a full machine. */
const plentyOfMemory = 0.8;
/** A service has a series about its CPU quota only while it is throttled for this share of the time. */
const notableThrottling = 0.5;
const stepsPerTurn = 250;

/** Maps metric names to CPU, memory or I/O. Matching by metric lets users' own rules name the largest consumer too. */
const resourcePatterns: readonly (readonly [RegExp, Resource])[] = [
  [/^(?:system\.cpu\.(?:utilization|load_average)|starling\.pressure\.cpu)/, 'cpu'],
  [/^(?:system\.(?:memory|paging)|starling\.swap|starling\.pressure\.memory|starling\.memory\.\w*oom_kills)/, 'memory'],
  [/^(?:system\.disk|starling\.pressure\.(?:io|disk))/, 'io'],
];

export class ConsumerMonitor {
  readonly #areFailedUnitsReported: () => boolean;
  readonly #machine: Machine;
  /**
   * Measures the resource usage of pods, containers and services. Null if that measurement is switched off. Every OOM
   * kill is then attributed to the whole machine running out of memory.
   */
  readonly #scanner: Scanner | null;
  readonly #kills = new KillLog();
  readonly #meter: UsageMeter;
  readonly #growth = new MemoryGrowth();
  #top: TopConsumers | null = null;
  #services: Scan['services'] = () => new Map();
  /** The whole machine's usage, measured over the same period as the list of the largest consumers. */
  #usage: MachineUsage | null = null;
  #scannedAtMs = Number.NEGATIVE_INFINITY;
  #totalKills: number | undefined;
  /** When OOM kills were last counted, on the clock of systemd's timestamps. */
  #countedAtMs = 0;
  /**
   * The `allocstall` lines of /proc/vmstat at the last reading. They change when the machine has had to reclaim memory.
   */
  #stalls: string | undefined;
  /** The machine's highest memory utilization since OOM kills were last counted; undefined if it is unknown. */
  #peakUtilization: number | undefined;
  #utilization: number | undefined;
  #throttled: readonly Consumer[] = [];
  #hasStalledDisk = false;

  constructor(machine: Machine, isScanning: boolean, areFailedUnitsReported: () => boolean = () => true) {
    this.#areFailedUnitsReported = areFailedUnitsReported;
    this.#machine = machine;
    this.#meter = new UsageMeter(machine);
    this.#scanner = isScanning ? new Scanner(machine) : null;
  }

  /** The workloads that use the most CPU, memory and I/O. The getter returns the same object until the next scan. */
  get top(): TopConsumers | null {
    return this.#top;
  }

  /** Returns the usage of each service at the latest scan. */
  services(): ReturnType<Scan['services']> {
    return this.#services();
  }

  onReadings(readings: readonly Reading[], isComplete = false): void {
    const value = readings.find(({ metric }) => metric.name === 'system.memory.utilization')?.value;
    this.#utilization = value;
    if (isComplete) this.#hasStalledDisk = readings.some(({ metric }) => metric.name === 'starling.disk.stalled');
    this.#meter.onReadings(readings);
    if (value !== undefined) this.#peakUtilization = Math.max(this.#peakUtilization ?? 0, value);
  }

  countKills(now: Now): void {
    orUnknown(() => this.#update(now, false));
  }

  scan(now: Now): void {
    if (now.monotonicMs - this.#scannedAtMs >= minIntervalMs)
      this.#machine.reads.attempt('consumers and kills for memory', () => this.#update(now, true));
  }

  /** Scans like `scan`. On a large machine, the node serves its peers between the reads. */
  async scanInTurns(): Promise<void> {
    const { scheduler, clock } = this.#machine;
    const steps = this.#scanner?.stepsAhead() ?? [];
    for (let first = 0; steps.length > manyWorkloads && first < steps.length; first += stepsPerTurn) {
      orUnknown(() => steps.slice(first, first + stepsPerTurn).map((step) => step()));
      await new Promise<void>((resolve) => scheduler.after(1, resolve));
    }
    this.scan(clock.now());
  }

  /**
   * Returns the OOM kill metrics, or none if the kernel does not count kills. A kill at a workload's memory limit stays
   * in the result for `windowMs`.
   */
  readings(now: Now, windowMs: number): Reading[] {
    this.countKills(now);
    if (this.#totalKills === undefined) return [];
    return this.#kills.readings(now.monotonicMs - windowMs, (victim) => isDeletedPod(this.#machine, victim));
  }

  throttlingReadings(): Reading[] {
    return this.#throttled.map(({ name: unit, value }) => ({
      metric: {
        name: 'starling.systemd.unit_throttled_ratio',
        attributes: { unit },
        unit: '1',
        type: 'gauge',
        exponent: -2,
      },
      value: Math.min(1, value),
    }));
  }

  /**
   * Returns the phrase that names the culprit for an alert on this metric, such as `most: shop/postgres-0, 11.0 GiB`.
   */
  explain(metric: string, now: Now, hasBegun = false): ExplainingFacts | undefined {
    const [, resource] = resourcePatterns.find(([pattern]) => pattern.test(metric)) ?? [];
    // A stalled disk moves no bytes, so the workload that moves the most bytes uses another disk.
    if (resource === undefined || (resource === 'io' && this.#hasStalledDisk)) return undefined;
    if (hasBegun) this.scan(now);
    // For an OOM kill alert, name the killed workload. The workload that uses the most memory now may be unrelated.
    if (metric.endsWith('oom_kills')) return this.#kills.describeVictim();
    return this.#top === null || this.#usage === null ? undefined : describeCulprit(resource, this.#top, this.#usage);
  }

  /** Returns the phrase that names the culprit in a "memory will run out" alert, such as `growing: shop.service`. */
  explainGrowth(): ExplainingFacts | undefined {
    return this.#growth.describe();
  }

  /**
   * Counts the new OOM kills, and scans the workloads if a scan is wanted or a process was killed. After a failed read, the
   * same kills are counted again at the next call.
   */
  #update(now: Now, isScanWanted: boolean): void {
    const countedAtMs = this.#machine.host.monotonicMs();
    const text = this.#machine.read('/proc/vmstat');
    const total = text.includes('oom_kill ') ? fieldOf(text, 'oom_kill') : this.#totalKills;
    const count = Math.max(0, (total ?? 0) - (this.#totalKills ?? Number.POSITIVE_INFINITY));
    const stalls = text.match(/^allocstall.*$/gm)?.join();
    if (isScanWanted || count > 0) {
      const hadMemoryLeft = (this.#peakUtilization ?? 1) < plentyOfMemory;
      const hasStalled = stalls === undefined || stalls !== this.#stalls;
      if (!this.#scan(now, { count, hadMemoryLeft, hasStalled, totalBytes: this.#meter.memory().totalBytes })) return;
    }
    this.#totalKills = total;
    this.#countedAtMs = countedAtMs;
    this.#stalls = stalls;
    this.#peakUtilization = this.#utilization;
  }

  /** Returns false if the workloads are unknown. */
  #scan({ monotonicMs, wallMs }: Now, kills: MachineKills): boolean {
    const { count, totalBytes } = kills;
    if (this.#scanner === null) {
      if (count > 0) this.#kills.add([{ victim: null, count, isAtLimit: false, isCertain: false }], monotonicMs);
      return true;
    }
    // A scan from before a kill would still list the victim.
    const workloads = this.#machine.inventory(count > 0 ? 0 : undefined).workloads();
    if (workloads === null) return false;
    const usage = this.#meter.measure(monotonicMs);
    const scan = this.#scanner.scan(workloads, monotonicMs, kills);
    if (count > 0) this.#addKills(scan.kills, kills, monotonicMs);
    this.#top = { measuredMs: Math.round(wallMs), ...scan.top };
    this.#services = scan.services;
    this.#usage = usage;
    this.#throttled = scan.throttled.filter(({ value }) => value >= notableThrottling);
    this.#growth.add(scan.top.memory, usage.memory, totalBytes);
    this.#scannedAtMs = monotonicMs;
    return true;
  }

  /** Asks systemd first, so that a finding never begins with a guess that systemd could have replaced. */
  #addKills(kills: readonly Kill[], ofMachine: MachineKills, atMs: number): void {
    if (!this.#machine.systemd.isPresent) return this.#kills.add(kills, atMs);
    const sinceMs = this.#countedAtMs;
    void this.#machine
      .inventory()
      .units()
      .then((units) => {
        const isOwnFinding = ({ isAtLimit, hasFailedUnit }: Kill): boolean =>
          !(isAtLimit && hasFailedUnit === true && this.#areFailedUnitsReported());
        this.#kills.add(withUnitResults(kills, units ?? new Map(), sinceMs, ofMachine).filter(isOwnFinding), atMs);
      });
  }
}
