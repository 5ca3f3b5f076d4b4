/**
 * Admits the batches and farewells that the table of origins no longer takes, because their origin has restarted or is
 * forgotten (PROTOCOL 7.20). Such a bundle goes only into the log of events, and says nothing about the origin's state.
 */
import type { BundleArrival } from '../admission/bundle-checks.ts';
import { chargeProgram, exceedsProgramLimit } from '../admission/program-limits.ts';
import {
  type DecodedBundle,
  decodeBundle,
  originOffset,
  peekBundle,
  signatureOfBundle,
  signingInputOfBundle,
} from '../format/bundle.ts';
import { toHex } from '../format/bytes.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { EventLog } from './event-log.ts';

export class PastBundles {
  readonly #context: Context;
  readonly #log: EventLog;
  readonly #onForged: (via: PeerConnection) => void;

  constructor(context: Context, log: EventLog, onForged: (via: PeerConnection) => void) {
    this.#context = context;
    this.#log = log;
    this.#onForged = onForged;
  }

  /** Returns false if the bundle is a matter for the ordinary admission. */
  take(arrival: BundleArrival & { readonly via: PeerConnection }): boolean {
    const { origins, config } = this.#context;
    const header = arrival.path === 'graft' ? peekBundle(arrival.bytes) : null;
    if (header?.hasClusterTag(config.clusterTag) !== true) return false;
    const { incarnation, sequence } = header;
    const listed = origins.find(arrival.bytes, originOffset);
    const isPast =
      listed === undefined
        ? origins.isForgotten(toHex(header.origin), incarnation, sequence)
        : incarnation < listed.incarnation;
    const decoded = isPast ? decodeBundle(arrival.bytes) : null;
    const origin = decoded?.ok === true ? this.#originAwaiting(decoded.value) : null;
    if (origin === null || decoded?.ok !== true) return false;
    const hasRoom = arrival.via.quota.pendingVerifications < limits.maxPeerPendingVerifications;
    if (hasRoom && !exceedsProgramLimit({ bundle: decoded.value, arrival }, origin, this.#context))
      this.#verify(decoded.value, header.origin, arrival);
    return true;
  }

  #originAwaiting(bundle: DecodedBundle): Origin | null {
    const origin = this.#log.senderOf(bundle.origin)?.origin;
    if (origin?.isTrusted !== true || origin.isSelf || origin.equivocatedIncarnation === bundle.incarnation)
      return null;
    return this.#log.lacks(bundle) ? origin : null;
  }

  #verify(
    bundle: DecodedBundle,
    publicKey: Uint8Array,
    arrival: BundleArrival & { readonly via: PeerConnection },
  ): void {
    const { requests, allocator, nowMs } = this.#context;
    const { via, bytes, hops, ageMs } = arrival;
    const signed = { publicKey, message: signingInputOfBundle(bytes, allocator), signature: signatureOfBundle(bytes) };
    via.quota.pendingVerifications += 1;
    requests.verifySignature(signed, (valid) => {
      via.quota.pendingVerifications -= 1;
      if (!valid) return this.#onForged(via);
      const origin = this.#originAwaiting(bundle);
      if (origin === null) return;
      chargeProgram({ bundle, arrival }, origin, this.#context);
      const createdAtMs = Math.min(nowMs - ageMs, latestCreationMs(bundle, origin));
      this.#log.onAdmitted(
        origin,
        { bundle: allocator.retainBundle(bundle), hops, createdAtMs, currentKinds: [] },
        arrival,
      );
    });
  }
}

/** The origin's own timestamps tell how much older than its newest bundle a bundle is, so a relay cannot replay old events. */
function latestCreationMs(bundle: DecodedBundle, { bundles: [newest] }: Origin): number {
  if (newest === undefined) return Number.POSITIVE_INFINITY;
  return newest.createdAtMs - Math.max(0, newest.bundle.timeMs - bundle.timeMs);
}
