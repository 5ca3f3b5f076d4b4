/** Hands each timer that is due to the part of the engine that set it. */
import { kinds } from './format/bundle.ts';
import { computeViewDigest } from './membership/view-digest.ts';
import type { Parts } from './parts.ts';
import type { EngineTimer } from './state/timers.ts';

const handlers: Readonly<Record<EngineTimer, (parts: Parts) => void>> = {
  // Every step ends with a flush.
  flush: () => undefined,
  announce: (parts) => parts.tree.announce(),
  prune: (parts) => parts.tree.sendPrunes(),
  graft: (parts) => parts.tree.fetchMissing(),
  'anti-entropy': (parts) => parts.antiEntropy.round(),
  overlay: (parts) => parts.overlay.maintain(),
  handshake: (parts) => parts.connections.closeExpiredHandshakes(),
  detect: (parts) => checkMembers(parts),
  'lost-peers': (parts) => parts.lostPeers.publish(),
  refute: (parts) => refute(parts),
  watched: (parts) => parts.watchedNodes.publish(),
  ask: (parts) => parts.watchedNodes.askForSamples(),
  answer: (parts) => parts.publisher.answer(),
  questions: (parts) => parts.questions.own.review(),
  turn: (parts) => parts.turns.review(),
  events: (parts) => parts.eventLog.review(),
  'event-repair': (parts) => parts.eventRepair.review(),
  'announce-runs': (parts) => parts.runAnnouncements.announce(),
  'fetch-runs': (parts) => parts.runAnnouncements.fetch(),
  isolation: (parts) => parts.isolation.review(),
  handover: (parts) => parts.handover.review(),
  farewell: (parts) => parts.publisher.completeLeave(),
};

export function runDueTimers(parts: Parts): void {
  const { timers, nowMs } = parts.context;
  for (let timer = timers.takeDue(nowMs); timer !== null; timer = timers.takeDue(nowMs)) handlers[timer](parts);
}

function checkMembers(parts: Parts): void {
  const { catchUpPhase, isIdle, isVigilant } = parts.context;
  if (catchUpPhase.isActive) parts.detector.onCatchingUp();
  parts.detector.checkDeadlines();
  // The application reviews its findings after each comparison, and the next measurement of an idle node may be far off.
  if (isIdle && isVigilant) compareViews(parts);
}

/** Reports how many members agree with the view of this node, and returns the digest of that view. */
export function compareViews(parts: Parts): Uint8Array {
  const digest = computeViewDigest(parts.context);
  parts.viewComparison.compare(digest);
  return digest;
}

/** Shows that this node is alive while others report it lost (PROTOCOL 8.12). */
function refute(parts: Parts): void {
  const { origins, config } = parts.context;
  const self = origins.get(config.self);
  if (self !== undefined && parts.detector.isReportedLost(self))
    parts.publisher.publishNow(kinds.lostPeers, parts.lostPeers.payload());
}
