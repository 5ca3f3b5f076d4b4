/**
 * Tells when a message of low priority may leave: only while the transport has little for the peer (PROTOCOL 7.11). The
 * transports send a peer's messages in order, so a heartbeat or an urgent record then waits for little.
 */
import { limits } from '../limits.ts';
import type { PeerConnection } from '../state/peers.ts';

/** Returns the bytes of low priority that the transport may not have sent yet. Infinity means that the peer is busy. */
export function unsentBackgroundBytes(peer: PeerConnection): number {
  if (peer.queuedMessages.length > 0 || peer.outstanding >= limits.maxBackgroundOutstanding)
    return Number.POSITIVE_INFINITY;
  return peer.backgroundSizes.reduce((sum, bytes) => sum + bytes, 0);
}

/** Call this function before a message of low priority is sent. */
export function noteBackgroundMessage(peer: PeerConnection, bytes: number): void {
  peer.backgroundSizes = [bytes, ...peer.backgroundSizes];
}

/** The transport reports only how many messages it has sent, so every unsent message may be of low priority. */
export function forgetSentBackground(peer: PeerConnection): void {
  if (peer.backgroundSizes.length > peer.outstanding)
    peer.backgroundSizes = peer.backgroundSizes.slice(0, peer.outstanding);
}
