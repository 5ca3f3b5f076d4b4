/** Decides which findings a silence mutes. A muted finding stays visible, but causes no notification. */
import { type NodeStatus, printable } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import {
  factsOf,
  type Finding,
  type Mute as PolicyMute,
  muteIdPrefix,
  narrowRuleOf,
  type Silence,
  startMsOf,
} from '@starling/monitor/api';
import { togetherMs } from '../../core/findings/began-together.ts';
import { countsSiteOf } from '../../records/counted-sites.ts';
import { isOwnerSelected, ownerSelectorOf, selectsOwners } from '../../core/policy/owner-selector.ts';
import type { MaintenanceWindow } from '../../core/policy/sections/windows.ts';
import { isSelected, type NodeSelector } from '../../core/policy/selector.ts';
import { isAbsence, kindOf } from '../../core/findings/finding-kinds.ts';
import { allExceptions, type ExceptionSwitch, findException } from '../../core/findings/exceptions.ts';
import { silenceExceptions } from './exceptions.ts';
import { decodeSilence } from './record.ts';
import { openSpanOf } from './windows.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

/** The kind of finding that tells of a silence for all machines. No silence can mute this finding. */
export const announcementCause = 'silenced-everywhere';
/** The kind of finding that tells of a new mute. Nothing can mute this finding. */
export const muteAnnouncementCause = 'mute-added';

type Selector = Pick<Silence, 'node' | 'label' | 'rule'> & {
  readonly on?: NodeSelector;
  readonly severity?: 'warning';
  readonly isOfPolicy?: boolean;
};
/** A silence that has begun, a maintenance window that is open, or a mute of the policy. */
export type Mute = Selector & NonNullable<Finding['silence']> & Pick<Silence, 'since'>;
type NamedNode = Pick<NodeStatus, 'id' | 'name' | 'labels'>;

/**
 * Decodes the silences that have begun by the given time, skipping silences that were cancelled or requested with a revoked key. The
 * longest-lasting comes first.
 */
export function silencesOf(
  entries: readonly ReplicatedEntry[],
  isRevoked: (keyId: string) => boolean,
  begunByMs = Number.POSITIVE_INFINITY,
): Silence[] {
  return entries
    .flatMap(({ key, version, expiresAtMs, value, signer }) => {
      const silence = decodeSilence(value);
      if (silence === null || expiresAtMs === null || (silence.startMs ?? 0) > begunByMs) return [];
      if (silence.client !== undefined && isRevoked(silence.client.key)) return [];
      return {
        id: printable(key),
        node: silence.node || null,
        label: silence.label || null,
        rule: silence.rule || null,
        reason: printable(silence.reason),
        by: printable(silence.by),
        signer,
        ...(silence.client && { requestedBy: printable(silence.client.name) }),
        ...(silence.person && { person: silence.person }),
        since: new Date(silence.startMs ?? version).toISOString(),
        until: new Date(expiresAtMs).toISOString(),
      };
    })
    .sort((a, b) => b.until.localeCompare(a.until));
}

export function openWindowsOf(windows: readonly MaintenanceWindow[], nowMs: number): Mute[] {
  return windows.flatMap((window) => {
    const span = openSpanOf(window, nowMs);
    if (span === null) return [];
    const name = printable(window.name);
    const mute = {
      id: `window:${name}`,
      since: new Date(span.startMs).toISOString(),
      until: new Date(span.endMs).toISOString(),
      reason: `maintenance window ${name}`,
      by: 'the policy',
      isOfPolicy: true,
    };
    const place = { node: null, label: null, ...(Object.keys(window.on).length > 0 && { on: window.on }) };
    return (window.rules.length === 0 ? [null] : window.rules).map((rule) => ({ ...mute, ...place, rule }));
  });
}

/** Converts the mutes of the policy to silences that never end. */
export function endlessSilencesOf(policyMutes: readonly PolicyMute[]): Mute[] {
  return policyMutes.flatMap(({ name, rule: rules, machine, reason = '', ...selector }) =>
    rules.map((rule) => ({
      ...selector,
      id: `${muteIdPrefix}${printable(name)}`,
      node: machine ?? null,
      label: null,
      rule,
      since: new Date(0).toISOString(),
      until: '9999-12-31T00:00:00.000Z',
      reason: printable(reason),
      by: 'the policy',
      isOfPolicy: true,
    })),
  );
}

function isEndless({ id }: Mute): boolean {
  return id.startsWith(muteIdPrefix);
}

