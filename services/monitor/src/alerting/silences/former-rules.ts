/** Keeps the silences, windows and mutes that were written for release 0.5.0 matching the findings of today. */
import { checkNamesOf, type Finding } from '@starling/monitor/api';
import type { Mute } from './findings.ts';

/**
 * Adds to each silence its copies with today's rule. A rule with the former name of an entrance, such as `check:web-1:443`,
 * gets a copy for each site of that name. A rule for `check-down` gets a copy for `check-changed`, because an announced
 * maintenance used to be an outage.
 */
export function withCurrentRules(silences: readonly Mute[], findings: readonly Finding[]): Mute[] {
  const renamed = findings.filter((finding) => finding.subject.type === 'node' && checkNamesOf(finding).length > 1);
  return silences
    .flatMap((silence) => [silence, ...renamed.flatMap((finding) => copiesForSite(silence, finding))])
    .flatMap((silence) => {
      const rule = silence.rule?.replace(/^check-down(?=:|$)/, 'check-changed') ?? null;
      return rule === silence.rule ? silence : [silence, { ...silence, rule }];
    });
}

/** Other machines may serve the site too, so a copy applies only to the machine of the former name. */
function copiesForSite(silence: Mute, finding: Finding): Mute[] {
  const [name, ...formerNames] = checkNamesOf(finding);
  const [kind, ...parts] = silence.rule?.split(':') ?? [];
  const isOnMachine = [null, finding.node, finding.name].includes(silence.node);
  const isMeant = isOnMachine && formerNames.includes(parts.join(':'));
  return isMeant ? [{ ...silence, rule: `${kind}:${name}`, node: finding.node }] : [];
}
