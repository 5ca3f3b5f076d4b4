/** A publisher that checks the limits of its room at each submission, and keeps what it has submitted. */
import type { SubmittedRecord } from '@starling/gossip';
import { expect } from 'vitest';
import { blindSpotsKind } from './blind-spots.ts';
import { codecOf, field } from './fields.ts';
import type { RecordKind } from './record-kind.ts';
import { RecordPublisher, type RecordPublisherOptions } from './record-publisher.ts';
import { firstItems, isEmptyList } from './shrinking.ts';

export type ListKind = RecordKind<readonly string[]>;

export function listKind(name: string, number: number, priority: RecordKind['priority']): ListKind {
  const declared = { name, number, priority, summary: '', examples: [], isEmpty: isEmptyList };
  return { ...declared, shrinks: firstItems(`some ${name}`), ...codecOf(field.list(field.text(99), 120)) };
}

export const faultsKind = listKind('faults', 900, 'essential');

export class Node {
  readonly submitted: SubmittedRecord[] = [];
  readonly payloads = new Map<number, Uint8Array>();
  readonly publish: RecordPublisher['publish'];

  constructor(options: Partial<RecordPublisherOptions> = {}) {
    const room = options.room ?? { totalBytes: 10_000, kinds: 10 };
    const submit = (records: readonly SubmittedRecord[]): void => {
      this.submitted.push(...records);
      for (const { kind, payload } of records) this.payloads.set(kind, payload);
      expect([...this.payloads.values()].reduce((sum, { length }) => sum + length, 0)).toBeLessThanOrEqual(
        room.totalBytes,
      );
      expect(this.payloads.size).toBeLessThanOrEqual(room.kinds);
    };
    this.publish = new RecordPublisher({
      kinds: [blindSpotsKind, faultsKind],
      submit,
      ...options,
      room,
    }).publish;
  }

  counts(...kinds: ListKind[]): (number | undefined)[] {
    return kinds.map((kind) => kind.decode(this.payloads.get(kind.number) ?? new Uint8Array())?.length);
  }

  get blindSpots(): string[] {
    const spots = blindSpotsKind.decode(this.payloads.get(blindSpotsKind.number) ?? new Uint8Array()) ?? [];
    return spots.map(({ what, reason }) => `${what}: ${reason}`);
  }
}
