/** Says where the senders of notifications send to, and whether they agree. */
import { groupBy, listOf, printable } from '@starling/contract';

/** One receiver of one sender. */
export interface SenderReceiver {
  readonly sender: string;
  /** Such as `ntfy ntfy.sh`. */
  readonly receiver: string;
  readonly isFailing: boolean;
  /** Null until the sender's checksum of the address has arrived. */
  readonly checksum: number | null;
}

export interface ReceiverSummary {
  readonly senders: readonly string[];
  readonly receivers: readonly { readonly name: string; readonly senders: string[]; readonly failing: string[] }[];
  /** A sentence for each difference between the senders. */
  readonly differences: readonly string[];
}

export function summarizeReceivers(entries: readonly SenderReceiver[]): ReceiverSummary {
  const namesOf = (some: readonly SenderReceiver[]): string[] => [...new Set(some.map(({ sender }) => sender))].sort();
  const senders = namesOf(entries);
  const groups = [...groupBy(entries, ({ receiver }) => printable(receiver))].sort(([a], [b]) => a.localeCompare(b));
  const differences = groups.flatMap(([name, own]) => {
    const lacking = senders.filter((sender) => !namesOf(own).includes(sender));
    const known = own.filter(({ checksum }) => checksum !== null);
    const sides = [...groupBy(known, ({ checksum }) => checksum).values()].map((side) => listOf(namesOf(side)));
    return [
      ...(lacking.length > 0
        ? [`${listOf(lacking)} ${lacking.length === 1 ? 'does' : 'do'} not send to ${name}.`]
        : []),
      ...(sides.length > 1
        ? [`The address of ${name} differs: one is set on ${sides.sort().join(', another on ')}.`]
        : []),
    ];
  });
  const receivers = groups.map(([name, own]) => ({
    name,
    senders: namesOf(own),
    failing: namesOf(own.filter(({ isFailing }) => isFailing)),
  }));
  return { senders, receivers, differences };
}
