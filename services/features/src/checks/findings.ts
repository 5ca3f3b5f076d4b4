/**
 * Turns verdicts into findings. A check that is down and a check that is unknown share the id `check:<name>`. The
 * unknown state is non-alerting, so a sender does not announce "resolved" just because votes are missing.
 */
import { formatTimestamp, listOf, type NodeStatus } from '@starling/contract';
import type { FinderView, FindingDraft } from '../finder.js';
import type { ServiceCheck } from './definition.js';
import { isUnreached, outcomes } from './outcomes.js';
import { type CertificateDates, hostedChecksKind, type Vote } from './record.js';
import { majorityOf, type CheckPlace, type CheckVerdict } from './verdicts.js';
import { describeVote, leadingFailureOf, summarizeVerdict } from './wording.js';

/**
 * ACME clients renew when a third of the lifetime is left. A fixed number of days would always fire for short
 * lifetimes.
 */
const expiringShare = 0.15;
const maxExpiringMs = 30 * 86_400_000;
/** Added to the interval of a check: the time in which the probers notice that a machine has gone or returned. */
const noticeMs = 90_000;
/** A failure that begins within this time of the start of a node was found by the node's first probe. */
const firstProbeMs = 30_000;

export function checkFindings(verdicts: readonly CheckVerdict[], view: FinderView): FindingDraft[] {
  return [
    ...verdicts.flatMap((verdict) =>
      verdict.check.isOnEachNode
        ? verdict.places.flatMap((place) => localFindings(verdict.check, place, view))
        : sharedFindings(verdict, view),
    ),
    ...proberFindings(verdicts, view),
  ];
}

export function isExpiring({ notBeforeMs, notAfterMs }: CertificateDates, nowMs: number): boolean {
  return notAfterMs - nowMs < Math.min(maxExpiringMs, expiringShare * (notAfterMs - notBeforeMs));
}

function sharedFindings(verdict: CheckVerdict, view: FinderView): FindingDraft[] {
  const { check, state, sinceMs, certificate, isFaultOfProbers } = verdict;
  const isWell = state === 'up' && (certificate === null || !isExpiring(certificate, Date.parse(view.asOf.time)));
  if (isWell) return [];
  // With the machine in the subject, a silence for the machine also covers the machine's checks.
  const machine = hostingNodeOf(check, view);
  const subject = { type: 'network' as const, name: check.name, nodes: machine === undefined ? [] : [machine.id] };
  const findings = certificateFindings(check, subject, certificate, view);
  if (state === 'up') return findings;
  const failure = state === 'unknown' ? undefined : leadingFailureOf(verdict);
  const summary = summarizeVerdict(verdict, view.nameOf);
  const draft = {
    subject,
    id: `check:${check.name}`,
    text: failure === undefined ? summary : `${summary}: ${describeVote(check, failure)}`,
    since: sinceMs === null ? null : new Date(sinceMs).toISOString(),
    evidence: { ...evidenceOf(check, failure), failing: verdict.failing.length, places: verdict.places.length },
  };
  if (state === 'unknown')
    return [...findings, { ...draft, cause: 'check-unknown', severity: 'warning', isQuiet: true }];
  if (isFaultOfProbers) return findings;
  if (state === 'partial') {
    const id = `check-partial:${check.name}`;
    return [...findings, { ...draft, id, cause: 'check-partial', severity: 'warning', isQuiet: true }];
  }
  const down = { ...draft, cause: 'check-down', severity: 'critical' } as const;
  const absence = machine && explainByMachine(verdict, machine, view);
  return [...findings, absence ? { ...down, text: `${down.text}; ${absence}`, isQuiet: true } : down];
}

/** Findings of a check that the node runs for its own machine. */
function localFindings(
  check: ServiceCheck,
  { node, state, vote, sinceMs }: CheckPlace,
  view: FinderView,
): FindingDraft[] {
  if (node.state !== 'alive') return [];
  const findings = certificateFindings(check, node.id, vote?.certificate ?? null, view);
  if (state === 'up') return findings;
  const draft = { subject: node.id, id: `check:${check.name}` };
  if (state === 'unknown' || vote === undefined) {
    const text = `the check ${check.name} has no fresh result`;
    const phrases = ['has a check without a result', 'have checks without results'] as const;
    const evidence = evidenceOf(check, undefined);
    return [
      ...findings,
      { ...draft, cause: 'check-unknown', severity: 'warning', text, phrases, evidence, isQuiet: true },
    ];
  }
  return [
    ...findings,
    {
      ...draft,
      cause: 'check-down',
      severity: 'critical',
      text: `${check.name} is down: ${describeVote(check, vote)}`,
      phrases: ['has a service that is down', 'have services that are down'],
      since: new Date(sinceMs).toISOString(),
      evidence: evidenceOf(check, vote),
      isQuiet: mayStillBeStarting(check, node, sinceMs, view),
    },
  ];
}

/** After a boot, the node often probes before its local service listens. The next probe decides whether to notify. */
function mayStillBeStarting(check: ServiceCheck, node: NodeStatus, failureStartMs: number, view: FinderView): boolean {
  const uptimeMs = 1_000 * node.stateSinceSeconds;
  const startedAtMs = Date.parse(view.asOf.time) - uptimeMs;
  return uptimeMs < check.intervalMs + noticeMs && Math.abs(failureStartMs - startedAtMs) <= firstProbeMs;
}

