/** What `apply` and `revoke` share: both spread an entry that the operator key has signed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ReplicatedEntry, signingInputOfEntry } from '@starling/gossip/format';
import type { revocationsKind } from '@starling/telemetry/kinds';
import { isEntrySignature } from '@starling/network/replicated';
import type { NetworkSettings } from './hosts/invitation.ts';

type EntryKind = typeof revocationsKind;

/** How long a command waits until all running nodes have confirmed the entry. */
const confirmationMs = 10_000;
const pollMs = 250;

export function formatEntry(kind: EntryKind, entry: ReplicatedEntry): string {
  return Buffer.from(kind.encode([entry])).toString('base64url');
}

/** Decodes the entries in an answer of a node, and keeps the entries that an operator key has signed. */
export function verifiedEntries(
  kind: EntryKind,
  text: string,
  { cluster, operatorKeys }: NetworkSettings,
): ReplicatedEntry[] {
  return (kind.decode(Buffer.from(text, 'base64url')) ?? []).filter((entry) => {
    const message = signingInputOfEntry({ cluster, kind }, entry);
    return operatorKeys.includes(entry.signer) && isEntrySignature(entry.signer, message, entry.signature);
  });
}

/** Asks again while a node has not confirmed the entry and `isInForce` holds. Returns the last answer. */
export async function awaitConfirmations<Answer extends { readonly pending: readonly { readonly reason: string }[] }>(
  first: Answer,
  ask: () => Promise<Answer>,
  isInForce: (answer: Answer) => boolean = () => true,
): Promise<Answer> {
  const endMs = performance.now() + confirmationMs;
  let answer = first;
  while (
    isInForce(answer) &&
    answer.pending.some(({ reason }) => reason === 'unconfirmed') &&
    performance.now() < endMs
  ) {
    await sleep(pollMs);
    answer = await ask();
  }
  return answer;
}
