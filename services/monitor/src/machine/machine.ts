/**
 * The one module through which the monitor's features observe the machine (`context.machine`).
 *
 * Telemetry's `Files` reads files and runs programs. This file adds systemd, the container engine and the inventory: the
 * workloads, units, ports, mounts and addresses of one scan.
 *
 * A feature asks for the inventory in `scheduler.every(scanIntervalMs, ...)`. The scheduler runs all such work at the same
 * moment, so all features share one scan. A part is read when the first feature asks for that part. A part that cannot be
 * read is null ("unknown"), and the next scan reads it again.
 */
import { ContainerEngine } from './container-engine.ts';
import { type DataMounts, readDataMounts } from './data-mounts.ts';
import { type Files, ifUnread } from '@starling/telemetry/machine';
import { NetworkNamespaces } from './network-namespaces.ts';
import { type Port, PortScanner } from './ports.ts';
import { ReadResults } from './read-results.ts';
import { SharedSockets } from './shared-sockets.ts';
import { maxUnitsPerRequest, Systemd, type Units } from './systemd.ts';
import { UnixSockets } from './unix-sockets.ts';
import { manyWorkloads, type Workload, WorkloadScanner } from './workloads.ts';

export const scanIntervalMs = 30_000;
/**
 * Two scans are a few milliseconds more or less than the interval apart. A delay that ends within this time after a scan
 * counts as over, or the delay would last a whole interval longer.
 */
export const scanJitterMs = 500;

export interface Inventory {
  /** The pods, containers, guests and services that have a control group. */
  readonly workloads: () => readonly Workload[] | null;
  /** The systemd units that have failed, are stopping, or wait for their automatic restart. */
  readonly units: () => Promise<Units | null>;
  readonly ports: () => Promise<readonly Port[] | null>;
  readonly mounts: () => DataMounts | null;
  /** Null in a container, whose addresses are not the addresses of the machine. */
  readonly addresses: Files['interfaces'];
}

export interface Machine extends Files {
  readonly systemd: Systemd;
  readonly engine: ContainerEngine;
  /** A reader reports here what it could not read, and what a limit has cut off. */
  readonly reads: ReadResults;
  readonly namespaces: NetworkNamespaces;
  readonly unixSockets: UnixSockets;
  readonly sharedSockets: SharedSockets;
  /** Returns the pause between two passes over all processes or control groups, which is longer on a large machine. */
  readonly pace: (intervalMs: number) => number;
  /** On a large machine, lets the node serve its peers before the caller continues. Elsewhere it returns undefined. */
  readonly pause: () => Promise<void> | undefined;
  /** Returns the latest scan if that scan is younger than `maxAgeMs`, and otherwise begins a new scan. */
  readonly inventory: (maxAgeMs?: number) => Inventory;
}

export function openMachine(files: Files): Machine {
  const reads = new ReadResults();
  const systemd = new Systemd(files);
  const engine = new ContainerEngine(files);
  const workloads = new WorkloadScanner(files, engine, () => systemd.changedAtMs());
  const ports = new PortScanner(files, systemd, engine);
  let latest: (Inventory & { readonly atMs: number }) | null = null;
  const recentWorkloads = (): readonly Workload[] | null => machine.inventory(scanIntervalMs).workloads();
  const namespaces = new NetworkNamespaces(files, recentWorkloads);
  const machine: Machine = {
    ...files,
    systemd,
    engine,
    reads,
    namespaces,
    sharedSockets: new SharedSockets(files, namespaces),
    unixSockets: new UnixSockets(files, recentWorkloads),
    pace: (intervalMs) => intervalMs * Math.max(1, Math.ceil(workloads.count / manyWorkloads)),
    pause: () =>
      workloads.count > manyWorkloads ? new Promise((resolve) => files.scheduler.after(1, resolve)) : undefined,
    inventory: (maxAgeMs = 1_000) => {
      const atMs = files.clock.now().monotonicMs;
      if (latest !== null && atMs - latest.atMs < maxAgeMs) return latest;
      const scanWorkloads = once(() => {
        const found = reads.attempt('services and containers', () => workloads.scan(), 'no control groups are visible');
        reads.note('some services and containers', workloads.overflow, 'limit');
        return found;
      });
      latest = {
        atMs,
        workloads: scanWorkloads,
        units: once(async () => {
          const units = await systemd.endedUnits().catch(ifUnread);
          reads.note('failed units', systemd.obstacle);
          reads.noteLimit('further failed units', systemd.hasTooManyEndedUnits, maxUnitsPerRequest);
          return units;
        }),
        ports: once(() => reads.settle('ports', ports.scan(scanWorkloads), '/proc/net/tcp cannot be read')),
        mounts: once(() => reads.attempt('mounts', () => readDataMounts(files), 'the table of mounts cannot be read')),
        addresses: once(() => (files.root === '' ? files.interfaces() : null)),
      };
      return latest;
    },
  };
  return machine;
}

function once<Value>(read: () => Value): () => Value {
  let result: { readonly value: Value } | undefined;
  return () => (result ??= { value: read() }).value;
}
