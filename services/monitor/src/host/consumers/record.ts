/** The wire format of a machine's largest users of CPU, memory and disk I/O (record kind 1030, PROTOCOL 4.16). */
import { codecOf, field, type Field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export type Resource = 'cpu' | 'memory' | 'io';

export interface Consumer {
  /** The name of a pod (`namespace/name`), a systemd unit, a container or a process. */
  readonly name: string;
  /** The usage: a number of CPUs, bytes of memory, or bytes of I/O per second. */
  readonly value: number;
}

/** The workloads that use the most CPU, memory and disk I/O. Each list is sorted, largest first. */
export type TopConsumers = { readonly measuredMs: number } & Readonly<Record<Resource, readonly Consumer[]>>;

export const maxConsumers = 5;

/** Usage is sent as an integer. Before rounding, the usage is multiplied by `resolution`. */
function consumerList(resolution: number): Field<readonly Consumer[]> {
  const value = field.mapped(
    field.integer(),
    (usage: number) => usage * resolution,
    (sent) => sent / resolution,
  );
  return field.list(field.object({ name: field.text(64), value }), maxConsumers);
}

/**
 * @clause 4.16
 * Each list has the largest consumer first. A node publishes the record after each scan while the node is watched, or
 * while its interval is not lengthened (8.1). On the wire, a `value` is in thousandths of a CPU in `cpu`, in bytes in
 * `memory`, and in bytes per second in `io`.
 */
export const consumersKind: RecordKind<TopConsumers> = {
  name: 'consumers',
  number: kindNumbers.consumers,
  priority: 'normal',
  summary: 'The five largest consumers of CPU, memory and disk I/O on a watched machine.',
  examples: [
    {
      measuredMs: 1_795_521_600_000,
      cpu: [
        { name: 'shop/postgres-0', value: 1.25 },
        { name: 'kubelet.service', value: 0.04 },
      ],
      memory: [{ name: 'shop/postgres-0', value: 11_811_160_064 }],
      io: [],
    },
  ],
  ...codecOf(
    field.object({ measuredMs: field.time, cpu: consumerList(1_000), memory: consumerList(1), io: consumerList(1) }),
  ),
  toJson: ({ measuredMs, ...lists }) => ({ measured: new Date(measuredMs).toISOString(), ...lists }),
};