/** Adds to each finding the first silence that matches the finding, or that the finding inherits from its cause. */
export function attachSilences(
  findings: readonly Finding[],
  silences: readonly Mute[],
  nodes: readonly NamedNode[],
  exceptions: ExceptionSwitch = allExceptions,
): readonly Finding[] {
  if (silences.length === 0 || findings.length === 0) return findings;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const byKey = new Map(findings.map((finding) => [finding.key, finding]));
  const silenceOf = (finding: Finding): Mute | undefined =>
    silences.find((silence) => mutes(silence, finding, byId)) ?? jointSilenceOf(finding, silences, byId);
  const inheritedSilenceOf = (victim: Finding): Mute | undefined => {
    const cause = byKey.get(victim.causeKey ?? '');
    const silence = cause && silenceOf(cause);
    // A mute has no end, and its later victims are unknown when it is added, so each victim keeps its message.
    if (silence && isEndless(silence)) return undefined;
    // New errors in a log may be a mere effect of the harm, so a silence of their service must not hide that harm.
    if (cause !== undefined && kindOf(cause.cause).leadType === 'errors') return undefined;
    // A team may mute its own cause, but not the harm that this cause does to another team.
    if (silence && ownerSelectorIn(silence) && victim.owners && !coversOwners(silence, victim, byId)) return undefined;
    return silence && !findException(silenceExceptions, { victim, cause, silence }, exceptions) ? silence : undefined;
  };
  // Failing requests only repeat the outages of their sites, so the requests are silenced while all these outages are.
  const outages = findings.filter(({ cause }) => cause === 'check-down');
  const silenceOfOutages = (requests: Finding): Mute | undefined => {
    if (requests.cause !== 'requests-failing') return undefined;
    const found = outages
      .filter((outage) => countsSiteOf(requests, outage))
      // An outage that is muted for good must not hide the later faults of the sites that share its counter.
      .filter((outage) => startMsOf(requests) - startMsOf(outage) <= togetherMs.probeAndRequests)
      .map((outage) => silenceOf(outage) ?? inheritedSilenceOf(outage));
    return found.includes(undefined) ? undefined : found[0];
  };
  return findings.map((finding) => {
    if (finding.cause === muteAnnouncementCause) return finding;
    // Only the policy can mute the announcement of a silence, since any node can add a silence.
    const silence =
      finding.cause === announcementCause
        ? silences.find((candidate) => isEndless(candidate) && mutes(candidate, finding, byId))
        : (silenceOf(finding) ?? inheritedSilenceOf(finding) ?? silenceOfOutages(finding));
    if (silence === undefined) return finding;
    const { id, until, reason, by } = silence;
    // A muted finding is a note from then on. Like any note, it is named in a message if it causes harm.
    return { ...withQuietIf(finding, { muted: isEndless(silence) }), silence: { id, until, reason, by } };
  });
}

export function selectsNode({ node, label, on = {} }: Selector, { id, name, labels }: NamedNode): boolean {
  const hasLabel = label === null || Object.entries(labels).some(([key, value]) => `${key}=${value}` === label);
  return hasLabel && isSelected(on, { name, labels }) && (node === null || node === name || node === id);
}

function ownerSelectorIn({ label, on }: Selector): NodeSelector | null {
  return on !== undefined && selectsOwners(on) ? on : ownerSelectorOf(label);
}

/** A finding that concerns several namespaces is muted only by a silence that selects all of them. */
function coversOwners(
  selector: Selector,
  { owners = [], subject }: Finding,
  nodes: ReadonlyMap<string, NamedNode>,
): boolean {
  const on = owners.length === 0 || selector.node !== null ? null : ownerSelectorIn(selector);
  if (on === null) return false;
  const machines = subject.nodes.flatMap((id) => nodes.get(id) ?? []);
  return owners.every((owner) => isOwnerSelected(on, owner, machines));
}

/**
 * A finding about a zone or about several machines counts as silenced if each of its nodes is silenced. Returns the silence that ends first in
 * that case.
 */
function jointSilenceOf(
  finding: Finding,
  silences: readonly Mute[],
  nodes: ReadonlyMap<string, NamedNode>,
): Mute | undefined {
  const { subject } = finding;
  if (subject.type !== 'zone' && subject.type !== 'network') return undefined;
  let last = -1;
  for (const node of subject.nodes) {
    const index = silences.findIndex((one) =>
      mutes(one, { ...finding, subject: { ...subject, nodes: [node] } }, nodes),
    );
    if (index < 0) return undefined;
    last = Math.max(last, index);
  }
  return silences[last];
}

/**
 * Returns true if a silence applies to a finding. For a finding about two nodes, one silenced node is enough, since
 * work on a machine disturbs its links. For a zone or the network, all nodes must be silenced.
 */
function mutes(selector: Selector, finding: Finding, nodes: ReadonlyMap<string, NamedNode>): boolean {
  const { cause, id, subject } = finding;
  const { check, isolatedNode } = factsOf(finding);
  // A stolen key may have signed the policy, which therefore cannot hide the warning about that key.
  if (cause === 'policy-lapsed' && selector.isOfPolicy === true) return false;
  if (selector.severity === 'warning' && finding.severity !== 'warning') return false;
  // A silence for the finding `missing` also covers other kinds of absence, such as `shut-down`, since the user cannot
  // know in advance which will occur. It does not cover crash loops.
  const rules = isAbsence({ cause }) && cause !== 'crash-loop' ? [cause, id, 'missing'] : [cause, id];
  // `check:NAME` covers whatever is found about that check, except for the warning that its certificate expires.
  if (check !== undefined && cause !== 'check-certificate-expiring') rules.push(`check:${check}`);
  // The id of a finding about a workload ends with the id of its cluster, which people do not know.
  rules.push(narrowRuleOf(finding));
  if (selector.rule !== null && !rules.includes(selector.rule)) return false;
  if (selector.node === null && selector.label === null && selector.on === undefined) return true;
  if (coversOwners(selector, finding, nodes)) return true;
  const isMuted = (nodeId: string): boolean => {
    const node = nodes.get(nodeId);
    return node !== undefined && selectsNode(selector, node);
  };
  if (isMuted(String(isolatedNode))) return true;
  if (subject.type === 'pair') return subject.nodes.some(isMuted);
  return subject.nodes.length > 0 && subject.nodes.every(isMuted);
}
