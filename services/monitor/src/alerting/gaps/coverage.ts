/** Joins the gaps of all sources into one list, and words the answers of `/v1/coverage` and `/v1/scope`. */
import {
  countMembers,
  dayMs,
  formatCount,
  formatRoundSpan,
  isProgram,
  isReplica,
  listOf,
  type NodeStatus,
  nounOfMembers,
  printable,
} from '@starling/contract';
import {
  countOf,
  type CoverageResponse,
  type Finding,
  type GapInfo,
  type MonitorRouteHandlers,
  type ScopeResponse,
} from '@starling/monitor/api';
import type { Authority } from '@starling/runtime/certificates';
import { type NodeId, runsMonitor } from '@starling/gossip/format';
import { blindSpotsKind, isPresent, restartsKind } from '@starling/telemetry/records';
import { coreSubjects, unprobedSubject } from '../../records/gap-subjects.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { outsideProbersOf } from '../../core/policy/outside-probers.ts';
import { containerStatesKind } from '../../records/container-states.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { notificationsKind, receiversKind } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import { countersBySite } from '../../records/request-counts.ts';
import { describeGaps, type Gap, gapOf } from './gap.ts';
import { omittedMetricGaps, unservedSnapshotGaps } from './omitted-metrics.ts';
import { SiteChecks } from './site-checks.ts';
import {
  blindSpotGaps,
  clusterGaps,
  containerGaps,
  findingGaps,
  gapCauses,
  pageGaps,
  siteGaps,
  unmeasuredGaps,
  unmeasuredMetric,
  unmonitoredGaps,
  wholeClusterGaps,
} from './sources.ts';
import { nodeById } from '../../platform/node-by-id.ts';

/** What the given machines are expected to have. */
export interface Expected {
  readonly ports: number;
  readonly mounts: number;
  /** The number of machines whose resolvers are watched. */
  readonly resolvers: number;
  /** The number of further ports and mounts, which their records only count. */
  readonly omitted: number;
  readonly nodesWithoutPorts: readonly NodeId[];
  readonly nodesWithoutMounts: readonly NodeId[];
}

export interface CoverageSources extends Needs<'network' | 'policy' | 'findings'> {
  readonly countExpected: (nodes: readonly NodeId[], record: FinderView['record']) => Expected;
  /** Returns the certificate authorities above this node. */
  readonly authorities?: () => readonly Authority[];
}

const maxListedGaps = 200;
const maxGapsInLine = 12;
/** Within this time, a node has found its sites, and has seen whether their routers count its probes. */
const firstLookMs = 240_000;
const authorityNoticeMs = 90 * dayMs;

/** The coverage at one moment. Nothing is kept, so a node that nobody asks computes nothing. */
export class Coverage {
  readonly #sources: CoverageSources;
  readonly #view: FinderView;
  readonly #present: readonly NodeId[];
  /** The present machines that run the monitor. Only the death of the other machines is noticed. */
  readonly #monitored: readonly NodeId[];
  readonly #machineCount: number;
  readonly #sites: ReturnType<typeof siteGaps>;
  readonly #clusters: ReturnType<typeof clusterGaps>;
  readonly #siteChecks: SiteChecks;
  #countedExpected: Expected | undefined;

