/**
 * The steps of a log entry, which record how its finding has changed. A finding keeps its key when its cause changes, as
 * when a database first hangs and later answers with errors. The steps then give each cause its own start.
 */
import type { Finding } from '@starling/monitor/api';
import { isAbsence, kindOf } from '../findings/finding-kinds.ts';
import type { IncidentStep, LoggedIncident } from './incident.ts';

export const stepLimits = {
  maxSteps: 12,
  /** While an incident's severity and title stay the same, a changed text is recorded at most this often. */
  stepIntervalMs: 30_000,
} as const;

/** A cause that gives way to another cause within this time was only the first evidence of that other cause. */
const refinementMs = 30_000;

/** Returns true if the step begins a new phase of its entry, which has another severity or another cause. */
export function isTurn(step: IncidentStep, previous: IncidentStep | undefined): boolean {
  return step.severity !== previous?.severity || isNewCause(step.cause, previous);
}

/**
 * Returns the Unix time at which the cause of a finding began, or undefined if the start of the finding says so already.
 * @param claimedMs the start that the finder has given, which may be the start of the whole symptom
 */
export function causeStartMsOf(
  { steps, startMs }: LoggedIncident,
  finding: Finding,
  claimedMs: number,
  nowMs: number,
): number | undefined {
  const index = steps.map((step, i) => isTurn(step, steps[i - 1])).lastIndexOf(true);
  const turn = steps[index];
  if (turn?.severity !== finding.severity || isAbsence(finding) || kindOf(finding.cause).isTransient) return undefined;
  const turnMs = startMs + turn.afterMs;
  if (isNewCause(finding.cause, turn) && nowMs - turnMs >= refinementMs)
    return claimedMs - turnMs >= refinementMs ? claimedMs : nowMs;
  return steps[index - 1]?.severity === turn.severity ? turnMs : undefined;
}

export function stepOf({ cause, severity, text, statement, evidence }: Finding, afterMs: number): IncidentStep {
  return { afterMs, cause, severity, text, ...(statement && { statement }), evidence };
}

/** Returns the steps with a further step if the finding has changed. Beyond the limit, the least telling step is dropped. */
export function withStep({ steps, startMs }: LoggedIncident, finding: Finding, nowMs: number): readonly IncidentStep[] {
  const step = stepOf(finding, nowMs - startMs);
  const last = steps.at(-1) ?? step;
  if (step.severity === last.severity && isNewCause(step.cause, last)) {
    const turnMs = steps.filter((each, i) => isTurn(each, steps[i - 1])).at(-1)?.afterMs ?? 0;
    const refinedMs = step.afterMs - turnMs < refinementMs ? turnMs : step.afterMs;
    const afterMs = finding.causeSince === undefined ? refinedMs : Date.parse(finding.causeSince) - startMs;
    return fitting([...steps.filter((earlier) => earlier.afterMs < afterMs), { ...step, afterMs }]);
  }
  const isDue = step.text !== last.text && step.afterMs - last.afterMs >= stepLimits.stepIntervalMs;
  const isRetitled =
    step.statement?.subject !== last.statement?.subject || step.statement?.present !== last.statement?.present;
  return isDue || isRetitled || isTurn(step, last) ? fitting([...steps, step]) : steps;
}

/** Drops the step that follows its predecessor most closely. A step that begins a phase goes only if all steps do. */
function fitting(steps: readonly IncidentStep[]): readonly IncidentStep[] {
  if (steps.length <= stepLimits.maxSteps) return steps;
  const [dropped] = steps
    .slice(1, -1)
    .map((step, i) => ({ step, isTurn: isTurn(step, steps[i]), gapMs: step.afterMs - (steps[i]?.afterMs ?? 0) }))
    .sort((a, b) => Number(a.isTurn) - Number(b.isTurn) || a.gapMs - b.gapMs);
  return steps.filter((step) => step !== dropped?.step);
}

function isNewCause(cause: string | undefined, previous: IncidentStep): boolean {
  return cause !== undefined && previous.cause !== undefined && cause !== previous.cause;
}
