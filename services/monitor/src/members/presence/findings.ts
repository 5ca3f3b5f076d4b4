/**
 * Findings about nodes that are absent, have a wrong clock, use the same key as another process, or publish unreadable
 * records.
 */
import { formatSpan, isExpected, isReplica, listOf, type NodeStatus } from '@starling/contract';
import { happened, inState, startMsOf, type Statement, timeless } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { subjectId } from '../../core/causes/subject.ts';
import { togetherMs } from '../../core/findings/began-together.ts';
import { cutOffFindings, unexplained } from './cut-off.ts';
import { mayVanish } from '@starling/telemetry/records';
import { type Quiet, quietIf, withQuietIf } from '../../core/findings/quiet.ts';
import { isShutOut } from '../../records/expired-certificates.ts';

type Details = Pick<FindingDraft, 'severity' | 'text' | 'statement' | 'id' | 'since' | 'evidence'> & Quiet;

/** By default, a cleanly stopped node is reported after this time, which is longer than a reboot. */
export const defaultShutdownGraceMs = 300_000;

export const shutdownText = 'shut down and has not returned';

const untrustedRemedy = 'a host needs a certificate of the present root, whereas a pod gets one when it starts';
const untrustedText = `its certificate is no longer trusted, so nobody knows whether it runs: ${untrustedRemedy}`;

export function statementOfMissing(machine: string): Statement {
  return { subject: machine, ...inState('missing'), end: 'is back' };
}

export function statementOfShutdown(machine: string): Statement {
  return { subject: machine, ...happened('shut down'), remark: 'it has not returned', end: 'is back' };
}

export function membershipFindings(
  view: FinderView,
  shutdownGraceMs = defaultShutdownGraceMs,
  disconnection = unexplained,
): FindingDraft[] {
  const { asOf, nameOf } = view;
  const nodes = view.nodes.filter((node) => !isReplica(node) || isExpected(node));
  const lostTogether = findLostTogether(nodes);
  const reachable = nodes.filter(({ id, state }) => id !== asOf.node && state === 'alive').length;
  const ownSide = `${nameOf(asOf.node)}${reachable === 0 ? '' : ` and ${reachable} more`}`;
  const findings = nodes.flatMap((node) => findingsOfNode(node, lostTogether.has(node.id) ? ownSide : null, view));
  findings.push(...nodes.flatMap((node) => shutdownFinding(node, shutdownGraceMs, view) ?? []));
  return [...findings, ...cutOffFindings(view, disconnection)];
}

/** Returns the shutdowns that are still within their grace period, as evidence for the services that they take down. */
export function plannedAbsences(view: FinderView, shutdownGraceMs: number): FindingDraft[] {
  return view.nodes.flatMap((node) => {
    const finding = node.ageSeconds * 1_000 < shutdownGraceMs ? shutdownFinding(node, 0, view) : null;
    if (finding === null) return [];
    const statement = { ...statementOfShutdown(view.nameOf(node.id)), remark: '' };
    return { ...finding, text: 'was shut down', statement, suspicion: 'planned' };
  });
}

/**
 * Returns the finding `missing` for each failed node that the view counts as alive, because stalls may explain its silence.
 * The finding sends no message yet, but no message can call the machine back while the finding exists.
 * @param statuses the nodes with the states that the failure detector has given them
 */
export function excusedAbsences(view: FinderView, statuses: readonly NodeStatus[]): FindingDraft[] {
  const failed = statuses.filter((node) => node.state === 'failed' && isExpected(node));
  if (failed.length === 0) return [];
  const alive = new Set(view.nodes.filter(({ state }) => state === 'alive').map(({ id }) => id));
  return failed
    .filter(({ id }) => alive.has(id))
    .flatMap((node) =>
      findingsOfNode(node, null, view)
        .filter(({ cause }) => cause === 'missing')
        // The machine may still run, so the finding is about its silence alone, and explains no other finding.
        .map((draft) => ({
          ...draft,
          about: subjectId('path', node.id, 'gossip'),
          ...quietIf({ 'may-be-stalled': true }),
        })),
    );
}

/** Applies the policy's delay: a machine that is missing or cut off is shown at once, but causes a message only later. */
export function withDelay(finding: FindingDraft, { asOf }: FinderView, delayMs: number): FindingDraft {
  const isRecent = delayMs > 0 && Date.parse(asOf.time) - startMsOf(finding) < delayMs;
  return withQuietIf(finding, {
    'delayed-by-policy': isRecent && ['missing', 'cut-off', 'zone-unreachable'].includes(finding.cause),
  });
}

/** The time of this finding dates the silence, which may have begun long before the root was replaced. */
export function untrustedDraftOf(node: string, name: string, clause = ''): FindingDraft {
  const text = untrustedText + clause;
  const statement = { ...statementOfMissing(name), remark: text };
  return { subject: node, cause: 'certificate-untrusted', id: 'missing', severity: 'critical', text, statement };
}

function shutdownFinding(node: NodeStatus, graceMs: number, { nameOf }: FinderView): FindingDraft | null {
  const { id, stopReason, ageSeconds, leftSince, incarnation, sequence } = node;
  if (stopReason !== 'shut-down' || isReplica(node) || ageSeconds * 1_000 < graceMs) return null;
  const untrusted = `its certificate is no longer trusted: ${untrustedRemedy}`;
  return {
    subject: id,
    cause: 'shut-down',
    severity: 'critical',
    text: node.isUntrusted ? `shut down, and ${untrusted}` : shutdownText,
    statement: { ...statementOfShutdown(nameOf(id)), ...(node.isUntrusted && { remark: untrusted }) },
    since: leftSince,
    evidence: { incarnation, sequence, ended: 'with-farewell' },
  };
}

