/**
 * Tells when a message of low priority may leave: only while the transport has little for the peer (PROTOCOL 7.11). The
 * transports send a peer's messages in order, so a heartbeat or an urgent record then waits for little.
 */
import { limits } from '../limits.js';
import type { PeerConnection } from '../state/peers.js';

export function isBusy(peer: PeerConnection): boolean {
  if (peer.queuedMessages.length > 0 || peer.outstanding >= limits.maxBackgroundOutstanding) return true;
  return sizesOfUnsent(peer).reduce((sum, bytes) => sum + bytes, 0) >= limits.backgroundBurstBytes;
}

/** Call this function before a message of low priority is sent. */
export function noteBackgroundMessage(peer: PeerConnection, bytes: number): void {
  peer.backgroundSizes = [bytes, ...sizesOfUnsent(peer)];
}

/** The transport reports only how many messages it has sent, so every unsent message may be of low priority. */
function sizesOfUnsent(peer: PeerConnection): readonly number[] {
  return peer.backgroundSizes.slice(0, peer.outstanding);
}
