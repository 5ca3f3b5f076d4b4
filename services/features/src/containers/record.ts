/** Containers records (kind 33): the containers of a Kubernetes machine that crash or are throttled (PROTOCOL 4.17). */
import { Reader, truncateText, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';

export const containerFaults = ['crash-loop', 'throttled'] as const;

export interface ContainerProblem {
  readonly fault: (typeof containerFaults)[number];
  /** The container's name, as `namespace/pod (container)`, or just `namespace/pod` if the container is unknown. */
  readonly name: string;
  /** When the problem was first seen, Unix time. */
  readonly sinceMs: number;
}

export interface ContainersRecord {
  /** Whether the findings about the containers of this machine cause notifications. */
  readonly isNotifying: boolean;
  /**
   * The containers that crash or are CPU-throttled. Each of the two groups is sorted by the start of the problem,
   * oldest first.
   */
  readonly problems: readonly ContainerProblem[];
}

export const maxContainerProblems = 16;
const max = { nameBytes: 160, timeMs: 8.64e15 } as const;

function encode({ isNotifying, problems }: ContainersRecord): Uint8Array {
  const writer = new Writer().u8(Number(isNotifying)).u8(problems.length);
  for (const { fault, name, sinceMs } of problems)
    writer.u8(containerFaults.indexOf(fault)).text(truncateText(name, max.nameBytes)).varint(sinceMs);
  return writer.finish();
}

function decode(payload: Uint8Array): ContainersRecord | null {
  const reader = new Reader(payload);
  const isNotifying = reader.u8() !== 0;
  const count = reader.u8();
  if (count > maxContainerProblems) return null;
  const problems: ContainerProblem[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const fault = containerFaults[reader.u8()];
    const name = reader.text(max.nameBytes);
    const sinceMs = reader.varintUpTo(max.timeMs);
    if (fault !== undefined) problems.push({ fault, name, sinceMs });
  }
  return reader.failed ? null : { isNotifying, problems };
}

export const containersKind: RecordKind<ContainersRecord> = {
  name: 'containers',
  number: 33,
  summary: 'The containers of a Kubernetes machine that crash in a loop or are throttled.',
  maxBytes: 2 + maxContainerProblems * (11 + max.nameBytes),
  examples: [
    { isNotifying: false, problems: [] },
    { isNotifying: true, problems: [{ fault: 'crash-loop', name: 'shop/web-1 (main)', sinceMs: 1_795_521_600_000 }] },
  ],
  encode,
  decode,
};