/** @param ownSide the machines from which the node may only be cut off; null if nothing suggests a partition */
function wordingOfMissing(
  { id, stopReason }: NodeStatus,
  ownSide: string | null,
  { nameOf }: FinderView,
): Pick<Details, 'text' | 'statement'> {
  const statement = statementOfMissing(nameOf(id));
  if (ownSide !== null)
    return {
      text: `missing, or cut off from ${ownSide}`,
      statement: { ...statement, remark: `it may only be cut off from ${ownSide}` },
    };
  if (stopReason !== 'stopped-answering') return { text: 'missing', statement };
  return { text: 'missing because it stopped answering', statement: { ...statement, reason: 'it stopped answering' } };
}

function findingsOfNode(node: NodeStatus, ownSide: string | null, view: FinderView): FindingDraft[] {
  const { asOf, nameOf } = view;
  const { id, state, ageSeconds, missingSince, clockOffsetSeconds = 0, isKeyShared = false, unreadable = [] } = node;
  const findings: FindingDraft[] = [];
  const add = (cause: string, details: Details): void => void findings.push({ subject: id, cause, ...details });
  const lastRecord = { incarnation: node.incarnation, sequence: node.sequence };
  // Use the same finding id for an absent node, whatever the reason for its absence. Different nodes may know different
  // reasons, and different ids would cause duplicate notifications.
  const missing = { id: 'missing', severity: 'critical', since: missingSince, evidence: lastRecord } as const;
  if (node.stopReason === 'certificate-expired')
    add('certificate-expired', {
      ...missing,
      text: 'its certificate has expired, so the other nodes no longer hear it',
      statement: {
        subject: nameOf(id),
        present: 'has an expired certificate',
        past: 'had an expired certificate',
        detail: 'the other nodes no longer hear it',
        end: 'is back',
      },
    });
  else if (node.stopReason === 'certificate-untrusted')
    findings.push({
      ...untrustedDraftOf(id, nameOf(id)),
      ...missing,
      ...quietIf({ 'ephemeral-machine': mayVanish(id, view) }),
    });
  else if (state === 'failed') {
    const evidence = {
      ...lastRecord,
      ...(mayVanish(id, view) && { ended: 'ephemeral' }),
      ...(isReplica(node) && { member: 'pod' }),
    };
    add('missing', { ...missing, ...wordingOfMissing(node, ownSide, view), evidence });
  }
  // A node that is merely late sends no notification, because it will soon be either missing or back.
  if (state === 'suspect')
    add('silent', {
      severity: 'warning',
      text: `no update for ${formatSpan(ageSeconds)}`,
      statement: {
        subject: nameOf(id),
        ...inState('silent'),
        ...timeless(`no update for ${formatSpan(ageSeconds)}`),
        end: 'reports again',
      },
      evidence: lastRecord,
      ...quietIf({ 'only-late': true }),
    });
  if (isKeyShared)
    add('key-shared', {
      severity: 'critical',
      text: 'two processes use its key: stop one of them',
      statement: {
        subject: `Starling on ${nameOf(id)}`,
        present: 'shares its key with another process',
        past: 'shared its key with another process',
        remark: 'stop one of the two processes',
        end: 'has its key to itself again',
      },
    });
  // The findings below are based on what the node has published. Skip them unless the node is alive, because its data
  // may be outdated.
  if (state !== 'alive') return findings;
  if (clockOffsetSeconds !== 0) {
    const offset = `${Math.abs(clockOffsetSeconds)} s ${clockOffsetSeconds > 0 ? 'ahead of' : 'behind'}`;
    add('clock', {
      severity: 'warning',
      text: `its clock is ${offset} the others`,
      statement: {
        subject: `the clock of ${nameOf(id)}`,
        ...inState('wrong'),
        figures: `${offset} the others`,
        end: 'is right again',
      },
      evidence: { clockOffsetSeconds },
    });
  }
  if (unreadable.length > 0)
    add('unreadable', {
      severity: 'warning',
      text: `its state is unknown: ${nameOf(asOf.node)} cannot read its records (${listOf(unreadable)}). Run the same version on both`,
      statement: {
        subject: nameOf(id),
        present: 'has an unknown state',
        past: 'had an unknown state',
        detail: `${nameOf(asOf.node)} cannot read its records (${listOf(unreadable)})`,
        remark: 'run the same version on both',
        end: 'has readable records again',
      },
      evidence: { kinds: unreadable.join(','), version: node.version },
    });
  return findings;
}

/**
 * Returns the missing nodes that fell silent at about the same time as another missing node, which suggests a
 * partition.
 */
function findLostTogether(nodes: readonly NodeStatus[]): ReadonlySet<string> {
  const missing = nodes
    .flatMap(({ id, stopReason, missingSince }) =>
      missingSince !== undefined && !isShutOut(stopReason) ? { id, sinceMs: Date.parse(missingSince) } : [],
    )
    .sort((a, b) => a.sinceMs - b.sinceMs);
  const isClose = (a = Number.NaN, b = Number.NaN) => b - a <= togetherMs.lostPeers;
  return new Set(
    missing.flatMap(({ id, sinceMs }, i) =>
      isClose(missing[i - 1]?.sinceMs, sinceMs) || isClose(sinceMs, missing[i + 1]?.sinceMs) ? id : [],
    ),
  );
}
