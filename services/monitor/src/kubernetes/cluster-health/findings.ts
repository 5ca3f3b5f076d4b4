/** Compares the probes of all machines of a cluster, to say whether a fault is on one machine or everywhere. */
import { groupBy, nounOfMembers } from '@starling/contract';
import { factsOf, type Finding, startMsOf, unableTo } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import { type FinderView, type FindingDraft, withText } from '../../core/findings/finder.ts';
import { togetherMs } from '../../core/findings/began-together.ts';
import { type CommonFault, findCommonFault, type MachineFault } from '../../core/findings/common-fault.ts';
import { watcherCount } from '../../records/kubernetes/agreement.ts';
import { isStarved } from '../../records/stalls.ts';
import { decideVerdict, reportDegradation, type Verdict } from '../../core/verdicts/verdict.ts';
import { allParts, leaseParts, type Part } from './details-record.ts';
import { hasFault, type Observation, observationsOf } from './observations.ts';
import { clusterHealthKind, clusterParts } from './record.ts';
import { statementOfCluster, statementOfDegradation, statementOfMachine } from './statements.ts';
import { quietIf } from '../../core/findings/quiet.ts';

interface Wording {
  readonly cause: string;
  readonly subject: string;
  /** The text of a fault of most machines, which continues `subject`. The count of machines follows, except for a lease. */
  readonly common: string;
  /** The text of a fault of one machine, and its addition if all other machines are fine. */
  readonly onMachine?: readonly [text: string, elsewhere: string];
  /** The workloads that usually provide the part. A finding about the cluster mentions their recent changes. */
  readonly workloads?: string;
}

const upgradeMs = 15 * 60_000;
/** A starved machine rarely completes a measurement, so a slow part waits this long for that machine's vote. */
const starvedVoteMs = 4 * 60_000;
const notReady = 'machine-not-ready';
const dnsWorkloads = 'kube-system/coredns kube-system/kube-dns kube-system/node-local-dns';
const proxyWorkloads = 'kube-system/kube-proxy kube-system/cilium';
const controlPlane = { cause: 'cluster-control-plane', subject: 'the control plane' } as const;

const wordings: Readonly<Record<Part, Wording>> = {
  dns: {
    cause: 'cluster-dns',
    subject: 'cluster DNS',
    common: 'fails on',
    onMachine: ['pods cannot resolve names', 'the other machines can'],
    workloads: dnsWorkloads,
  },
  services: {
    cause: 'cluster-services',
    subject: 'Service addresses',
    common: 'do not work on',
    onMachine: ['Service addresses do not work', 'they work on the other machines'],
    workloads: proxyWorkloads,
  },
  'api-server': {
    cause: 'cluster-api-server',
    subject: 'the API server',
    common: 'is unavailable to',
    onMachine: ['cannot reach the API server', 'the other machines can'],
  },
  'upstream-dns': {
    cause: 'cluster-upstream-dns',
    subject: 'upstream DNS',
    common: 'fails on',
    onMachine: ['pods cannot resolve names outside the cluster', 'the other machines can'],
    workloads: dnsWorkloads,
  },
  'kube-proxy': {
    cause: 'cluster-kube-proxy',
    subject: 'kube-proxy',
    common: 'no longer updates its rules on',
    onMachine: ['kube-proxy no longer updates its rules', 'it does on the other machines'],
    workloads: proxyWorkloads,
  },
  writes: { ...controlPlane, common: 'cannot write: no kubelet renews its lease' },
  scheduler: { ...controlPlane, common: 'cannot schedule pods: the scheduler does not renew its lease' },
  controllers: { ...controlPlane, common: 'does not replace pods: the controller manager does not renew its lease' },
};

const phases = { failing: 'suspected', failed: 'confirmed', recovered: 'recovering' } as const;

export function clusterHealthFindings(view: FinderView): FindingDraft[] {
  if (!hasFault(view)) return [];
  const nowMs = Date.parse(view.asOf.time);
  return [...groupBy(observationsOf(view), ({ scope }) => scope)].flatMap(([scope, observations]) => {
    const isNotifying = observations.filter((one) => one.isNotifying).length > observations.length / 2;
    // A lying node could claim to be the only node of another cluster, and speak for a part of every cluster.
    const isTrusted = observations.some(({ node }) => node.id === view.asOf.node || node !== observations[0]?.node);
    const isOnlyMachine = view.nodes.every(
      ({ id, stopReason }) =>
        id === view.asOf.node || stopReason === 'retired' || view.record(clusterHealthKind, id) === undefined,
    );
    const findings = allParts.flatMap((part) => {
      const all = observations.filter((observation) => observation.part === part);
      const verdict = decideVerdict(all, { nowMs, roundMs: (all[0]?.windowMs ?? 0) / 2 });
      // The failures of the first three parts always send a message.
      const isMainPart = (clusterParts as readonly Part[]).includes(part);
      return [
        ...failures(part, all, verdict, nowMs, isOnlyMachine).map((finding) => ({
          ...finding,
          ...quietIf({ 'partial-faults-only-shown': !isMainPart && !isNotifying }),
          ...(mayBeUpgrade(part, finding, nowMs) && { severity: 'warning' as const }),
        })),
        ...(isTrusted ? degradations(part, all, verdict, view) : []).map((finding) => ({
          ...finding,
          ...quietIf({ 'partial-faults-only-shown': !isNotifying }),
        })),
      ];
    });
    // A lost machine may have run both the API server and CoreDNS.
    const hasLostMachine = view.nodes.some(({ state }) => state === 'failed' || state === 'suspect');
    return hasLostMachine ? findings : withEgress(findings, scope);
  });
}

