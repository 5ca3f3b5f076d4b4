/**
 * Turns the results of service checks into findings. The states "down", "unreliable", "slow" and "unknown" share the
 * finding id `check:<name>`, so that no "resolved" message is sent just because a fault changes or results are missing.
 */
import { formatTimestamp, groupByEach, listOf, type NodeStatus } from '@starling/contract';
import { type Finding, unableTo } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { subjectId } from '../../core/causes/subject.ts';
import { isSelected } from '../../core/policy/selector.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { outcomes } from '../../platform/probes/outcomes.ts';
import { expiringFromMs } from '../../platform/probes/certificate-dates.ts';
import type { CertificateDates } from '../../platform/probes/probes.ts';
import { derived } from '../../platform/derived.ts';
import { restartsKind } from '@starling/telemetry/records';
import { reportDegradation, type Verdict } from '../../core/verdicts/verdict.ts';
import { adaptToEntrance, routingFindings } from '../entrances/entrance-findings.ts';
import { hostedChecksKind } from './record.ts';
import { isOutside } from './own-line.ts';
import { awaitsUplinkTest, uplinkFindings } from './uplink.ts';
import type { VerdictMemory } from './verdict-memory.ts';
import { type CheckPlace, type CheckVerdict, localVerdictOf, roundMsOf } from './verdicts.ts';
import { describeFault, describeVote, leadingFailureOf, summarizeVerdict } from './wording.ts';
import {
  describeLocalCheck,
  statementOfCertificate,
  statementOfFault,
  statementOfVerdict,
  unknownState,
} from './statements.ts';
import { quietIf, withQuietIf } from '../../core/findings/quiet.ts';

/** How long a service may need to listen after its node has started, in addition to one check interval. */
const noticeMs = 90_000;
/** A node may be restarted soon after a boot, so all its starts of this time are searched for that boot. */
const recentStartMs = 5 * 60_000;
/**
 * If a check begins to fail within this time of a node's start, the node's very first probe is assumed to have failed.
 */
const firstProbeMs = 30_000;
/**
 * If a check has had no result for this long, a notification is sent. A reboot or the rollout of a new policy takes
 * less time, and so causes no notification.
 */
const maxUnknownMs = 15 * 60_000;
/** A notification is sent if a single node has contradicted a failing majority for this long, and for a whole round. */
const maxDisputedMs = 180_000;

/** The findings of the entrances that are down, which are worded only once for each verdict (entrance-verdicts.ts). */
const outageDrafts = new WeakMap<CheckVerdict, readonly FindingDraft[]>();

export function checkFindings(
  verdicts: readonly CheckVerdict[],
  view: FinderView,
  memory: VerdictMemory,
): FindingDraft[] {
  const outside = outsideVerdicts(verdicts, view);
  const ofUplink = uplinkFindings(outside, view);
  const nowMs = Date.parse(view.asOf.time);
  return [
    ...verdicts.flatMap((voted) => {
      const verdict: CheckVerdict = memory.isUnproven(voted) ? { ...voted, state: 'unknown', sinceMs: null } : voted;
      const { check, places, state, certificate, isDisputed } = verdict;
      const dependsOnTime =
        check.isOnEachNode || isDisputed || (certificate !== null && isExpiring(certificate, nowMs));
      if (state === 'up' && !dependsOnTime) return [];
      if (state === 'down' && !dependsOnTime && check.entrance !== undefined) {
        const outage =
          outageDrafts.get(verdict) ??
          adaptToEntrance(sharedFindings(verdict, view, memory), verdict, check.entrance, view);
        outageDrafts.set(verdict, outage);
        return outage;
      }
      const drafts =
        check.isOnEachNode && places.length > 0
          ? places.flatMap((place) => localFindings(check, place, view, memory.isStarting(verdict)))
          : sharedFindings(verdict, view, memory);
      if (check.entrance !== undefined) return adaptToEntrance(drafts, verdict, check.entrance, view);
      const isHeld = ofUplink.length === 0 && awaitsUplinkTest(verdict, outside, nowMs);
      return drafts.map((draft) =>
        withQuietIf(draft, { 'awaits-uplink-test': isHeld && draft.cause === 'check-down' }),
      );
    }),
    ...routingFindings(verdicts),
    ...ofUplink,
    ...proberFindings(verdicts, view),
  ];
}

