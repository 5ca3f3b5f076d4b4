/** The findings that follow from the status of the nodes alone, without any other record. */
import type { Finding } from '@starling/contract';
import { causeOf } from './causes.js';
import { conditionFindings } from './conditions/findings.js';
import { type Finder, finderViewOf, type NetworkSnapshot, type Phrases, runFinders } from './finder.js';
import { membershipFindings } from './membership/findings.js';

export const statusFinders: readonly Finder[] = [membershipFindings, conditionFindings];

/** Computes findings from node statuses alone: for a past moment, or for a node that is too old to compute findings. */
export function findingsOf(snapshot: NetworkSnapshot): Finding[] {
  return runFinders(statusFinders, finderViewOf(snapshot));
}

/** The wording of a cause that is known only from an event of the timeline. */
export function phrasesOfCause(cause: string): Phrases {
  return causeOf(cause).phrases;
}
