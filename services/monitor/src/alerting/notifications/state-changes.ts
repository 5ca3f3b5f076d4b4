/** Decides when a sender writes its file. Changes of measured values do not count, because they happen all the time. */
import { toHex } from '@starling/gossip';
import type { Outlet, Outlets } from './outlets.ts';
import { maxStoredProblems, type StoredState } from './stored-state.ts';
import type { ToldCounts } from './told-counts.ts';
import type { KnownProblem } from './known-problem.ts';

export class StateChanges {
  /** A fingerprint of the state that was last returned. */
  #summary = '';

  /**
   * Returns the state to save, or null if no message count, queue length or state of a problem has changed.
   * @param omitted the destinations whose queues are not saved
   */
  next(
    known: readonly KnownProblem[],
    counts: ToldCounts,
    outlets: Outlets,
    omitted: readonly Outlet[],
  ): StoredState | null {
    const announced = known.slice(0, maxStoredProblems);
    const queues = outlets.storedQueues(omitted);
    const states = announced.map(({ finding, incarnation, causeKey, end }) => [
      finding.severity,
      finding.silence?.id,
      incarnation,
      causeKey,
      end,
    ]);
    const lengths = Object.values(queues).map((items) => items.length);
    const raised = outlets.all.flatMap(({ sink: { name, checksum, configuredChecksum = checksum } }) =>
      configuredChecksum === undefined || configuredChecksum === checksum ? [] : [[name, configuredChecksum] as const],
    );
    const checksums = Object.fromEntries(outlets.all.map(({ sink }) => [sink.name, sink.checksum ?? 0]));
    const summary = JSON.stringify([counts.version, outlets.receipts.version, states, lengths, checksums]);
    if (summary === this.#summary) return null;
    this.#summary = summary;
    return {
      counts: Object.fromEntries(counts.notified.map(({ key, count }) => [toHex(key), count])),
      announced,
      queues,
      receipts: outlets.receipts.newest,
      takenAtMs: Object.fromEntries(outlets.all.map(({ sink, takenAtMs }) => [sink.name, takenAtMs])),
      checksums,
      ...(raised.length > 0 && { configuredChecksums: Object.fromEntries(raised) }),
    };
  }
}
