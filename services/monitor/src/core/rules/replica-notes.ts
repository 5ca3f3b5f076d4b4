/** Lets `starling doctor` name the rules that see several replicas of a service, since their authors may expect a sum. */
import { gapReasonOf, replicaNumberLabel } from '@starling/contract';
import { noteBlindSpot } from '@starling/telemetry/records/blind-spots';
import { namesReplicas } from './replica-readings.ts';
import type { WatchedRule } from './watched-rule.ts';

/** A node lists twelve blind spots, and the rules must leave room for the other features. */
const maxNotedRules = 6;

/**
 * Updates this node's blind spots, and returns the subjects that are listed now.
 * @param listed the result of the previous call
 */
export function noteRulesOfReplicas(
  owner: Parameters<typeof noteBlindSpot>[0],
  rules: readonly WatchedRule[],
  listed: readonly string[],
): string[] {
  const names = rules.filter(seesSeveralReplicas).map(({ name }) => name);
  const notes = new Map(names.slice(0, maxNotedRules).map((name) => [`rule ${name}`, gapReasonOf('replica-sum').text]));
  const further = names.slice(maxNotedRules);
  if (further.length > 0) notes.set('further rules', `${further.length} more: ${further.join(', ')}`);
  for (const subject of listed) if (!notes.has(subject)) noteBlindSpot(owner, subject, null);
  for (const [subject, text] of notes) noteBlindSpot(owner, subject, text, 'replica-sum');
  return [...notes.keys()];
}

function seesSeveralReplicas({ rule, series }: WatchedRule): boolean {
  return !namesReplicas(rule) && series.some(({ judgement }) => replicaNumberLabel in judgement.metric.attributes);
}