/** A provider upgrades a single control plane by itself, while the workloads run. A victim keeps its own severity. */
function mayBeUpgrade(part: Part, draft: FindingDraft, nowMs: number): boolean {
  return part === 'api-server' && typeof draft.subject !== 'string' && nowMs - startMsOf(draft) < upgradeMs;
}

/** Reports one finding if most machines have lost a part, and otherwise one finding for each machine that has. */
function failures(
  part: Part,
  all: readonly Observation[],
  verdict: Verdict<Observation>,
  nowMs: number,
  isOnlyMachine: boolean,
): FindingDraft[] {
  const { cause, onMachine } = wordings[part];
  const faults = all.flatMap(({ phase, sinceMs }): MachineFault | [] =>
    phase === 'working' ? [] : { phase: phases[phase], sinceMs },
  );
  // A fault of the control plane has no finding about one machine, so the only machine of a cluster counts as most.
  const enough = isOnlyMachine && onMachine === undefined ? 1 : undefined;
  const common = findCommonFault(faults, all.length, enough, nounOfMembers(all.map(({ node }) => node)));
  const down = all.filter(({ state }) => state === 'down');
  // Kubelets can hang one by one, so the Leases of three of them must stand still, or of all in a smaller cluster.
  const needed = part === 'writes' ? Math.min(watcherCount, all.length) : 0;
  if (onMachine === undefined)
    return common !== null && common.affected >= needed && down.length > 0 ? [commonFailure(part, down, common)] : [];
  if (common?.isConfirmed === true && down.some(({ phase }) => phase === 'failed'))
    return [commonFailure(part, down, common)];
  // At the start and the end of a common fault, the machines disagree only because they probe at different moments.
  const isPassing = all.length > 1 && (common !== null || verdict.state === 'up');
  const ofMachines = down.flatMap(({ node, phase, sinceMs, reason, windowMs }): FindingDraft | [] => {
    const isSuspected = phase === 'failing' || (isPassing && nowMs - sinceMs < 3 * windowMs);
    if (isSuspected && common !== null) return [];
    return {
      subject: node.id,
      about: subjectId('cluster', node.id, part),
      cause,
      // A machine that cannot reach the API server soon becomes NotReady, and both findings are one problem.
      id: part === 'api-server' ? notReady : cause,
      severity: part === 'kube-proxy' ? 'warning' : 'critical',
      text: faults.length === 1 && all.length > 1 ? onMachine.join('; ') : onMachine[0],
      statement: statementOfMachine(part, node.name, faults.length === 1 && all.length > 1),
      since: new Date(sinceMs).toISOString(),
      evidence: { reason },
      suspicion: isSuspected ? 'early' : undefined,
    };
  });
  return common === null || down.length === 0
    ? ofMachines
    : [...ofMachines, commonFailure(part, down, { ...common, isConfirmed: false })];
}

function commonFailure(part: Part, down: readonly Observation[], fault: CommonFault): FindingDraft {
  const { cause, common } = wordings[part];
  const isOfLease = (leaseParts as readonly Part[]).includes(part);
  const { scope = '', reason = '' } = down[down.length >> 1] ?? {};
  const finding = clusterFinding(part, isOfLease ? common : `${common} ${fault.machines}`, fault.sinceMs);
  return {
    ...finding,
    statement: statementOfCluster(part, fault.machines),
    cause,
    id: isOfLease ? `${cause}:${part}:${scope}` : `${cause}:${scope}`,
    severity: part === 'kube-proxy' ? 'warning' : 'critical',
    evidence: { ...finding.evidence, reason, affected: fault.affected, machines: fault.total },
    suspicion: fault.isConfirmed ? undefined : 'early',
  };
}

function clusterFinding(part: Part, phrase: string, sinceMs: number): Omit<FindingDraft, 'cause' | 'severity'> {
  const { subject, workloads } = wordings[part];
  return {
    subject: { type: 'network', nodes: [], name: subject },
    about: subjectId('cluster', '', part),
    text: `${subject} ${phrase}`,
    phrases: [phrase, phrase],
    since: new Date(sinceMs).toISOString(),
    evidence: workloads === undefined ? {} : { workloads },
  };
}