function evidenceOf({ name, url }: ServiceCheck, failure: Vote | undefined): Record<string, string> {
  const phase = failure && outcomes[failure.outcome].phase;
  return { check: name, url, ...(phase && { phase }) };
}

function certificateFindings(
  check: ServiceCheck,
  subject: FindingDraft['subject'],
  certificate: CertificateDates | null,
  { asOf }: FinderView,
): FindingDraft[] {
  const nowMs = Date.parse(asOf.time);
  if (certificate === null || !isExpiring(certificate, nowMs)) return [];
  const hasExpired = certificate.notAfterMs <= nowMs;
  const owner = typeof subject === 'string' ? `the TLS certificate of ${check.name}` : 'its TLS certificate';
  return [
    {
      subject,
      id: `check-certificate:${check.name}`,
      cause: 'check-certificate-expiring',
      severity: 'warning',
      text: `${owner} ${hasExpired ? 'expired' : 'expires'} on ${formatTimestamp(certificate.notAfterMs / 1_000)}`,
      evidence: { ...evidenceOf(check, undefined), notAfter: new Date(certificate.notAfterMs).toISOString() },
      // An expired certificate fails the check, which sends the message. This finding stays, so that it is not
      // "resolved".
      isQuiet: hasExpired,
    },
  ];
}

/** One finding for the probers that fail most of their checks. It alerts only if these probers outvote the others. */
function proberFindings(verdicts: readonly CheckVerdict[], { nameOf }: FinderView): FindingDraft[] {
  const affected = verdicts.filter(({ isFaultOfProbers }) => isFaultOfProbers);
  if (affected.length === 0) return [];
  const failing = affected.flatMap((verdict) => verdict.failing);
  const nodes = [...new Set(failing.map(({ node }) => node.id))].sort();
  const name = listOf(nodes.map(nameOf).sort());
  const checks = listOf(affected.map(({ check }) => check.name));
  return [
    {
      subject: { type: 'network', name, nodes },
      cause: 'probers-failing',
      severity: 'warning',
      text: `${name} cannot reach services that other nodes reach: ${checks}`,
      since: new Date(Math.min(...failing.map(({ sinceMs }) => sinceMs))).toISOString(),
      evidence: { checks: affected.length },
      isQuiet: affected.every((verdict) => verdict.failing.length < majorityOf(verdict.places)),
    },
  ];
}

/**
 * Returns the node that runs the service, found by the check's `machine`, the URL's host or a `hosted-checks` record.
 * Returns undefined unless exactly one node matches.
 */
function hostingNodeOf(check: ServiceCheck, { nodes, record }: FinderView): NodeStatus | undefined {
  const host = (check.machine ?? check.target.host).toLowerCase();
  const isNamed = (given: string | undefined): boolean => {
    const name = given?.toLowerCase() ?? '';
    return name !== '' && (name === host || host.startsWith(`${name}.`) || name.startsWith(`${host}.`));
  };
  // Any member can claim a check in its record, so a claim counts only where no name identifies the machine.
  const takesClaims = check.machine === null && isIpAddress(host);
  const isHost = ({ id, name, labels }: NodeStatus): boolean =>
    isNamed(name) ||
    isNamed(labels['machine']) ||
    (takesClaims && record(hostedChecksKind, id)?.includes(check.id) === true);
  const hosts = nodes.filter((node) => node.stopReason !== 'retired' && isHost(node));
  return hosts.length === 1 ? hosts[0] : undefined;
}

/**
 * Returns the words for a check that is down because its machine is missing or shut down, or null if the machine does
 * not explain the failure. The finding about the machine sends the message then. A failure that begins long after the
 * machine vanished has another cause: the address may have moved to another machine.
 */
function explainByMachine(verdict: CheckVerdict, machine: NodeStatus, view: FinderView): string | null {
  const { check, failing, sinceMs } = verdict;
  if (!failing.some(({ vote }) => vote !== undefined && isUnreached(vote.outcome))) return null;
  const nowMs = Date.parse(view.asOf.time);
  const firstFailureMs = Math.min(...failing.map(({ sinceMs }) => sinceMs));
  const toleranceMs = check.intervalMs + noticeMs;
  const name = view.nameOf(machine.id);
  const lastSeenMs = nowMs - 1_000 * machine.ageSeconds;
  const hasFailedWithMachine = firstFailureMs <= lastSeenMs + toleranceMs;
  if (machine.state === 'suspect' || machine.state === 'failed')
    return hasFailedWithMachine ? `its machine ${name} does not report` : null;
  if (machine.stopReason === 'shut-down') {
    // A short shutdown sends no message, so it must not explain an older outage: a loop of reboots would hide the
    // outage.
    const isOlderOutage = sinceMs !== null && sinceMs < lastSeenMs - toleranceMs;
    return hasFailedWithMachine && !isOlderOutage ? `its machine ${name} was shut down` : null;
  }
  const stateSinceMs = nowMs - 1_000 * machine.stateSinceSeconds;
  const hasJustReturned = machine.state === 'alive' && nowMs - stateSinceMs < toleranceMs;
  // Votes state their start in whole seconds.
  return hasJustReturned && firstFailureMs + 1_000 < stateSinceMs ? `its machine ${name} has just returned` : null;
}

/** The host comes from a parsed URL, so it is an IPv6 address if it has a colon. */
function isIpAddress(host: string): boolean {
  return host.includes(':') || /^\d+\.\d+\.\d+\.\d+$/.test(host);
}
