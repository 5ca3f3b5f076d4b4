/** Mutes, which stop the messages about a finding for good. The web UI and the command line propose the same mute. */
import { kubernetesClusterLabel, type NodeSummary } from '@starling/contract';
import { printable } from '@starling/runtime/basics';
import { factsOf } from './facts.ts';
import type { Mute } from './policy-edits.ts';
import type { Finding } from './types.ts';

/** The id of a finding's silence begins with this prefix if the silence is a mute of the policy. */
export const muteIdPrefix = 'mute:';
export const maxMuteReasonLength = 120;
/** Maximum size of each text in a silence or an acknowledgement, in bytes of UTF-8. */
export const maxSilenceTextBytes = 256;
const maxNameLength = 48;

/** How far a mute reaches beyond its incident. */
export interface MuteScope {
  readonly isOnAllMachines: boolean;
  /** True for every finding of the kind, such as all disks in place of `/data`. */
  readonly isWholeKind: boolean;
  /** True if a warning stays muted when it becomes critical. */
  readonly includesCritical: boolean;
}

/** Returns the name of the mute that covers a finding, or null if no mute does. */
export function muteNameOf({ silence }: Pick<Finding, 'silence'>): string | null {
  return silence?.id.startsWith(muteIdPrefix) === true ? silence.id.slice(muteIdPrefix.length) : null;
}

/** Returns false for the warnings about the policy itself, which a policy must not be able to hide. */
export function canBeMuted({ cause }: Pick<Finding, 'cause'>): boolean {
  return cause !== 'mute-added' && cause !== 'policy-lapsed';
}

/** Returns `silenced until 14:00`, or `muted for good`. */
export function describeSilence(silence: NonNullable<Finding['silence']>, formatTime: (iso: string) => string): string {
  return muteNameOf({ silence }) === null ? `silenced until ${formatTime(silence.until)}` : 'muted for good';
}

/**
 * Returns the rule that selects one kind of finding about one thing, such as `filesystem-full:/data` or `check-slow:shop`.
 * A finding's id would be too wide, since a check keeps the id `check:shop` when it goes from slow to down.
 */
export function narrowRuleOf(finding: Pick<Finding, 'cause' | 'id' | 'evidence'>): string {
  const thing = factsOf(finding).workload ?? finding.id.split(':').slice(1).join(':');
  return thing === '' ? finding.cause : `${finding.cause}:${thing}`;
}

/**
 * Returns the fields of the mute for an incident. The mute also lists the victims that only restate the cause, such as the
 * closed port of a failed unit. Every other victim keeps its message.
 */
export function proposeMute(
  cause: Finding,
  victims: readonly Finding[],
  nodes: readonly Pick<NodeSummary, 'id' | 'name'>[],
  { isOnAllMachines, isWholeKind, includesCritical }: MuteScope,
): Omit<Mute, 'name'> {
  const findings = [cause, ...victims.filter((victim) => restatesCause(victim, cause))];
  const rules = findings.map((finding) => (isWholeKind ? finding.cause : narrowRuleOf(finding)));
  // The pods of a workload move between machines.
  const hasMachine = !isOnAllMachines && cause.node !== '' && factsOf(cause).workload === undefined;
  const isWarning = !includesCritical && findings.every(({ severity }) => severity === 'warning');
  return {
    rule: [...new Set(rules)],
    ...(hasMachine && { machine: nodes.find(({ id }) => id === cause.node)?.name ?? cause.name }),
    // Another cluster may have a machine of the same name.
    ...(hasMachine &&
      cause.kubernetesCluster !== undefined && { on: { [kubernetesClusterLabel]: [cause.kubernetesCluster] } }),
    ...(isWarning && { severity: 'warning' }),
  };
}

function restatesCause(victim: Finding, cause: Finding): boolean {
  const { service } = factsOf(cause);
  if (victim.node === '' || victim.node !== cause.node || !/^(?:unit|port|mount)\//.test(victim.about ?? ''))
    return false;
  return victim.about === cause.about || (service !== undefined && factsOf(victim).service === service);
}

/** Adds a name such as `filesystem-full-data-db-1`, which no mute of the policy has yet. */
export function nameMute(fields: Omit<Mute, 'name'>, existing: readonly Pick<Mute, 'name'>[]): Mute {
  const words = `${fields.rule[0] ?? ''} ${fields.machine ?? ''}`.toLowerCase().match(/[a-z0-9]+/g) ?? ['mute'];
  const base = words.join('-').slice(0, maxNameLength).replace(/-$/, '');
  const taken = new Set(existing.map(({ name }) => name));
  let name = base;
  for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
  return { name, ...fields };
}

/** Returns a text such as `filesystem-full:/data on db-1, unless it becomes critical`. */
export function describeMute({ rule, machine, on, severity }: Omit<Mute, 'name'>): string {
  const labels = Object.entries(on ?? {}).map(([label, patterns]) => `${label}=${patterns.join('|')}`);
  const places = [...(machine === undefined ? [] : [machine]), ...labels];
  const place = places.length === 0 ? 'everywhere' : `on ${places.join(', ')}`;
  return printable(`${rule.join(' and ')} ${place}${severity === undefined ? '' : ', unless it becomes critical'}`);
}

/** Returns the fields of a mute as the policy has them. */
export function policyFieldsOf({ rule, machine, on, severity, reason }: Mute): object {
  const fields = { rule: rule.length === 1 ? rule[0] : rule, machine, on, severity, reason };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Returns the name of the policy's section for mutes. A stored policy may have `x-mutes`, which releases up to 0.9.0 wrote. */
export function muteSectionOf(policyText: string | null): 'mutes' | 'x-mutes' {
  return /^[ \t]*"?((?:x-)?mutes)"?:/m.exec(policyText ?? '')?.[1] === 'x-mutes' ? 'x-mutes' : 'mutes';
}
