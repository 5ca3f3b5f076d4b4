/** Which findings `/metrics` of one node exports. */
import { type Finding, raisesAlert } from '@starling/monitor/api';

/** Every node exports the findings about absent nodes, pairs, zones and the network, so their number is limited. */
export const maxForeignFindings = 20;

export interface FindingSelection {
  readonly findings: readonly Finding[];
  /** How many others would raise an alert. */
  readonly omittedFindings: number;
}

/**
 * The findings of `self`, and the first of the findings that no other node exports as its own. Findings that raise an
 * alert come first.
 */
export function selectFindings(
  findings: readonly Finding[],
  self: string,
  isAlive: (id: string) => boolean,
): FindingSelection {
  const foreign = findings.filter(({ node }) => node !== self && !isAlive(node));
  const alerting = foreign.filter(raisesAlert);
  const exported = [...alerting, ...foreign.filter((finding) => !raisesAlert(finding))].slice(0, maxForeignFindings);
  return {
    findings: [...findings.filter(({ node }) => node === self), ...exported],
    omittedFindings: Math.max(0, alerting.length - maxForeignFindings),
  };
}