/** Returns the verdicts of the checks with a public target that no member is known to serve. */
export function outsideVerdicts(verdicts: readonly CheckVerdict[], view: FinderView): CheckVerdict[] {
  return verdicts.filter(({ check }) => isOutside(check) && hostingNodeOf(check, view) === undefined);
}

export function isExpiring(certificate: CertificateDates, nowMs: number): boolean {
  return nowMs > expiringFromMs(certificate);
}

// oxlint-disable-next-line complexity
function sharedFindings(verdict: CheckVerdict, view: FinderView, memory: VerdictMemory): FindingDraft[] {
  const { check, certificate, isFaultOfProbers } = verdict;
  const undecidedForMs = memory.undecidedForMs(verdict);
  // This node measures the dispute itself, so that the contradicting node cannot postpone it by stating new times.
  const isDisputed = verdict.isDisputed && undecidedForMs >= Math.max(maxDisputedMs, roundMsOf(check));
  const shown: CheckVerdict = isDisputed
    ? { ...verdict, state: 'partial', affected: verdict.failing, sinceMs: verdict.failing[0]?.sinceMs ?? null }
    : verdict;
  const { state, sinceMs } = shown;
  const hasNoFault = state === 'up' || memory.isStarting(verdict) || memory.isRecovering(verdict);
  if (hasNoFault && (certificate === null || !isExpiring(certificate, Date.parse(view.asOf.time)))) return [];
  // Link the finding to the machine that hosts the service, so that silencing the machine also silences its checks.
  const machine = hostingNodeOf(check, view);
  const subject = { type: 'network' as const, name: check.name, nodes: machine === undefined ? [] : [machine.id] };
  const findings = certificateFindings(check, subject, certificate, view);
  if (hasNoFault) return findings;
  const fault = describeFault(check, shown);
  const summary = summarizeVerdict(shown, view.nameOf);
  const draft = {
    subject,
    id: `check:${check.name}`,
    about: subjectId('check', '', check.name),
    text: fault === null ? summary : `${summary}: ${fault}`,
    statement: statementOfVerdict(shown, view.nameOf),
    since: sinceMs === null ? null : new Date(sinceMs).toISOString(),
    evidence: {
      ...evidenceOf(check, shown),
      failing: (state === 'unknown' ? verdict.failing : shown.affected).length,
      places: verdict.places.length,
      ...(fault !== null && { reason: fault }),
    },
  };
  if (state === 'unknown') {
    const quiet = quietIf({
      'awaits-result': undecidedForMs < maxUnknownMs,
      'probers-absent': areProbersAbsent(verdict, view),
    });
    return [...findings, { ...draft, cause: 'check-unknown', severity: 'warning', ...quiet }];
  }
  if (isFaultOfProbers) return findings;
  if (state === 'partial') {
    const id = `check-partial:${check.name}`;
    const quiet = quietIf({ 'reached-by-others': !isDisputed && verdict.failsOnlyOutside !== true });
    return [...findings, { ...draft, id, cause: 'check-partial', severity: 'warning', ...quiet }];
  }
  if (state !== 'down') return [...findings, { ...draft, cause: `check-${state}`, severity: 'warning' }];
  const quiet = quietIf({ 'just-started': machine !== undefined && mayBeOwnReboot(check, machine, sinceMs, view) });
  return [...findings, { ...draft, cause: 'check-down', severity: check.severity, ...quiet }];
}

/**
 * Returns true if the service is on this node's own machine, and has failed since before that machine's recent boot.
 * Only the other nodes saw whether the machine was shut down as planned, so this node waits for the next probes.
 */
