/** The wire format of a machine's largest users of CPU, memory and disk I/O (record kind 1030, PROTOCOL 4.16). */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

export const resources = ['cpu', 'memory', 'io'] as const;
export type Resource = (typeof resources)[number];

export interface Consumer {
  /** The name of a pod (`namespace/name`), a systemd unit, a container or a process. */
  readonly name: string;
  /** The usage: a number of CPUs, bytes of memory, or bytes of I/O per second. */
  readonly value: number;
}

/** The workloads that use the most CPU, memory and disk I/O. Each list is sorted, largest first. */
export type TopConsumers = { readonly measuredMs: number } & Readonly<Record<Resource, readonly Consumer[]>>;

export const maxConsumers = 5;
const maxNameBytes = 64;
const maxTimeMs = 8.64e15;
/** Usage is sent as an integer. Before rounding, the usage of each resource is multiplied by this factor. */
const resolution: Readonly<Record<Resource, number>> = { cpu: 1_000, memory: 1, io: 1 };

function encode(top: TopConsumers): Uint8Array {
  const writer = new Writer().varint(top.measuredMs);
  for (const resource of resources) {
    const consumers = top[resource].slice(0, maxConsumers);
    writer.u8(consumers.length);
    for (const { name, value } of consumers)
      writer.text(truncateText(name, maxNameBytes)).varint(Math.round(value * resolution[resource]));
  }
  return writer.finish();
}

function decode(payload: Uint8Array): TopConsumers | null {
  const reader = new Reader(payload);
  const readList = (resource: Resource): Consumer[] =>
    Array.from({ length: reader.varintUpTo(maxConsumers) }, () => ({
      name: reader.text(maxNameBytes),
      value: reader.varint() / resolution[resource],
    }));
  const measuredMs = reader.varintUpTo(maxTimeMs);
  const top = { measuredMs, cpu: readList('cpu'), memory: readList('memory'), io: readList('io') };
  return reader.failed ? null : top;
}

export const consumersKind: RecordKind<TopConsumers> = {
  name: 'consumers',
  number: 1030,
  summary: 'The five largest consumers of CPU, memory and disk I/O on a watched machine.',
  maxBytes: 8 + resources.length * (1 + maxConsumers * (1 + maxNameBytes + 8)),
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
  encode,
  decode,
  toJson: ({ measuredMs, ...lists }) => ({ measured: new Date(measuredMs).toISOString(), ...lists }),
};
