/**
 * Compares one kind of bad answer with the past of its site, by a cumulative sum (CUSUM) of the evidence that such answers
 * have become ten times as likely as usual. Each step adds at most a fifth of the limit, so an alarm needs nine bad answers
 * in at least five steps, and no restart of 70 s can raise one.
 */
import { stepMs } from './counts.ts';

export interface Tally {
  readonly requests: number;
  readonly bad: number;
}

export interface EvidenceState {
  readonly score: number;
  readonly isOpen: boolean;
  /** The Unix time of the end of the step that first showed the fault. A change of that step then lies before the fault. */
  readonly sinceMs: number;
  /** The answers since the score has left zero, and how many of the bad answers were excused. */
  readonly run: Tally;
  readonly excused: number;
  /** The run of an open alarm up to its last bad step. The good steps that then prove the recovery are no part of the harm. */
  readonly harm?: Tally & { readonly untilMs: number };
  /** The answers of about the last day. Alarms and excused answers do not count, so that no stranger can blunt the rule. */
  readonly usual: Tally;
}

export interface EvidenceStep extends Tally {
  /** The bad answers that cannot open an alarm, such as the failures that a scanner causes. They do keep an alarm open. */
  readonly excused: number;
  /** A Unix time. */
  readonly endMs: number;
}

const odds = 10;
const limit = 20;
const maxRise = limit / 5;
/** An alarm ends after three steps at the earliest. */
const maxFall = 7;
/** Each step without an alarm takes this much from the score, so that rare failures of many hours do not add up to an alarm. */
const ageing = 0.02;
/** Even in an outage, one good answer must not count as proof of a recovery. */
const maxAlarmShare = 0.9;
/** One run teaches at most this many unusual bad answers, or this share of the known bad answers if that is more. */
const maxLesson = { bad: 8, share: 0.1 } as const;
const decay = 1 - stepMs / 86_400_000;
const nothing: Tally = { requests: 0, bad: 0 };

export const noEvidence: EvidenceState = {
  score: 0,
  isOpen: false,
  sinceMs: 0,
  run: nothing,
  excused: 0,
  usual: nothing,
};

export function shareOf({ requests, bad }: Tally): number {
  return requests > 0 ? Math.min(1, bad / requests) : 0;
}

/** Returns true if the answers look like the start of a fault. One or two bad answers do not. */
export function isDoubtful({ score }: EvidenceState): boolean {
  return score >= maxRise;
}

export function withLearned(state: EvidenceState, tally: Tally, excused = 0): EvidenceState {
  const ignored = Math.min(tally.bad, excused);
  const requests = state.usual.requests * decay + tally.requests - ignored;
  return { ...noEvidence, usual: { requests, bad: state.usual.bad * decay + tally.bad - ignored } };
}

/** Forgets the present run, whose answers then teach nothing. */
export function withoutRun({ usual }: EvidenceState): EvidenceState {
  return { ...noEvidence, usual };
}

/** @param usualShare the share of bad answers with which the step is compared */
export function withStep(state: EvidenceState, step: EvidenceStep, usualShare: number): EvidenceState {
  const { isOpen } = state;
  const ignored = isOpen ? 0 : Math.min(step.bad, step.excused);
  const rise = (step.bad - ignored) * Math.log(odds) - (step.requests - ignored) * Math.log1p((odds - 1) * usualShare);
  const change =
    isOpen && rise < 0 ? fallOf(state, step, rise, usualShare) : Math.min(maxRise, isOpen ? rise : rise - ageing);
  const score = Math.max(0, Math.min(limit, state.score + change));
  const run = { requests: state.run.requests + step.requests, bad: state.run.bad + step.bad };
  const excused = state.excused + ignored;
  // A short past would take a deployment, or the first minutes of a fault, for usual, and would then hide that fault.
  const maxLearned = usualShare * run.requests + Math.max(maxLesson.bad, maxLesson.share * state.usual.bad);
  if (score === 0) return isOpen ? withoutRun(state) : withLearned(state, run, Math.max(excused, run.bad - maxLearned));
  // A usual bad answer lifts the score a little, and must not date the fault.
  const sinceMs = !isOpen && state.score < maxRise / 2 ? step.endMs : state.sinceMs;
  const next = { ...state, score, sinceMs, run, excused };
  const isHarmful = isOpen ? change === maxRise || (score === limit && prolongsHarm(run, state.harm)) : score === limit;
  return isHarmful ? { ...next, isOpen: true, harm: { ...run, untilMs: step.endMs } } : next;
}

/** A time without a good answer prolongs the harm. A single bad answer among good answers may be a usual failure. */
function prolongsHarm(run: Tally, harm = nothing): boolean {
  const bad = run.bad - harm.bad;
  return bad > 1 || bad === run.requests - harm.requests;
}

/**
 * Returns the evidence for a recovery. A good answer proves more after an outage than after a rare failure. So the step is
 * also compared with the share of the alarm, and only a clear difference ends the alarm quickly.
 */
function fallOf({ run }: EvidenceState, { requests, bad }: Tally, rise: number, usualShare: number): number {
  const slowFall = Math.max(-maxRise / 2, rise);
  const alarmShare = Math.min(maxAlarmShare, shareOf(run));
  if (alarmShare <= usualShare) return slowFall;
  const likelihood =
    bad * Math.log(alarmShare / usualShare) + (requests - bad) * Math.log((1 - alarmShare) / (1 - usualShare));
  return Math.max(-maxFall, Math.min(slowFall, likelihood));
}
