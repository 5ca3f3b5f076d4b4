/** The examples about machines, their links, and Starling itself. */
import type { Finding, Silence } from '@starling/monitor/api';
import { senderFindings } from '../../../services/monitor/src/alerting/notifications/findings.ts';
import {
  MuteAnnouncements,
  SilenceAnnouncements,
} from '../../../services/monitor/src/alerting/silences/announcements.ts';
import { sightFindings } from '../../../services/monitor/src/alerting/gaps/findings.ts';
import { blindSpotsKind } from '../../../services/telemetry/src/records/blind-spots.ts';
import { type Finder, runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { DoubtWatcher, policyFindings } from '../../../services/monitor/src/core/policy/findings.ts';
import { lossFindings } from '../../../services/monitor/src/core/policy/losses.ts';
import { readPolicy } from '../../../services/monitor/src/core/policy/policy.ts';
import { policyStatusKind } from '../../../services/monitor/src/core/policy/record.ts';
import { rulesKind } from '../../../services/monitor/src/core/rules/rules-record.ts';
import { unmatchedRuleFindings } from '../../../services/monitor/src/core/rules/unmatched-rules.ts';
import { meshFindings } from '../../../services/monitor/src/members/links/findings.ts';
import { lostPlaceFindings } from '../../../services/monitor/src/members/presence/lost-places.ts';
import type { SettledVerdict } from '../../../services/monitor/src/members/links/verdicts.ts';
import { catchingUpFindings } from '../../../services/monitor/src/members/presence/catching-up.ts';
import { cutOffFindings, unexplained } from '../../../services/monitor/src/members/presence/cut-off.ts';
import { membershipFindings } from '../../../services/monitor/src/members/presence/findings.ts';
import { flappingFindings, outagesKind } from '../../../services/monitor/src/members/presence/flapping.ts';
import { joiningFindings } from '../../../services/monitor/src/members/presence/joining.ts';
import { overloadFindings } from '../../../services/monitor/src/members/presence/overload.ts';
import { stallsKind } from '../../../services/monitor/src/records/stalls.ts';
import { withFailedRenewals } from '../../../services/monitor/src/members/presence/failed-renewals.ts';
import { ownExpiryFindings } from '../../../services/monitor/src/members/presence/own-expiry.ts';
import { overBudgetFinding } from '../../../services/monitor/src/members/presence/over-budget.ts';
import { rejectionFindings } from '../../../services/monitor/src/members/presence/rejections.ts';
import { crashLoopFindings } from '../../../services/monitor/src/members/restarts/findings.ts';
import { revokedFinding } from '../../../services/monitor/src/members/revocations/node.ts';
import { lostSendersKind } from '../../../services/monitor/src/alerting/notifications/lost-senders-record.ts';
import { notificationsKind } from '../../../services/monitor/src/records/notification-records.ts';
import { restartsKind } from '../../../services/telemetry/src/records/restarts.ts';
import { startIsolated } from '../../../services/telemetry/src/feature/isolation.ts';
import {
  clientId,
  machineId,
  type Names,
  now,
  nowMs,
  peerId,
  published,
  type Scene,
  since,
  sinceMs,
  viewOf,
} from './scene.ts';
import { MemoryDirectory, VirtualTime } from '../../../services/telemetry/src/feature/virtual-time.fixture.ts';
import { guardedHooksOf } from '../../../services/monitor/src/core/feature/guarded-hooks.ts';
import type { RunningFeature } from '../../../services/monitor/src/core/feature/feature.ts';

const lost = { state: 'failed', missingSince: since, ageSeconds: 600 } as const;
const lostPorts = { what: 'ports', reason: '/proc/net/tcp: EACCES', reasonName: 'unreadable', sinceMs, isLost: true };
const threeTimes = [sinceMs, sinceMs + 120_000, sinceMs + 240_000, nowMs - 10_000];

export async function findingsOfMembers(names: Names): Promise<Finding[]> {
  const find = (finder: Finder, scene?: Scene): Finding[] => runFinders([finder], viewOf(names, scene));
  const ofMachine = (machine: NonNullable<Scene['machine']>): Finding[] => find(membershipFindings, { machine });
  const inZone = { ...lost, labels: { zone: names.zone } };
  const crashes = threeTimes.map((atMs) => ({ atMs, isAfterCrash: true, isAfterBoot: false }));
  const rule = {
    name: names.job,
    definition: 'queue_lenght above 100',
    series: 0,
    mismatch: 'no metric is called queue_lenght',
  };
  const losses = [
    { type: 'lapsed', name: 'policy', sinceMs, text: 'the policy' },
    { type: 'lapsed', name: 'revocations', sinceMs, text: `the revocation of ${names.client}` },
    { type: 'crossed', name: '0123abcd', sinceMs, text: `lacks checks.${names.site}` },
  ];
  return [
    ...ofMachine({ ...lost, stopReason: 'stopped-answering' }),
    ...find(membershipFindings, { machine: lost, client: lost }).slice(0, 1),
    ...ofMachine({ ...lost, stopReason: 'certificate-expired' }),
    ...ofMachine({ ...lost, stopReason: 'certificate-untrusted', isUntrusted: true }),
    ...ofMachine({ state: 'left', stopReason: 'shut-down', leftSince: since, ageSeconds: 600 }),
    ...ofMachine({ state: 'suspect', ageSeconds: 8 }),
    ...ofMachine({ isKeyShared: true, clockOffsetSeconds: -45, unreadable: ['conditions'] }),
    ...find((view) => cutOffFindings(view, unexplained), { asOf: { cutOffSince: since } }),
    ...find((view) => cutOffFindings(view, unexplained), { asOf: { cutOffSince: since }, machine: lost, client: lost }),
    ...find((view) => ownExpiryFindings(view, () => 'renew the certificate, or correct the clock'), {
      asOf: { node: machineId },
      machine: { certificateExpiredAt: since },
    }),
    ...withFailedRenewals(
      [],
      viewOf(names, { asOf: { node: machineId }, machine: { certificateExpiredAt: since } }),
      () => ({ renewer: 'cert-manager', remedy: 'cert-manager does not answer the request for a new one' }),
    ),
    ...find(lostPlaceFindings, { machine: inZone, client: inZone }),
    ...find(catchingUpFindings, { asOf: { catchingUpSince: since } }),
    ...find(joiningFindings, { asOf: { waitingSince: since } }),
    ...find(joiningFindings, { asOf: { noSeedSince: since } }),
    ...find(flappingFindings, { records: [published(outagesKind, { count: 4, sinceMs, leftBehind: [] })] }),
    ...find(overloadFindings, {
      records: [
        published(
          stallsKind,
          threeTimes.map((atMs) => ({ atMs, durationMs: 8_100 })),
        ),
      ],
    }),
    ...find(crashLoopFindings, { records: [published(restartsKind, crashes)] }),
    ...find(() => rejectionFindings(machineId, [{ reason: 'signature-invalid', count: 3, sinceMs }], names.machine)),
    ...find(() => [overBudgetFinding(machineId, names.machine, sinceMs)]),
    ...find(() => [revokedFinding(machineId, names.machine)]),
    ...find((view) => meshFindings(verdictsOfLinks(names), view)),
    ...find(senderFindings, { machine: lost, records: [published(notificationsKind, [])] }),
    ...find(senderFindings, {
      records: [
        published(notificationsKind, []),
        published(lostSendersKind, {
          senders: [{ name: names.client, sinceMs }],
          receivers: [{ name: 'pager', sinceMs }],
        }),
      ],
    }),
    ...find(sightFindings, { records: [published(blindSpotsKind, [lostPorts])] }),
    ...find(policyFindings, { records: [[policyStatusKind, { error: 'unknown section x-shared' }, [machineId]]] }),
    ...find(lossFindings, { records: [[policyStatusKind, { losses }, [machineId]]] }),
    ...find(unmatchedRuleFindings, { records: [[rulesKind, { rules: [rule] }, [machineId]]] }),
    ...find(await doubtsOfPolicy(names)),
    ...find(announcements(names)),
    ...find(await failedFeature()),
  ];
}

function verdictsOfLinks({ zone }: Names): SettledVerdict[] {
  const verdictOf = (fault: string, type: string, names: string[], figures = {}): SettledVerdict => {
    const evidence = [peerId, clientId].map((id) => ({ fault, from: { id }, to: { id: machineId }, ...figures }));
    return { id: `${fault}:${type}`, fault, place: { type, names }, evidence, sinceMs } as unknown as SettledVerdict;
  };
  const loss = { sentLossRatio: 0.1, receivedLossRatio: 0.1 };
  return [
    verdictOf('loss', 'node', [machineId], loss),
    verdictOf('loss', 'zones', ['zone-a', zone], loss),
    verdictOf('delay', 'node', [machineId], { roundTripMs: 200, usualRoundTripMs: 1 }),
    verdictOf('cut', 'pair', [machineId, peerId]),
    verdictOf('mtu', 'node', [machineId]),
  ];
}

async function doubtsOfPolicy({ site }: Names): Promise<Finder> {
  const policy = await readPolicy(`checks:\n  ${site}:\n    url: http://localhost/\n    on: { role: web }\n`);
  if (!policy.ok) throw new Error(policy.reason);
  const watcher = new DoubtWatcher();
  return (view) => [0, 60_000].flatMap((monotonicMs) => watcher.findings(policy.value, view, monotonicMs));
}

function announcements({ machine, job }: Names): Finder {
  const mutes = new MuteAnnouncements([]);
  mutes.observe(
    [{ name: job, rule: ['overloaded'], machine, severity: 'warning' }],
    { isCatchingUp: false, isAlone: true },
    0,
    since,
  );
  const until = '2027-01-04T18:00:00.000Z';
  const silence = {
    id: '1',
    rule: 'filesystem-full',
    node: null,
    label: null,
    by: machine,
    person: { name: 'Kim' },
    reason: '',
    since,
    until,
  } as Silence;
  return ({ nodes }) => [...mutes.findings(0), ...new SilenceAnnouncements([]).findings([silence], nodes, 0, now)];
}

async function failedFeature(): Promise<Finder> {
  const options = {
    name: 'checks',
    ...new MemoryDirectory(new VirtualTime(sinceMs)).context,
    log: { error: String },
  };
  const findings = (): never => {
    throw new Error('out of range');
  };
  const feature = guardedHooksOf(await startIsolated<RunningFeature>(() => ({ findings }), options), machineId);
  return (view) => feature.findings?.(view) ?? [];
}
