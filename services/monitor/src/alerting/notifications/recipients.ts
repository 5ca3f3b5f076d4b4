/** Decides which destination gets which announcement. */
import type { Finding } from '@starling/monitor/api';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { ReceiptsRecord } from '../common/receipts-record.ts';
import { receiverNameOf, receivers, type SinkIdentity } from './addresses.ts';
import { failureRule } from './broken-line.ts';
import { isVictim, type MessageItem } from './message.ts';
import type { Receiver } from './receiver.ts';

/** A destination of this sender or of another sender. */
export interface Addressee extends SinkIdentity {
  readonly receiver: Pick<Receiver, 'type' | 'getsEveryFinding' | 'hasOneProblem'>;
}

export function addresseesOf({ sinks, checksums }: ReceiptsRecord): Addressee[] {
  return sinks.map(({ name, type, isNamed }, i) => ({
    name,
    isNamed,
    checksum: checksums[i],
    receiver: receivers.find((receiver) => receiver.type === type) ?? { type },
  }));
}

/**
 * Returns true if the finding should be sent to this destination. A finding that deliveries to a destination fail is
 * not sent to that same destination, where it could arrive only after the failure is over.
 */
export function accepts({ name }: Pick<Addressee, 'name'>, { id }: Finding): boolean {
  return id !== `${failureRule}:${name}`;
}

/** Returns true if the receiver gets the announcement. A receiver for people hears of a victim only through its cause. */
export function isFor(sink: Addressee, announcement: MessageItem): boolean {
  const { getsEveryFinding = false, hasOneProblem = false } = sink.receiver;
  if (!accepts(sink, announcement.finding) || announcement.except?.includes(receiverNameOf(sink.name))) return false;
  if (announcement.note === 'superseded') return hasOneProblem;
  // A program that has opened an alert for an event must close that alert. People get only an event that they missed.
  if (announcement.status === 'ended' && announcement.note !== 'missed' && kindOf(announcement.finding.cause).isEvent)
    return getsEveryFinding || hasOneProblem;
  return getsEveryFinding || !(isVictim(announcement) || announcement.wasOnlyListed === true);
}
