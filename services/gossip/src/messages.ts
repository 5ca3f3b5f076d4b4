/** Decodes the message of a peer, and hands it to the part of the engine that handles its type. */
import { decodeMessage, isUnknownMessage } from './format/codec.ts';
import { expandMessage } from './format/compression.ts';
import type { Message, Push } from './format/message.ts';
import type { Input } from './input.ts';
import type { Parts } from './parts.ts';
import type { PeerConnection } from './state/peers.ts';

export function onMessage(
  parts: Parts,
  { connection, bytes: received }: Extract<Input, { type: 'message-received' }>,
): void {
  const peer = parts.context.peers.get(connection);
  if (peer === undefined) return;
  const bytes = expandMessage(received, parts.context.config.compression);
  if (bytes === null) return parts.connections.refuse(peer, 'malformed message');
  const message = decodeMessage(bytes);
  if (message === null && !isUnknownMessage(bytes)) return parts.connections.refuse(peer, 'malformed message');
  const kind = message?.type ?? 'unknown';
  const bundles = message?.type === 'push' ? message.bundles.length : 0;
  parts.context.emit({ type: 'message-counted', direction: 'received', kind, bytes: received.length, bundles });
  if (message === null) return;
  if (peer.phase === 'connected') dispatchMessage(parts, peer, message);
  else parts.connections.onHandshakeMessage(peer, message, bytes);
}

export function dispatchMessage(parts: Parts, peer: PeerConnection, message: Message): void {
  switch (message.type) {
    case 'hello':
    case 'proof':
      return parts.connections.refuse(peer, `a second ${message.type}`);
    case 'push':
      return onPush(parts, peer, message);
    case 'ihave':
      return parts.tree.onIHave(peer, message.iHaves);
    case 'graft':
      parts.tree.onGraft(peer, message.wanted);
      parts.eventRepair.onGraft(peer, message.wanted);
      return parts.antiEntropy.answerGraft(peer, message.wanted);
    case 'prune':
      return parts.tree.onPrune(peer, message.prefixes);
    case 'digest':
      return parts.antiEntropy.onDigest(peer, message);
    case 'digest-reply':
      parts.handover.onDigestReply(peer);
      return parts.antiEntropy.onDigestReply(peer, message);
    case 'join':
      return parts.overlay.onJoin(peer, message);
    case 'branch':
      return parts.overlay.onBranch(peer, message);
    case 'live':
      return parts.liveSamples.onMessage(peer, message);
    case 'question':
      return parts.questions.relay.onQuestion(peer, message);
    case 'answer':
      return parts.questions.relay.onAnswer(peer, message);
    case 'runs':
      return parts.runAnnouncements.onAnnounced(peer, message.runs);
    case 'receipt-request':
      // A member that is leaving cannot keep anything.
      return parts.publisher.isRunning ? parts.receipts.onRequest(peer, message) : undefined;
    case 'receipt':
      return parts.receipts.onReceipt(peer, message);
  }
}

function onPush(parts: Parts, peer: PeerConnection, { path, bundles }: Push): void {
  if (path === 'anti-entropy') peer.bundlesReceived += bundles.length;
  for (const { bytes, hops, ageMs } of bundles) {
    if (peer.phase !== 'connected') return;
    const arrival = { bytes, via: peer, hops, ageMs, path };
    if (!parts.pastBundles.take(arrival) && !parts.heldBundles.hold(arrival)) parts.admission.receive(arrival);
  }
}