function mayBeOwnReboot(
  check: ServiceCheck,
  machine: NodeStatus,
  sinceMs: number | null,
  { asOf, record, ageMs }: FinderView,
): boolean {
  const starts = record(restartsKind, machine.id)?.filter(({ atMs }) => ageMs(machine.id, atMs) < recentStartMs) ?? [];
  if (starts.length > 0 && !starts.some(({ isAfterBoot }) => isAfterBoot)) return false;
  const uptimeMs = 1_000 * machine.stateSinceSeconds;
  const hasFailedBeforeStart = sinceMs !== null && sinceMs < Date.parse(asOf.time) - uptimeMs;
  return machine.id === asOf.node && hasFailedBeforeStart && uptimeMs < check.intervalMs + noticeMs;
}

/**
 * Returns true if a check has no result because its probing nodes are down. These nodes already have alerts of their
 * own.
 */
function areProbersAbsent({ check, places }: CheckVerdict, { asOf, nodes }: FinderView): boolean {
  if (asOf.cutOffSince !== undefined) return true;
  const isAbsent = ({ state, stopReason }: NodeStatus): boolean => state !== 'alive' && stopReason !== 'retired';
  return places.length > 0
    ? places.some(({ node }) => isAbsent(node))
    : nodes.some((node) => isAbsent(node) && isSelected(check.on, node));
}

/** Returns the findings of a check that each node runs for its own machine. */
function localFindings(check: ServiceCheck, place: CheckPlace, view: FinderView, isStarting: boolean): FindingDraft[] {
  const { node, vote } = place;
  if (node.state !== 'alive') return [];
  const findings = certificateFindings(check, node.id, vote?.certificate ?? null, view);
  const verdict = localVerdictOf(place);
  const { state, sinceMs } = verdict;
  if (state === 'up' || isStarting) return findings;
  const draft = { subject: node.id, id: `check:${check.name}`, about: subjectId('check', node.id, check.name) };
  const site = describeLocalCheck(check, view.nameOf(node.id));
  if (sinceMs === null) {
    const detail = vote?.outcome === 'secret-missing' ? describeVote(check, vote) : '';
    const statement = { subject: site, ...unknownState, detail };
    const text = `the check ${check.name} has no fresh result${detail && `: ${detail}`}`;
    const phrases = ['has a check without a result', 'have checks without results'] as const;
    const evidence = evidenceOf(check);
    const quiet = quietIf({ 'no-result': true });
    return [
      ...findings,
      { ...draft, cause: 'check-unknown', severity: 'warning', text, statement, phrases, evidence, ...quiet },
    ];
  }
  return [
    ...findings,
    {
      ...draft,
      cause: `check-${state}`,
      severity: state === 'down' ? check.severity : 'warning',
      text: `${check.name} is ${state}: ${describeFault(check, verdict) ?? ''}`,
      statement: statementOfFault(site, check, verdict),
      phrases: [`has a service that is ${state}`, `have services that are ${state}`],
      since: new Date(sinceMs).toISOString(),
      evidence: evidenceOf(check, verdict),
      ...quietIf({ 'just-started': state === 'down' && mayStillBeStarting(check, node, sinceMs, view) }),
    },
  ];
}

/**
 * Returns true if the node has just started and the check has failed from its first probe. After a boot, the checked
 * service may not be listening yet, so the notification waits for the next probe.
 */
function mayStillBeStarting(check: ServiceCheck, node: NodeStatus, failureStartMs: number, view: FinderView): boolean {
  const uptimeMs = 1_000 * node.stateSinceSeconds;
  const startedAtMs = Date.parse(view.asOf.time) - uptimeMs;
  return uptimeMs < check.intervalMs + noticeMs && Math.abs(failureStartMs - startedAtMs) <= firstProbeMs;
}

function evidenceOf({ name, url }: ServiceCheck, verdict?: Verdict<CheckPlace>): Finding['evidence'] {
  const failure = verdict && leadingFailureOf(verdict);
  const phase = failure && outcomes[failure.outcome].phase;
  const isDegraded = verdict?.state === 'slow' || verdict?.state === 'unreliable';
  const figures = isDegraded && reportDegradation(verdict.state, verdict.affected).evidence;
  const isUnanswered = failure?.outcome.endsWith('timeout') === true;
  const attempts = isUnanswered ? 'unanswered' : failure?.status === 429 && 'rate-limited';
  return { check: name, url, ...(phase && { phase }), ...(attempts && { attempts }), ...figures };
}

