/**
 * Notices when a counter's share of client errors (4xx) or of redirects (3xx) rises. Scanners and dead links cause such a rise
 * on every site, so a rise sends a message only if it begins with a change (findings.ts). A release may also redirect
 * on purpose, so a share that has lasted for an hour becomes the usual share.
 */
import {
  type Rise,
  riseAcceptedAfterMs,
  type RiseShares,
  type RiseSign,
  riseSigns,
} from '../../records/request-counts.ts';
import type { Counts } from './counts.ts';
import {
  type EvidenceState,
  type EvidenceStep,
  noEvidence,
  shareOf,
  withLearned,
  withoutRun,
  withStep,
} from './evidence.ts';
import { maxRejections } from './scanners.ts';

/** What a node keeps across a restart. */
export interface RejectionMemory extends Readonly<Record<RiseSign, EvidenceState>> {
  readonly calmSinceMs: number;
}

/** The lowest usual share. A rise then begins at about 2 %. */
const floor = 0.005;
/** Browsers ask for stale assets for some minutes after a good release, so a rise below this share must last this long. */
const smallRise = { share: 0.05, minMs: 15 * 60_000 } as const;
/** No share is plainly bad, because a site may serve only redirects. So a counter first learns from this many requests. */
const learningRequests = 100;
/** The restart of a release may fail a probe for this many steps, and must not hide when the rise began. */
const restartSteps = 3;
/** Other nodes learn how an alarm or a rise has ended only while its counter is published. */
export const endShownMs = 30 * 60_000;

export class RejectionWatch {
  readonly #evidence: Record<RiseSign, EvidenceState>;
  #calmSinceMs: number;
  #failingSteps = 0;
  #ended: { readonly rise: Rise; readonly atMs: number } | undefined;

  constructor(memory?: RejectionMemory) {
    const { rejected = noEvidence, redirected = noEvidence, calmSinceMs = 0 } = memory ?? {};
    this.#evidence = { rejected, redirected };
    this.#calmSinceMs = calmSinceMs;
  }

  get memory(): RejectionMemory {
    return { ...this.#evidence, calmSinceMs: this.#calmSinceMs };
  }

  /** Undefined while the counter is learning. */
  get usualShares(): RiseShares | undefined {
    const { rejected, redirected } = this.#evidence;
    if (isLearning(rejected) && isLearning(redirected)) return undefined;
    return { rejected: shareOf(rejected.usual), redirected: shareOf(redirected.usual) };
  }

  /** A change can bring a new counter for a known site, such as a new pod of the router. That counter must not learn the fault. */
  inherit(shares: Partial<RiseShares>): void {
    const requests = 10 * learningRequests;
    for (const sign of riseSigns)
      if (shares[sign] !== undefined && isLearning(this.#evidence[sign]))
        this.#evidence[sign] = withLearned(noEvidence, { requests, bad: requests * shares[sign] });
  }

  get openRise(): Rise | undefined {
    const sign = riseSigns.find((candidate) => this.#evidence[candidate].isOpen);
    if (sign === undefined) return undefined;
    const { sinceMs, run, harm = { ...run, untilMs: sinceMs } } = this.#evidence[sign];
    return { sign, state: 'open', calmSinceMs: this.#calmSinceMs, sinceMs, ...harm };
  }

  /** Returns the open rise, or else a rise that has just ended. */
  riseAt(nowMs: number): Rise | undefined {
    return this.openRise ?? (this.#ended && nowMs - this.#ended.atMs < endShownMs ? this.#ended.rise : undefined);
  }

  /** @param isFailing true while a probe or an alarm reports a fault of the site, to which a rise would add nothing */
  step(counts: Counts, endMs: number, isFailing: boolean, probeCount: number): void {
    const before = this.openRise;
    const isAccepted = before !== undefined && endMs - before.sinceMs >= riseAcceptedAfterMs;
    this.#failingSteps = isFailing ? this.#failingSteps + 1 : 0;
    for (const sign of riseSigns) {
      const known = this.#evidence[sign];
      this.#evidence[sign] =
        isAccepted && known.isOpen
          ? withLearned(noEvidence, known.run)
          : this.#next(known, tallyOf(sign, counts, endMs, probeCount));
    }
    if (this.openRise !== undefined) return;
    if (before !== undefined)
      this.#ended = { rise: { ...before, state: isAccepted ? 'accepted' : 'ended' }, atMs: endMs };
    if (before !== undefined || this.#failingSteps > restartSteps || this.#calmSinceMs === 0) this.#calmSinceMs = endMs;
  }

  #next(known: EvidenceState, tally: EvidenceStep): EvidenceState {
    if (isLearning(known)) return this.#failingSteps > 0 ? known : withLearned(known, tally);
    const stepped = withStep(known, tally, Math.max(floor, shareOf(known.usual)));
    const isSmall = Math.min(shareOf(stepped.run), shareOf(tally)) < smallRise.share;
    const mustWait = !known.isOpen && isSmall && tally.endMs - stepped.sinceMs < smallRise.minMs;
    const next = mustWait ? { ...stepped, isOpen: false } : stepped;
    if (known.isOpen || this.#failingSteps === 0) return next;
    // A probe can get one of the rejections by chance, so the rise waits for the next probe, and keeps its start.
    return this.#failingSteps > restartSteps ? withoutRun(known) : next.isOpen ? known : next;
  }
}

function isLearning({ isOpen, usual }: EvidenceState): boolean {
  return !isOpen && usual.requests < learningRequests;
}

function tallyOf(sign: RiseSign, counts: Counts, endMs: number, probeCount: number): EvidenceStep {
  const { requests, rejected, scanned, redirected = 0, ownRejected = 0, ownRedirected = 0, failedAgain } = counts;
  const [ofBackends, ofRouter] = sign === 'rejected' ? [rejected - scanned, ownRejected] : [redirected, ownRedirected];
  // A scanner is recognized only after its first rejections. Several such clients may be visitors of a page with broken assets.
  const ofScanner = sign === 'rejected' && scanned > 0 ? maxRejections : 0;
  // Metrics include Starling's own probes. The sites that do not serve explain a router's own answers (own-failures.ts).
  const excused = ofScanner + probeCount + Math.min(ofRouter, failedAgain);
  return { requests: requests - scanned, bad: ofBackends + ofRouter, excused, endMs };
}
