/**
 * The functions that derive findings from node statuses alone, such as missing nodes and their alerts, without other
 * records.
 */
import type { Finding } from '@starling/monitor/api';
import { conditionFindings } from './core/rules/findings.ts';
import { type Finder, finderViewOf, type NetworkSnapshot, runFinders } from './core/findings/finder.ts';
import { membershipFindings } from './members/presence/findings.ts';

export const statusFinders: readonly Finder[] = [membershipFindings, conditionFindings];

/** Computes findings from node statuses alone, as for a past moment. */
export function findingsOf(snapshot: NetworkSnapshot): Finding[] {
  return runFinders(statusFinders, finderViewOf(snapshot));
}
