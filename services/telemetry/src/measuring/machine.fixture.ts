/** A made-up machine: files of /proc and /sys in a temporary directory. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { TimerScheduler } from '@starling/runtime';
import type { Host } from '../machine/host.ts';
import { type Files, openFiles } from '../machine/files.ts';
import { openSystemHost } from '../machine/system-host.ts';
import { metricId } from '@starling/gossip';
import { startSystemTimer } from '../../../network/src/clock.ts';
import type { RankedReading } from './reading.ts';
import { selectSeries } from './selection.ts';
import { openTelemetry, type Telemetry, type TelemetryOptions } from './telemetry.ts';
import type { Reading } from '../feature/feature.ts';

/**
 * Reads the real files below `root`, in real or mocked time. The control group of this process is read below `ownRoot`.
 */
export function readerAt(root = '', ownRoot = root): Files {
  const clock = { now: () => ({ monotonicMs: performance.now(), wallMs: Date.now() }) };
  const system = openSystemHost();
  const host: Host = {
    ...system,
    read: (path, options) => system.read(/^\/(?:proc|sys)\//.test(path) ? ownRoot + path : path, options),
  };
  return openFiles({ host, root, clock, scheduler: new TimerScheduler(clock, startSystemTimer) });
}

/** The monotonic time stands still, so that a reading waits for each source however slow the test's machine is. */
export function telemetryAt(root = '', options: TelemetryOptions = {}): Telemetry {
  const clock = { now: () => ({ monotonicMs: 0, wallMs: Date.now() }) };
  const scheduler = new TimerScheduler(clock, () => ({ cancel: () => undefined }));
  return openTelemetry(openFiles({ host: readerAt(root).host, root, clock, scheduler }), options);
}

export class Machine {
  readonly root = mkdtempSync(join(tmpdir(), 'starling-machine-'));

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  /** Links to a directory, which is made. `target` is relative, as in /sys. */
  link(path: string, target: string): void {
    const link = join(this.root, path);
    mkdirSync(dirname(link), { recursive: true });
    mkdirSync(resolve(realpathSync(dirname(link)), target), { recursive: true });
    symlinkSync(target, link);
  }

  remove(path = ''): void {
    rmSync(join(this.root, path), { recursive: true });
  }

  addDisk(name: string, parent: string): void {
    this.link(`sys/block/${name}`, `../devices/${parent}/${name}`);
  }

  addInterface(name: string, parent: string): void {
    this.link(`sys/class/net/${name}`, `../../devices/${parent}/net/${name}`);
  }

  /** Bytes received and sent since boot. */
  writeInterfaces(bytes: Readonly<Record<string, number>>): void {
    const lines = Object.entries(bytes).map(
      ([name, count]) => `${name}: ${count} 1 0 0 0 0 0 0 ${count} 1 0 0 0 0 0 0\n`,
    );
    this.write('proc/net/dev', `Inter-|   Receive  |  Transmit\n face |bytes packets|bytes packets\n${lines.join('')}`);
  }

  /** Sectors read since boot. */
  writeDisks(sectors: Readonly<Record<string, number>>): void {
    const lines = Object.entries(sectors).map(
      ([name, count]) => `   8   0 ${name} ${count} 0 ${count} 5 0 0 0 0 0 ${count} 0\n`,
    );
    this.write('proc/diskstats', lines.join(''));
  }
}

export function valuesOf(readings: readonly Reading[]): Readonly<Record<string, number | undefined>> {
  return Object.fromEntries(readings.map(({ metric, value }) => [metricId(metric), value]));
}

/** The readings that a node sends to others while it has no condition. */
export function publishedOf(readings: readonly RankedReading[]): readonly RankedReading[] {
  const { descriptor, withCounts } = selectSeries({ name: 'n', version: '1', labels: {} }, [], readings, []);
  const slow = withCounts(readings);
  return slow.filter(({ metric }) => descriptor.slowMetrics.includes(metric));
}
