/** The words and the time window in which the web UI shows an incident. */
import { dayMs, formatSpan } from '@starling/contract';
import { describeFinding, type IncidentInfo, type WholeIncident } from '@starling/monitor/api';

const outcomeTexts: Readonly<Record<string, string>> = {
  open: 'still open',
  resolved: 'resolved',
  replaced: 'then another finding took over',
  removed: 'then removed from the network',
  withdrawn: 'then no longer watched',
  unknown: 'end not seen',
};

/** The chart shows at least this much time before and after an incident. */
const minMarginMs = 20 * 60_000;
/** Values that are older than a day have steps of two hours, so an older incident needs a wider window. */
const minOldMarginMs = 24 * 3_600_000;

/** Such as `30 min 00 s, resolved`. */
export function describeDuration({ durationSeconds, outcome }: IncidentInfo): string {
  return `${formatSpan(durationSeconds)}, ${outcomeTexts[outcome] ?? outcome}`;
}

/** Returns the text in which a search looks for an incident. */
export function wordsOfIncident({ id, title, cause, victims }: WholeIncident): string {
  const members = [cause, ...victims].map((member) => `${member.id} ${describeFinding(member.finding)}`);
  return [id, title, cause.finding.cause, ...members].join(' ');
}

/** Returns a window that also shows how the machine was before and after. `endMs` is null if the window reaches now. */
export function chartWindowOf(
  fromMs: number,
  untilMs: number | null,
  nowMs: number,
): { readonly spanMs: number; readonly endMs: number | null } {
  const leastMarginMs = nowMs - fromMs > dayMs ? minOldMarginMs : minMarginMs;
  const marginMs = Math.max(leastMarginMs, ((untilMs ?? nowMs) - fromMs) / 2);
  const endMs = untilMs === null || untilMs + marginMs >= nowMs ? null : untilMs + marginMs;
  return { spanMs: (endMs ?? nowMs) - fromMs + marginMs, endMs };
}

/** Splits advice at its backticks. Every second part is code. */
export function splitCode(text: string): { readonly text: string; readonly isCode: boolean }[] {
  return text.split('`').map((part, i) => ({ text: part, isCode: i % 2 === 1 }));
}
