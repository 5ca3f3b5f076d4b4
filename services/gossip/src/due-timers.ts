/** Hands each timer that is due to the part of the engine that set it. */
import { kinds } from './format/bundle.ts';
import { computeViewDigest } from './membership/view-digest.ts';
import type { Parts } from './parts.ts';
import type { EngineTimer } from './state/timers.ts';

export function runDueTimers(parts: Parts): void {
  const { timers, nowMs } = parts.context;
  for (let timer = timers.takeDue(nowMs); timer !== null; timer = timers.takeDue(nowMs)) onTimer(parts, timer);
}

function onTimer(parts: Parts, timer: EngineTimer): void {
  switch (timer) {
    case 'flush':
      // Every step ends with a flush.
      return;
    case 'announce':
      return parts.tree.announce();
    case 'prune':
      return parts.tree.sendPrunes();
    case 'graft':
      return parts.tree.fetchMissing();
    case 'anti-entropy':
      return parts.antiEntropy.round();
    case 'overlay':
      return parts.overlay.maintain();
    case 'handshake':
      return parts.connections.closeExpiredHandshakes();
    case 'detect':
      return checkMembers(parts);
    case 'lost-peers':
      return parts.lostPeers.publish();
    case 'refute':
      return refute(parts);
    case 'watched':
      return parts.watchedNodes.publish();
    case 'ask':
      return parts.watchedNodes.askForSamples();
    case 'answer':
      return parts.publisher.answer();
    case 'questions':
      return parts.questions.own.review();
    case 'turn':
      return parts.turns.review();
    case 'events':
      return parts.eventLog.review();
    case 'farewell':
      return parts.publisher.completeLeave();
  }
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
