/** Compares the probes of all machines of a cluster, to say whether a fault is on one machine or everywhere. */
import type { Finding } from '@starling/contract';
import { completeFinding, type FinderView, type FindingDraft } from '../finder.js';
import { hasFailedProbe, type Observation, observationsOf, failureStartOf } from './observations.js';
import { clusterHealthKind, type ClusterPart, clusterParts } from './record.js';

interface Wording {
  readonly cause: string;
  /** The finding id to use when the fault affects a single machine. */
  readonly id: string;
  readonly onMachine: string;
  /** The phrase added to one machine's finding if all other machines are fine, such as "the other machines can". */
  readonly elsewhere: string;
  readonly subject: string;
  /** The verb of a cluster-wide finding, such as "fails on" in "cluster DNS fails on 4 of 5 machines". */
  readonly verb: string;
  /**
   * The Kubernetes workloads that usually provide this component, such as CoreDNS. A cluster-wide finding mentions
   * their recent changes.
   */
  readonly workloads: string;
}

const notReady = 'machine-not-ready';

const wordings: Readonly<Record<ClusterPart, Wording>> = {
  dns: {
    cause: 'cluster-dns',
    id: 'cluster-dns',
    onMachine: 'pods cannot resolve names',
    elsewhere: 'the other machines can',
    subject: 'cluster DNS',
    verb: 'fails on',
    workloads: 'kube-system/coredns kube-system/kube-dns kube-system/node-local-dns',
  },
  services: {
    cause: 'cluster-services',
    id: 'cluster-services',
    onMachine: 'Service addresses do not work',
    elsewhere: 'they work on the other machines',
    subject: 'Service addresses',
    verb: 'do not work on',
    workloads: 'kube-system/kube-proxy kube-system/cilium',
  },
  'api-server': {
    cause: 'cluster-api-server',
    // A Kubernetes machine that cannot reach the API server soon becomes NotReady. Use the id of the NotReady finding,
    // so that both findings form one incident.
    id: notReady,
    onMachine: 'cannot reach the API server',
    elsewhere: 'the other machines can',
    subject: 'the API server',
    verb: 'is unavailable to',
    workloads: '',
  },
};

export function clusterHealthFindings(view: FinderView): FindingDraft[] {
  if (!hasFailedProbe(view)) return [];
  const observations = observationsOf(view);
  const failed = observations.filter(({ state }) => state === 'failed');
  return [...new Set(failed.map(({ scope }) => scope))].flatMap((scope) =>
    clusterParts.flatMap((part) => {
      const ofPart = observations.filter((observation) => observation.scope === scope && observation.part === part);
      return findingsOfPart(wordings[part], ofPart, scope, Date.parse(view.asOf.time));
    }),
  );
}

/**
 * Reports a failure of Kubernetes DNS, Services or the API server. If most machines are affected, the result is one
 * cluster-wide finding; otherwise each affected machine gets its own. Machines that have only just failed or recovered
 * count as affected too, because machines probe at different moments.
 */
function findingsOfPart(wording: Wording, all: readonly Observation[], scope: string, nowMs: number): FindingDraft[] {
  const failed = all.filter(({ state }) => state === 'failed');
  if (failed.length === 0) return [];
  const isMajority = (count: number): boolean => count >= 2 && count > all.length / 2;
  const affected = all.filter(({ state }) => state !== 'working');
  const confirmed = affected.filter(({ state }) => state !== 'failing');
  if (isMajority(confirmed.length)) {
    const machines = affected.length === all.length ? 'all machines' : `${affected.length} of ${all.length} machines`;
    // Use the median of the machines' start times as the start of the fault, so that one machine's wrong time has no
    // effect.
    const middle = [...confirmed].sort((a, b) => failureStartOf(a) - failureStartOf(b))[confirmed.length >> 1];
    const { cause, subject, verb, workloads } = wording;
    return [
      {
        subject: { type: 'network', nodes: [], name: subject },
        cause,
        id: `${cause}:${scope}`,
        severity: 'critical',
        text: `${subject} ${verb} ${machines}`,
        phrases: [`${verb} ${machines}`, `${verb} ${machines}`],
        since: middle && isoTime(failureStartOf(middle), nowMs),
        evidence: {
          reason: middle?.reason ?? '',
          affected: affected.length,
          machines: all.length,
          ...(workloads !== '' && { workloads }),
        },
      },
    ];
  }
  const isAlone = affected.length === 1 && all.length > 1;
  return failed.map((observation) => ({
    subject: observation.node.id,
    cause: wording.cause,
    id: wording.id,
    severity: 'critical',
    text: isAlone ? `${wording.onMachine}; ${wording.elsewhere}` : wording.onMachine,
    since: isoTime(failureStartOf(observation), nowMs),
    evidence: { reason: observation.reason },
    isQuiet: isMajority(affected.length) && nowMs - failureStartOf(observation) < 2 * observation.windowMs,
  }));
}

function isoTime(timeMs: number, nowMs: number): string {
  return new Date(Math.min(timeMs, nowMs)).toISOString();
}

/**
 * Joins the findings "NotReady" and "cannot reach the API server" of one machine, since the second causes the first.
 */
export function explainNotReady(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const { cause: apiCause } = wordings['api-server'];
  const nodesWith = (cause: string): ReadonlySet<string> =>
    new Set(findings.filter((finding) => finding.cause === cause).map(({ node }) => node));
  const withoutApi = nodesWith(apiCause);
  if (withoutApi.size === 0) return findings;
  const notReadyNodes = nodesWith(notReady);
  const hasFailed = (node: string): boolean =>
    view
      .record(clusterHealthKind, node)
      ?.parts.some(({ part, state }) => part === 'api-server' && state === 'failed') === true;
  return findings.flatMap((finding) => {
    const { node, cause, severity, since, evidence } = finding;
    if (cause === apiCause && node !== '' && notReadyNodes.has(node)) return [];
    if (cause !== notReady) return finding;
    // In a finding about the whole Kubernetes cluster, `node` is the empty string.
    if (node === '') return withoutApi.has('') ? [] : finding;
    if (!withoutApi.has(node)) return withoutApi.has('') && hasFailed(node) ? [] : finding;
    const text = 'runs, but Kubernetes reports NotReady: it cannot reach the API server';
    return completeFinding({ subject: node, cause, severity, since, evidence, text }, view);
  });
}
