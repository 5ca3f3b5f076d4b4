/** The wire format of the list of a machine's containers and systemd services (record kind 1031, PROTOCOL 4.16). */
import {
  codecOf,
  countingOmitted,
  field,
  type Field,
  firstItemsOf,
  type RecordKind,
} from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

/** The index of a value is its number on the wire. `finished` is an exit with code 0 that nobody has requested. */
const serviceStates = [
  'failed',
  'restarting',
  'unhealthy',
  'paused',
  'created',
  'starting',
  'running',
  'stopped',
  'finished',
] as const;

export interface ServiceRow {
  /** Such as `container shop/db` or `nginx.service`. */
  readonly unit: string;
  readonly state: (typeof serviceStates)[number];
  /** The name of a container's image without its registry. Empty for a systemd service. */
  readonly image: string;
  /** How often systemd or the engine has restarted the service. Null if that is unknown. */
  readonly restarts: number | null;
  /** The number of CPUs in use. Null unless two scans have seen the service run. */
  readonly cpu: number | null;
  readonly memoryBytes: number | null;
  /** The minutes in which the service ran, as bits. Bit 0 is the newest minute. */
  readonly upMinutes?: number;
  /** The minutes in which the service did not run well, as bits. Bit 0 is the newest minute. */
  readonly downMinutes?: number;
  /** When the node first found that the service no longer runs, as a Unix time by the node's clock. */
  readonly stoppedAtMs?: number;
}

export interface ServiceList {
  readonly measuredMs: number;
  /** The number of services that the record has no room for. */
  readonly omitted: number;
  readonly services: readonly ServiceRow[];
}

export const maxServiceRows = 100;
export const historyMinutes = 30;
const minutesField = field.integer(2 ** historyMinutes - 1);

/** A number that may be unknown. Zero on the wire means unknown, and every other value is shifted by one. */
const optional = (resolution: number, max: number): Field<number | null> =>
  field.mapped(
    field.integer(max),
    (value: number | null) => (value === null ? 0 : 1 + value * resolution),
    (sent) => (sent === 0 ? null : (sent - 1) / resolution),
  );

/**
 * @clause 4.16
 * A node publishes the record together with kind 1030. On the wire, `cpu` is in thousandths of a CPU. `restarts`, `cpu`
 * and `memoryBytes` are each sent plus one, and 0 means unknown. The masks `upMinutes` and `downMinutes` cover the last
 * 30 minutes. `stoppedAtMs` is 0 for a service that has not stopped.
 * @see ServiceRow, ServiceList
 */
export const servicesKind: RecordKind<ServiceList> = {
  name: 'services',
  number: kindNumbers.services,
  priority: 'normal',
  shrinks: countingOmitted(firstItemsOf<ServiceList>('the usage of some services', 'services'), maxServiceRows),
  summary: 'The containers and systemd services of a watched machine, with their states and usage.',
  examples: [
    {
      measuredMs: 1_795_521_600_000,
      omitted: 0,
      services: [
        {
          unit: 'container shop/db',
          state: 'running',
          image: 'postgres:17',
          restarts: 2,
          cpu: 0.25,
          memoryBytes: 2 ** 30,
        },
        { unit: 'backup.service', state: 'failed', image: '', restarts: null, cpu: null, memoryBytes: null },
      ],
    },
  ],
  ...codecOf(
    field.object<ServiceList>({
      measuredMs: field.time,
      omitted: field.integer(1_000_000),
      services: field.extendedList<ServiceRow, 'upMinutes' | 'downMinutes' | 'stoppedAtMs'>(
        field.object<Omit<ServiceRow, 'upMinutes' | 'downMinutes' | 'stoppedAtMs'>>({
          unit: field.text(48),
          state: field.oneOf(serviceStates),
          image: field.text(64),
          restarts: optional(1, 1_000_000),
          cpu: optional(1_000, 100_000_000),
          memoryBytes: optional(1, 2 ** 48),
        }),
        maxServiceRows,
        { upMinutes: [minutesField, 0], downMinutes: [minutesField, 0], stoppedAtMs: [field.time, 0] },
      ),
    }),
  ),
  // The record keeps its released size, which leaves room for a sample in its bundle.
  maxBytes: 12_912,
  toJson: ({ measuredMs, ...list }) => ({ measured: new Date(measuredMs).toISOString(), ...list }),
};
