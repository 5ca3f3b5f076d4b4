/** Adds up the counters of all disks, or of all network interfaces. */
import type { MetricDefinition } from '@starling/gossip';
import { Unmeasurable } from '../machine/errors.ts';
import { DeviceTotal, type sum } from './counters.ts';
import type { Measurement } from './reading.ts';

interface DeviceSource<Counts> {
  readonly read: () => ReadonlyMap<string, Counts>;
  /** Returns the devices that count. */
  readonly find: (names: readonly string[]) => readonly string[];
  readonly metrics: Readonly<Record<keyof Counts, MetricDefinition>>;
  /** The reason for people if no device counts. */
  readonly whenNone: string;
  /** How devices are added up, where it is not the sum. */
  readonly combine?: { readonly [Name in keyof Counts]?: typeof sum };
}

/** The readings after which the devices are examined again, even if their names are the same: one may have a new master. */
const examineInterval = 10;
/** A machine with more devices than this, such as the interfaces of pods, examines them less often in proportion. */
const manyDevices = 50;

export function addUpDevices<Counts extends Readonly<Record<keyof Counts, number | undefined>>>({
  read,
  find,
  metrics,
  whenNone,
  combine,
}: DeviceSource<Counts>): () => readonly Measurement[] {
  const columns = (Object.keys(metrics) as (keyof Counts)[]).map((column) => ({
    column,
    metric: metrics[column],
    total: new DeviceTotal(combine?.[column]),
  }));
  let names = '';
  let found: readonly string[] = [];
  let count = 0;
  return () => {
    const devices = read();
    const present = [...devices.keys()];
    const interval = examineInterval * Math.max(1, Math.ceil(present.length / manyDevices));
    if (present.join(' ') !== names || count++ % interval === 0) found = find(present);
    names = present.join(' ');
    const measurements = columns.map(({ column, metric, total }) => ({
      metric,
      value: total.next(new Map(found.map((name) => [name, devices.get(name)?.[column]]))),
    }));
    if (found.length === 0) throw new Unmeasurable(whenNone);
    return measurements;
  };
}
