/**
 * Keeps healthy entrances out of the gossip of each minute (PROTOCOL 4.22).
 *
 * A prober with many entrances publishes their passing votes once an hour, as steady votes. Its regular record of votes then
 * has only the votes that differ from the steady votes. While that regular record is fresh, a steady vote that it omits
 * still holds.
 */
import type { FeatureContext } from '../../core/feature/feature.ts';
import { shiftStrip } from '../../platform/probes/strip.ts';
import { steadyVotesKind, type Vote, type Votes } from './record.ts';

export type SteadyVotesOptions = Pick<FeatureContext, 'publish' | 'clock'>;

const refreshMs = 3_600_000;
/** The votes of new entrances join the steady votes at most once in this time. */
const additionMs = 50_000;
/** A duration differs from the published duration if it has doubled or halved, and has also changed by this much. */
const noticeableMs = 500;

export class SteadyVotes {
  readonly #options: SteadyVotesOptions;
  #published: ReadonlyMap<number, Vote> = new Map();
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  /** The number of passing votes that the regular records have carried since the last steady votes. */
  #carriedCount = 0;

  constructor(options: SteadyVotesOptions) {
    this.#options = options;
  }

  /**
   * Publishes the steady votes when they are due, and returns the votes for the regular record.
   * @param candidates the ids of the checks whose votes may be steady
   */
  withoutSteady({ atMs, votes }: Votes, candidates: ReadonlySet<number>): Votes {
    const passing = votes.filter(({ check, outcome }) => outcome === 'passed' && candidates.has(check));
    if (passing.length === 0) return { atMs, votes };
    const isSteady = (vote: Vote): boolean => isUnchanged(vote, this.#published.get(vote.check));
    this.#carriedCount += passing.filter((vote) => !isSteady(vote)).length;
    const { monotonicMs } = this.#options.clock.now();
    const maxAgeMs = passing.every(({ check }) => this.#published.has(check)) ? refreshMs : additionMs;
    // New steady votes pay off once the regular records have carried as many passing votes.
    if (this.#carriedCount >= passing.length || monotonicMs - this.#publishedAtMs >= maxAgeMs) {
      this.#options.publish(steadyVotesKind, { atMs, votes: passing });
      this.#published = new Map(passing.map((vote) => [vote.check, vote]));
      this.#publishedAtMs = monotonicMs;
      this.#carriedCount = 0;
    }
    return { atMs, votes: votes.filter((vote) => !isSteady(vote)) };
  }
}

/** Returns a steady vote as its prober would publish the vote at a later time. The check has passed in between. */
export function extendSteadyVote(vote: Vote, fromMs: number, toMs: number): Vote {
  const shifted = shiftStrip(vote.strip, fromMs, toMs);
  let end = shifted.length;
  while (shifted[end - 1] === '0') end--;
  const strip = shifted.slice(0, end).padEnd(shifted.length, '1');
  return { ...vote, strip };
}

function isUnchanged(vote: Vote, published: Vote | undefined): boolean {
  if (published === undefined) return false;
  const shorterMs = Math.min(vote.durationMs, published.durationMs);
  return (
    vote.outcome === published.outcome &&
    vote.sinceMs === published.sinceMs &&
    vote.certificate?.notAfterMs === published.certificate?.notAfterMs &&
    Math.abs(vote.durationMs - published.durationMs) < Math.max(noticeableMs, shorterMs)
  );
}
