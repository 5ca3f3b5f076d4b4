/** The record in which a node says which senders of notifications the network has lost. It holds names, and no address. */
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export interface Loss {
  readonly name: string;
  /** Unix time since which the sender or the receiver has been lost. */
  readonly sinceMs: number;
}

export interface Losses {
  /**
   * The senders that are gone. A sender lists them while it is the only sender, and any other node lists them while the
   * network has no sender.
   */
  readonly senders: readonly Loss[];
  /** The receivers to which only senders that are gone had an address. */
  readonly receivers: readonly Loss[];
}

export const maxLosses = 8;
export const noLosses: Losses = { senders: [], receivers: [] };

const losses = (maxNameBytes: number) =>
  field.list(field.object<Loss>({ name: field.text(maxNameBytes), sinceMs: field.time }), maxLosses);

/**
 * @clause 4.10
 * @see Loss, Losses
 */
export const lostSendersKind: RecordKind<Losses> = {
  name: 'lost-senders',
  number: kindNumbers['lost-senders'],
  priority: 'essential',
  isEmpty: ({ senders, receivers }) => senders.length + receivers.length === 0,
  summary: 'The senders of notifications that the network has lost, and the receivers that only they had.',
  examples: [
    noLosses,
    {
      senders: [{ name: 'web-1', sinceMs: 1_800_000_000_000 }],
      receivers: [{ name: 'pager', sinceMs: 1_800_000_000_000 }],
    },
  ],
  ...codecOf(field.object<Losses>({ senders: losses(64), receivers: losses(24) })),
};