  constructor(sources: CoverageSources) {
    this.#sources = sources;
    this.#view = currentViewOf(sources.network);
    this.#present = this.#view.nodes.filter(isPresent).map(({ id }) => id);
    const machines = this.#view.nodes.filter((node) => isPresent(node) && !isReplica(node));
    this.#monitored = machines.filter(runsMonitor).map(({ id }) => id);
    this.#machineCount = machines.length;
    this.#sites = siteGaps(this.#view);
    this.#clusters = clusterGaps(this.#view);
    this.#siteChecks = new SiteChecks(
      sources.policy()?.checks ?? [],
      agreedEntrances(this.#view).shown,
      (entrance) => outsideProbersOf(entrance, this.#view).length > 0,
    );
  }

  /** @param only leaves out the gaps of all other machines, whose metrics and ports are costly to read */
  gaps(only?: NodeId): Gap[] {
    const { network, policy, findings, countExpected } = this.#sources;
    const all = [
      ...this.#gapsOfMessages(),
      ...wholeClusterGaps(this.#view, this.#senders, policy()?.mutes ?? []),
      ...findingGaps(findings()),
      ...omittedMetricGaps(network, this.#present),
      ...unservedSnapshotGaps(network, this.#present),
      ...[...this.#sites.gaps, ...pageGaps(this.#view)].map((gap) => this.#siteChecks.applyTo(gap)),
      ...this.#gapsOfSources(only === undefined ? this.#expected : countExpected([only], this.#view.record)),
      ...(only === undefined ? this.#monitored : [only]).flatMap((id) =>
        unmeasuredGaps(id, Object.values(network.metrics([id], unmeasuredMetric))),
      ),
    ];
    return only === undefined ? all : all.filter(({ node }) => node === null || node === only);
  }

  describe(): CoverageResponse {
    const gaps = describeGaps(this.gaps(), this.#view);
    return {
      asOf: this.#view.asOf,
      watched: [countMembers(this.#view.nodes.filter(isPresent)), ...this.#watched()],
      messages: this.#messages(this.#sources.findings()),
      gaps: gaps.slice(0, maxListedGaps),
      omitted: this.#sites.omitted + Math.max(0, gaps.length - maxListedGaps),
      isStarting: this.#view.nodes.some((node) => runsMonitor(node) && this.#isStarting(node)),
      uncheckedSites: this.#siteChecks.advice.filter(({ name }) => !gaps.some(({ check }) => check?.name === name)),
      endingAuthorities: this.#endingAuthorities(),
    };
  }

  /** Returns the list as the one line of `/v1/scope`. The line counts the sites and has no findings. */
  scope(): ScopeResponse {
    const { asOf, record } = this.#view;
    const { ports, mounts } = this.#expected;
    const checks = this.#checkCount;
    const senders = this.#present.filter((id) => record(notificationsKind, id) !== undefined).length;
    const gaps = describeGaps(this.#gapsOfSources(this.#expected), this.#view);
    const describe = ({ subject, machineCount, reason, text }: GapInfo): string =>
      this.#onMachines(subject, machineCount) + (reason === 'not-expected' ? '' : ` (${text})`);
    const hasChecks = checks + agreedEntrances(this.#view).watchedCount > 0;
    const unwatched = [
      ...gaps.slice(0, maxGapsInLine).map(describe),
      ...countedIfAny(gaps.length - maxGapsInLine, 'more source'),
      ...countedIfAny(this.#sites.gaps.length + this.#sites.omitted, 'declared site'),
      hasChecks ? 'the answers of services without a check' : 'what services answer (no checks)',
    ];
    const notice = senders === 0 ? ` No ${this.#nodeNoun} sends notifications.` : '';
    const text = `Watched: ${this.#watched().join(', ') || 'whether the replicas report'}. Not watched: ${unwatched.join(', ')}.${notice}`;
    return { asOf, ports, mounts, checks, senders, text };
  }

  #endingAuthorities(): NonNullable<CoverageResponse['endingAuthorities']> {
    const limitMs = Date.parse(this.#view.asOf.time) + authorityNoticeMs;
    return (this.#sources.authorities?.() ?? [])
      .filter(({ notAfterMs }) => notAfterMs < limitMs)
      .map(({ subject, isRoot, notAfterMs }) => ({ subject, isRoot, end: new Date(notAfterMs).toISOString() }));
  }

  #isStarting({ id, state, stateSinceSeconds }: NodeStatus): boolean {
    const { record, ageMs } = this.#view;
    if (state !== 'alive' || record(blindSpotsKind, id)?.some(({ what }) => what === unprobedSubject)) return false;
    const startAgesMs = (record(restartsKind, id) ?? []).map(({ atMs }) => ageMs(id, atMs));
    return Math.min(1_000 * stateSinceSeconds, ...startAgesMs) < firstLookMs;
  }

  get #expected(): Expected {
    return (this.#countedExpected ??= this.#sources.countExpected(this.#monitored, this.#view.record));
  }

  get #checkCount(): number {
    return this.#sources.policy()?.checks.length ?? 0;
  }

  /** The word for the nodes, such as `machine` or `pod`. Programs do not count, because they send no notifications. */
  get #nodeNoun(): string {
    return nounOfMembers(this.#view.nodes.filter((node) => isPresent(node) && !isProgram(node)));
  }

  get #noSenderText(): string {
    return `no ${this.#nodeNoun} sends notifications`;
  }

  /** A node that only calls a heartbeat names an empty list of receivers. */
  get #senders(): NodeId[] {
    const { record } = this.#view;
    return this.#present.filter(
      (id) => record(notificationsKind, id) !== undefined && record(receiversKind, id)?.length !== 0,
    );
  }

  /** A node that is cut off keeps the other nodes as suspects, so it cannot know whether any of them still sends. */
  get #hearsNoSender(): boolean {
    const { cutOffSince, node } = this.#view.asOf;
    return cutOffSince !== undefined && this.#senders.length > 0 && !this.#senders.includes(node);
  }

  #gapsOfSources({ nodesWithoutPorts, nodesWithoutMounts }: Expected): Gap[] {
    return [
      ...nodesWithoutPorts.map((node) => gapOf('ports', node, 'not-expected')),
      ...nodesWithoutMounts.map((node) => gapOf('mounts', node, 'not-expected')),
      ...unmonitoredGaps(this.#view),
      ...containerGaps(this.#view),
      ...this.#clusters.gaps,
      ...blindSpotGaps(this.#view),
    ];
  }

  /** A network that has lost its senders has a finding, which replaces this gap. */
  #gapsOfMessages(): Gap[] {
    if (this.#hearsNoSender) {
      const sinceMs = Date.parse(this.#view.asOf.cutOffSince ?? '');
      return [{ ...gapOf('messages', null, 'senders-unheard', { sinceMs }), state: 'failing' }];
    }
    if (this.#senders.length > 0 || this.#sources.findings().some(({ cause }) => cause === 'no-sender')) return [];
    return [{ ...gapOf('messages', null, 'no-receiver', { text: this.#noSenderText }), state: 'failing' }];
  }

  #messages(findings: readonly Finding[]): CoverageResponse['messages'] {
    const senders = this.#senders;
    if (senders.length === 0) return { senders: 0, receivers: [], text: this.#noSenderText };
    const receivers = [...new Set(senders.flatMap((id) => this.#view.record(receiversKind, id) ?? []))]
      .map(printable)
      .sort();
    if (this.#hearsNoSender)
      return { senders: senders.length, receivers, text: 'unknown, because this node is cut off from every sender' };
    // Senders that fail in the same way have the same text, and the list of gaps names their machines.
    const troubles = new Set(findings.flatMap(({ cause, text }) => (gapCauses.get(cause) === 'messages' ? text : [])));
    const noun = nounOfMembers(senders.flatMap((id) => nodeById(this.#view.nodes, id) ?? []));
    const sending = `${countOf(senders.length, noun)} ${senders.length === 1 ? 'sends' : 'send'}`;
    const outcome = troubles.size === 0 ? 'no delivery is failing' : listOf([...troubles].map(printable));
    const text = `${sending} ${receivers.length === 0 ? 'notifications' : `to ${listOf(receivers)}`}; ${outcome}`;
    return { senders: senders.length, receivers, text: text + this.#lastMessages(senders) };
  }

  /** Returns words such as `; the last message reached chat 5 min ago`, for the receivers whose senders know that time. */
  #lastMessages(senders: readonly NodeId[]): string {
    const agesMs = new Map<string, number>();
    for (const id of senders)
      for (const { name, takenAtMs } of this.#view.record(receiptsKind, id)?.sinks ?? []) {
        const [receiver = ''] = name.split(' ');
        const ageMs = Math.max(0, this.#view.ageMs(id, takenAtMs));
        if (takenAtMs > 0 && ageMs < (agesMs.get(receiver) ?? Infinity)) agesMs.set(receiver, ageMs);
      }
    const parts = [...agesMs].map(([name, ageMs]) => `${printable(name)} ${formatRoundSpan(ageMs / 1_000)} ago`);
    return parts.length === 0 ? '' : `; the last message reached ${listOf(parts.sort())}`;
  }

  #watched(): string[] {
    const { ports, mounts, resolvers, omitted } = this.#expected;
    const spots = blindSpotGaps(this.#view);
    const isSeenSomewhere = (wanted: string): boolean =>
      spots.filter(({ subject }) => subject === wanted).length < this.#monitored.length;
    const engines = this.#present.filter((id) => this.#view.record(containerStatesKind, id)?.access === 'granted');
    return [
      ...Object.values(coreSubjects)
        .filter(isSeenSomewhere)
        .map((subject) => this.#onMachines(subject, this.#monitored.length)),
      ...countedIfAny(ports, 'port'),
      ...countedIfAny(mounts, 'mount'),
      ...(omitted === 0 ? [] : [`${formatCount(omitted)} more ports or mounts`]),
      ...(resolvers === 0 ? [] : [this.#onMachines('DNS', resolvers)]),
      ...(engines.length === 0 ? [] : [this.#onMachines('container states', engines.length)]),
      ...countedIfAny(this.#checkCount, 'check'),
      ...countedIfAny(agreedEntrances(this.#view).watchedCount, 'site'),
      ...countedIfAny(countersBySite(this.#view).size, 'site').map((sites) => `real requests of ${sites}`),
      ...(this.#clusters.watchesWorkloads ? ['Kubernetes workloads'] : []),
    ];
  }

  #onMachines(subject: string, count: number): string {
    return count === 0 || count >= this.#machineCount ? subject : `${subject} on ${countOf(count, 'machine')}`;
  }
}

export function coverageHandlers(sources: CoverageSources): Pick<MonitorRouteHandlers, 'getCoverage' | 'getScope'> {
  return { getCoverage: () => new Coverage(sources).describe(), getScope: () => new Coverage(sources).scope() };
}

function countedIfAny(count: number, noun: string): string[] {
  return count > 0 ? [countOf(count, noun)] : [];
}