function certificateFindings(
  check: ServiceCheck,
  subject: FindingDraft['subject'],
  certificate: CertificateDates | null,
  { asOf, nameOf }: FinderView,
): FindingDraft[] {
  const nowMs = Date.parse(asOf.time);
  if (certificate === null || !isExpiring(certificate, nowMs)) return [];
  const hasExpired = certificate.notAfterMs <= nowMs;
  const owner = typeof subject === 'string' ? `the TLS certificate of ${check.name}` : 'its TLS certificate';
  const site = typeof subject === 'string' ? describeLocalCheck(check, nameOf(subject)) : check.name;
  return [
    {
      subject,
      id: `check-certificate:${check.name}`,
      cause: 'check-certificate-expiring',
      severity: 'warning',
      text: `${owner} ${hasExpired ? 'expired' : 'expires'} on ${formatTimestamp(certificate.notAfterMs / 1_000)}`,
      statement: statementOfCertificate(site, certificate.notAfterMs, nowMs),
      evidence: { ...evidenceOf(check), notAfter: new Date(certificate.notAfterMs).toISOString() },
      // Once the certificate has expired, the check itself fails and sends a notification. Keep showing the expiry
      // warning anyway, because removing it would send a false "resolved" message.
      ...quietIf({ 'told-by-check': hasExpired }),
    },
  ];
}

/**
 * Reports nodes that cannot reach most of the services they probe, although other nodes reach these services. The
 * finding sends a notification only if one check fails on at least two such nodes.
 */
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
      text: `${name} cannot reach services that other machines reach: ${checks}`,
      statement: {
        subject: name,
        ...unableTo('reach services that other machines reach', nodes.length > 1),
        detail: `the ${affected.length === 1 ? 'check' : 'checks'} ${checks}`,
        end: 'can reach the checked services again',
      },
      since: new Date(Math.min(...failing.map(({ sinceMs }) => sinceMs))).toISOString(),
      evidence: { checks: affected.length },
      ...quietIf({ 'reached-by-others': affected.every((verdict) => verdict.failing.length === 1) }),
    },
  ];
}

/**
 * Returns the node whose machine runs the checked service, or undefined unless exactly one node matches. A node matches
 * by the check's `machine` field, by the URL's host name, or by announcing that it has the URL's IP address.
 */
export function hostingNodeOf(check: ServiceCheck, { nodes, record }: FinderView): NodeStatus | undefined {
  if (check.entrance !== undefined) return undefined;
  const host = (check.machine ?? check.target.host).toLowerCase();
  const isNamed = (given: string | undefined): boolean => {
    const name = given?.toLowerCase() ?? '';
    return name !== '' && (name === host || host.startsWith(`${name}.`) || name.startsWith(`${host}.`));
  };
  // A node can claim to own the IP address in the check's URL, but the claim might be false. Trust such claims only if
  // the user has not said which machine runs the service.
  const takesClaims = check.machine === null && isIpAddress(host);
  const isHost = ({ id, name, labels }: NodeStatus): boolean =>
    isNamed(name) ||
    isNamed(labels['machine']) ||
    (takesClaims && record(hostedChecksKind, id)?.includes(check.id) === true);
  const candidates = takesClaims ? nodes : (indexByShortName(nodes).get(shortNameOf(host)) ?? []);
  const hosts = candidates.filter((node) => node.stopReason !== 'retired' && isHost(node));
  return hosts.length === 1 ? hosts[0] : undefined;
}

/** Indexes the nodes by the short names of the node and of its machine, so that no check visits every node. */
const indexByShortName = derived((nodes: readonly NodeStatus[]): ReadonlyMap<string, readonly NodeStatus[]> =>
  groupByEach(nodes, ({ name, labels }) => new Set([shortNameOf(name), shortNameOf(labels['machine'] ?? name)])),
);

/** Returns the part of a host name before its first dot, in lower case. */
function shortNameOf(name: string): string {
  return name.split('.', 1).join().toLowerCase();
}

/** Only an IPv6 address can contain a colon here, because the port was already removed. */
function isIpAddress(host: string): boolean {
  return host.includes(':') || /^\d+\.\d+\.\d+\.\d+$/.test(host);
}