/** Reports a part that is slow or unreliable. Machines that only suspect a loss give early evidence for failing checks. */
function degradations(
  part: Part,
  all: readonly Observation[],
  { state, affected, sinceMs }: Verdict<Observation>,
  view: FinderView,
): FindingDraft[] {
  const lossy = all.filter(({ quality }) => quality.unreliable !== null);
  const kind = state === 'slow' ? 'slow' : 'unreliable';
  const places = state === 'slow' ? affected : lossy;
  const [first] = places;
  if (first === undefined || state === 'down') return [];
  const isConfirmed = state === kind || (state === 'partial' && affected.every((place) => place.state === 'up'));
  const { text, evidence } = reportDegradation(kind, places);
  const lacksVote =
    kind === 'slow' && all.some(({ node, quality }) => quality.slow === null && isStarved(node.id, view));
  const where = describePlaces(places, all.length, lacksVote);
  const phrase =
    kind === 'slow' ? `is slow for ${where}: ${text}` : `is unreliable on ${where}: ${text} of the attempts fail`;
  const startMs = isConfirmed
    ? (sinceMs ?? 0)
    : Math.min(...places.map(({ quality }) => quality.unreliable?.sinceMs ?? 0));
  const awaitsVote = lacksVote && Date.parse(view.asOf.time) - startMs < starvedVoteMs;
  const finding = clusterFinding(part, phrase, startMs);
  return [
    {
      ...finding,
      statement: statementOfDegradation(wordings[part].subject, kind, where, text),
      cause: `cluster-${kind}`,
      id: `cluster-${kind}:${part}:${first.scope}`,
      severity: 'warning',
      evidence: { ...finding.evidence, ...evidence },
      suspicion: isConfirmed && !awaitsVote ? undefined : 'early',
    },
  ];
}

/** @param lacksVote true if a further machine may be affected */
function describePlaces(places: readonly Observation[], total: number, lacksVote: boolean): string {
  if (places.length === 1) return places[0]?.node.name ?? '';
  const noun = nounOfMembers(places.map(({ node }) => node));
  if (places.length === total) return `all ${noun}s`;
  return `${lacksVote ? 'at least ' : ''}${places.length} of ${total} ${noun}s`;
}

/**
 * Replaces the silence of both DNS and the API server by one finding. CoreDNS still answers without the API server, so
 * both rarely fail together, while a network policy in Starling's own namespace has exactly this effect.
 */
function withEgress(findings: readonly FindingDraft[], scope: string): readonly FindingDraft[] {
  const both = findings.filter(
    (draft) =>
      (draft.id === `cluster-dns:${scope}` || draft.id === `cluster-api-server:${scope}`) &&
      factsOf(draft).reason === 'no answer',
  );
  const [dns, apiServer] = both;
  if (dns === undefined || apiServer === undefined) return findings;
  const phrase = 'reach neither DNS nor the API server; a network policy may block only them';
  const egress: FindingDraft = {
    subject: { type: 'network', nodes: [], name: 'the pods of Starling' },
    about: subjectId('cluster', '', 'egress'),
    cause: 'cluster-egress',
    id: `cluster-egress:${scope}`,
    severity: 'warning',
    text: `the pods of Starling ${phrase}`,
    statement: {
      subject: 'the pods of Starling',
      present: 'reach neither DNS nor the API server',
      past: 'reached neither DNS nor the API server',
      remark: 'a network policy may block only them',
      end: 'are no longer cut off',
      isPlural: true,
    },
    since: dns.since,
    suspicion: dns.suspicion && apiServer.suspicion,
  };
  // Two faults that began at different times are two faults.
  const isTogether = Math.abs(startMsOf(dns) - startMsOf(apiServer)) < togetherMs.clusterParts;
  return isTogether ? [...findings.filter((finding) => !both.includes(finding)), egress] : findings;
}

/** Joins the findings "NotReady" and "cannot reach the API server" of one machine, which share their key. */
export function explainNotReady(findings: readonly Finding[]): readonly Finding[] {
  const nodesWith = (cause: string): ReadonlySet<string> =>
    new Set(findings.flatMap((finding) => (finding.cause === cause && finding.node !== '' ? finding.node : [])));
  const withoutApi = nodesWith('cluster-api-server');
  if (withoutApi.size === 0) return findings;
  const notReadyNodes = nodesWith(notReady);
  return findings.flatMap((finding) => {
    if (finding.cause === 'cluster-api-server' && notReadyNodes.has(finding.node)) return [];
    if (finding.cause !== notReady || !withoutApi.has(finding.node)) return finding;
    const { present, past } = unableTo('reach the API server');
    const statement = finding.statement && { ...finding.statement, detail: `it ${present}`, pastDetail: `it ${past}` };
    return withText(finding, 'runs, but Kubernetes reports NotReady: it cannot reach the API server', statement);
  });
}
