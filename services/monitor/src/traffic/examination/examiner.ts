/** Decides which services of this machine are examined and when, and publishes their reports. */
import type { NodeId } from '@starling/gossip/format';
import { startMsOf } from '@starling/monitor/api';
import type { Task } from '@starling/runtime';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { localServicesKind } from '../common/local-services-record.ts';
import { ifUnread } from '@starling/telemetry/machine';
import { scanIntervalMs } from '../../machine/machine.ts';
import { isContainerUnit, isWorkloadUnit, publicUnitName, workloadUnitOf } from '../../machine/unit-names.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import { hasSignOfFault, reportLimits, type ServiceReport, serviceReportsKind } from '../common/service-reports.ts';
import type { LogJudge } from './log-judge.ts';
import { type LogReport, reportOnLog } from './log-report.ts';
import { listOtherServices } from './other-services.ts';
import { stateOfGroup } from '../../machine/processes.ts';
import { RecentSymptoms } from './recent-symptoms.ts';
import { Sampler } from './sampler.ts';
import type { Baselines } from './saved-waits.ts';
import { countClients, isSymptom, maxSubjects, serversAt, unitOf } from './services.ts';
import type { Connection } from './sockets.ts';
import { type Examination, isAlarming, reportOnUnit, type UnitSample } from './unit-report.ts';
import { minSamples } from './usual-waits.ts';
import type { SampleContext, UnusualWait } from './waits.ts';

export type ExaminerContext = Needs<
  'self' | 'machine' | 'network' | 'clock' | 'scheduler' | 'publish' | 'blindSpots' | 'findings' | 'graph'
>;

/** What one look at the machine has shown, before any unit is judged. */
interface MachineSample {
  readonly nowMs: number;
  readonly graph: Graph;
  /** The listening TCP ports. */
  readonly ports: readonly number[];
  /** The units that listen on a TCP port. */
  readonly servers: Set<string>;
  readonly connections: readonly Connection[];
  readonly waits: readonly UnusualWait[];
  readonly hasGroups: boolean;
  /** Returns the directory of a unit's control group. */
  readonly groupOf: (unit: string) => string | undefined;
  readonly areGroupsUnreadable: () => boolean;
}

const intervals = {
  regularMs: 60_000,
  /** The first regular samples of a node are this far apart, so that the node can soon explain a fault. */
  firstMs: 10_000,
  /** The second sample follows soon, so that the first message about a symptom has the result. */
  secondMs: 4_000,
  examiningMs: 10_000,
} as const;
/** After this time, only the services with a sign of a fault are examined further, at the regular interval. */
const examinationMs = 5 * 60_000;
/** A machine without known edges is sampled only this often after the start of its node. */
const firstSamples = 7;
/** The graph may lack the edges to the services of this machine for this time after the start of its node. */
const startPhaseMs = 5 * 60_000;
/** After their first looks, the services beside the path are examined only this often, because each log costs a process. */
const besidePathMs = 30_000;
/** The services beside the path leave this many reports to the services that turn out to be stuck or frozen. */
const spareReports = 4;

export class Examiner {
  readonly #context: ExaminerContext;
  readonly #logs: LogJudge | null;
  readonly #showsNames: boolean;
  readonly #sampler: Sampler;
  readonly #recentSymptoms = new RecentSymptoms();
  readonly #startedAtMs: number;
  /** The reports of the stuck clients of each node. */
  readonly #stuckClients = new Map<NodeId, readonly ServiceReport[]>();
  #examined = new Map<string, Examination>();
  /** The examined units that lie on no path, each with the Unix time of the latest look. */
  #besidePath = new Map<string, number>();
  #reports: readonly ServiceReport[] = [];
  #clientUnits: ReadonlySet<string> = new Set();
  #sampledAtMs = Number.NEGATIVE_INFINITY;
  #nextRun: { readonly atMs: number; readonly task: Task } | null = null;
  #isBusy = false;
  #regularRuns = 0;

  constructor(context: ExaminerContext, logs: LogJudge | null, showsNames: boolean, baselines?: Baselines) {
    this.#context = context;
    this.#logs = logs;
    this.#showsNames = showsNames;
    this.#sampler = new Sampler(context, showsNames, baselines);
    this.#startedAtMs = context.clock.now().monotonicMs;
    context.scheduler.every(
      () => (this.isStarting && this.#regularRuns < minSamples ? intervals.firstMs : intervals.regularMs),
      () => this.#run(true),
    );
    context.network.onRecord(serviceReportsKind, (node, reports) => {
      // The edge to a new node may be learned only during a wait, after the search for a cause has passed this node.
      if (this.isStarting && node !== context.self.id && reports.some(({ waits }) => waits.length > 0)) this.wake();
      const stuck = reports.filter(({ waits }) => waits.some(({ isStuck }) => isStuck));
      if (stuck.length === 0) return void this.#stuckClients.delete(node);
      this.#stuckClients.set(node, stuck);
      this.wake();
    });
  }

  /** True while any symptom of the network may concern this machine, because the graph may still lack edges. */
  get isStarting(): boolean {
    return this.#context.clock.now().monotonicMs - this.#startedAtMs < startPhaseMs;
  }

  /** Looks soon whether a service of this machine lies below a symptom. Any number of calls cause one look. */
  wake(): void {
    const sinceSampleMs = this.#context.clock.now().monotonicMs - this.#sampledAtMs;
    this.#schedule(Math.max(0, intervals.secondMs - sinceSampleMs));
  }

  /** Until an examination begins, an earlier run replaces a later run, so that a new symptom does not wait 10 s. */
  #schedule(delayMs: number): void {
    const { clock, scheduler } = this.#context;
    const atMs = clock.now().monotonicMs + delayMs;
    if (this.#nextRun !== null && (this.#nextRun.atMs <= atMs || this.#examined.size > 0)) return;
    this.#nextRun?.task.cancel();
    const task = scheduler.after(delayMs, () => {
      this.#nextRun = null;
      return this.#isBusy ? this.#schedule(intervals.secondMs) : this.#run(false);
    });
    this.#nextRun = { atMs, task };
  }

  async #run(isRegular: boolean): Promise<void> {
    const { network, self } = this.#context;
    // Until the feature `dependencies` has seen a port, no edge leads to this machine's services or from them. The last
    // lines of a service that has ended need no edge.
    const mayReadLastLines = this.#logs !== null && (!isRegular || this.#reports.length > 0);
    const hasLearned =
      (network.record(servedPortsKind, self.id) ?? network.record(podEdgesKind, self.id)) !== undefined;
    if (this.#isBusy || (!hasLearned && !mayReadLastLines)) return;
    this.#isBusy = true;
    if (isRegular) this.#regularRuns++;
    try {
      await this.#examine(isRegular).catch(ifUnread);
    } finally {
      this.#isBusy = false;
    }
  }

  async #examine(isRegular: boolean): Promise<void> {
    const { clock, self } = this.#context;
    const { wallMs: nowMs, monotonicMs } = clock.now();
    const graph = this.#context.graph();
    const isNew = this.#chooseServices(graph, nowMs);
    this.#noteSymptoms(nowMs);
    const sampleContext: SampleContext = {
      nowMs,
      isRegular,
      isExamined: (unit) => this.#examined.has(unit) && !this.#besidePath.has(unit),
      symptomAtMsOf: (unit) => this.#recentSymptoms.startAbove(unit, nowMs),
      isKnownEdge: ({ unit, port }) => serversAt(self.id, unit, port, graph).length > 0,
      isMember: ({ unit, port }) =>
        serversAt(self.id, unit, port, graph).some((id) => parseSubject(id).type === 'port'),
    };
    const isDue = isRegular ? this.#hasEdges(graph) : this.#isUrgent(nowMs);
    if (!isDue && (this.#reports.length === 0 || (!isRegular && this.#examined.size > 0)))
      return isRegular ? this.#sampler.sampleNamespaces(sampleContext) : undefined;

    this.#sampledAtMs = monotonicMs;
    const sample = await this.#sampleMachine(sampleContext, graph);
    await this.#markLogs(sample, isRegular);
    const reports = await this.#reportOnUnits(sample, isNew);
    this.#reports = reports.sort((a, b) => Number(hasSignOfFault(b)) - Number(hasSignOfFault(a)));
    // One sample cannot show a wait, and a report without its waits would send the search in the wrong direction.
    if (!isNew) this.#publish();
    if (isNew || this.#isUrgent(nowMs)) this.#schedule(isNew ? intervals.secondMs : intervals.examiningMs);
  }

  #noteSymptoms(nowMs: number): void {
    for (const [unit, { symptomAtMs }] of this.#examined)
      if (!this.#besidePath.has(unit)) this.#recentSymptoms.note(unit, symptomAtMs, nowMs);
    const symptoms = this.isStarting ? this.#context.findings().filter(isSymptom) : [];
    const firstMs = symptoms.reduce((earliest, symptom) => Math.min(earliest, startMsOf(symptom) || nowMs), nowMs);
    if (symptoms.length > 0) this.#recentSymptoms.noteForAllUnits(firstMs, nowMs);
  }

  #isYoung(unit: string, nowMs: number): boolean {
    return nowMs - (this.#examined.get(unit)?.startedAtMs ?? 0) < examinationMs;
  }

  #isUrgent(nowMs: number): boolean {
    return (
      [...this.#examined.keys()].some((unit) => this.#isYoung(unit, nowMs)) ||
      this.#reports.some(({ state, sinceMs }) => state === 'frozen' && nowMs - sinceMs < examinationMs) ||
      this.#sampler.hostJudge.needsFollowUp ||
      (this.#examined.size === 0 && this.#sampler.hostJudge.isRelearning)
    );
  }

  async #sampleMachine(sampleContext: SampleContext, graph: Graph): Promise<MachineSample> {
    const { machine, network, self } = this.#context;
    const sampler = this.#sampler;
    const inventory = machine.inventory(scanIntervalMs);
    const nameOf = (unit = ''): string => (this.#showsNames ? publicUnitName(unit) : '');
    // A node that learns the edges of pods does not learn the edges of its host.
    const hasHost = network.record(podEdgesKind, self.id) === undefined;
    const allPorts = hasHost ? await inventory.ports() : [];
    const ports = (allPorts ?? []).filter(({ name }) => !name.endsWith('/udp'));
    const listeners = new Map(
      ports.map(({ port, owner }) => [port, nameOf(owner?.traits.container ?? owner?.traits.unit)]),
    );
    const groups = new Map(inventory.workloads()?.map(({ name, directory }) => [name, directory]));
    // The inventory of a large machine lacks some control groups.
    const groupOf = (unit: string): string | undefined => {
      const usual = `/sys/fs/cgroup/system.slice/${unit}`;
      return groups.get(unit) ?? (unit.endsWith('.service') && machine.stat(usual) !== null ? usual : undefined);
    };
    const [connections] = await Promise.all([
      hasHost ? sampler.sampleHost(allPorts && listeners, sampleContext) : [],
      sampler.sampleNamespaces(sampleContext),
    ]);
    if (sampleContext.isRegular) this.#clientUnits = new Set(connections.map(({ unit }) => unit));
    for (const { unit, state } of this.#reports) {
      const group = state === 'ended' && isContainerUnit(unit) ? groupOf(unit) : undefined;
      if (group !== undefined && stateOfGroup(machine, group) !== 'ended') this.#forgetWaitsAbove(unit, graph);
    }
    return {
      nowMs: sampleContext.nowMs,
      graph,
      ports: [...listeners.keys()],
      servers: new Set(listeners.values()),
      connections,
      waits: sampler.waits,
      hasGroups: groups.size > 0,
      groupOf,
      areGroupsUnreadable: () => inventory.workloads() === null,
    };
  }

  /** Notes how far each log is written, so that a later symptom can tell new errors from old errors. */
  async #markLogs({ servers, groupOf, nowMs }: MachineSample, isRegular: boolean): Promise<void> {
    const { machine, network, self } = this.#context;
    const localServices = network.record(localServicesKind, self.id)?.map(({ unit }) => unit) ?? [];
    const regular = isRegular ? [...servers, ...this.#clientUnits, ...localServices] : [];
    const marked = new Set([...this.#examined.keys(), ...regular]);
    const hasLog = (unit: string): boolean =>
      unit === '' ? machine.host.system.ownAddress !== undefined : !isWorkloadUnit(unit);
    for (const unit of marked) if (hasLog(unit)) await this.#logs?.mark(unit, groupOf(unit), nowMs);
  }

  async #reportOnUnits(sample: MachineSample, isNew: boolean): Promise<ServiceReport[]> {
    const { nowMs, graph, servers } = sample;
    // The graph learns the unit of a new port late. Until then, the port counts among the unnamed programs.
    const units = this.#unitsToLookAt(sample.connections, sample.waits, servers);
    const unlinked = new Set(servers);
    for (const port of units.includes('') ? sample.ports : [])
      unlinked.delete(unitOf(subjectId('port', this.#context.self.id, String(port)), graph) ?? '');

    const reports: ServiceReport[] = [];
    for (const unit of units) {
      const previous = this.#reports.find((report) => report.unit === unit);
      if (this.#isPausing(unit, nowMs) && previous !== undefined && !hasSignOfFault(previous)) {
        reports.push(previous);
        continue;
      }
      if (this.#besidePath.has(unit) && !isNew) this.#besidePath.set(unit, nowMs);
      const unitSample = await this.#sampleUnit(unit, sample, unlinked);
      if (unitSample === null) continue;
      const report = reportOnUnit(unitSample, previous);
      if (this.#examined.has(unit) || isAlarming(report)) reports.push(report);
    }
    return reports;
  }

  /** Returns true if an examined unit is looked at again only if its last report has a sign of a fault. */
  #isPausing(unit: string, nowMs: number): boolean {
    const isRecentlySeen = nowMs - (this.#besidePath.get(unit) ?? 0) < besidePathMs;
    return this.#examined.has(unit) && (!this.#isYoung(unit, nowMs) || isRecentlySeen);
  }

  /**
   * Reads what a unit's report needs, or returns null if the unit gets no report. `unlinked` has the servers whose ports the
   * graph does not link to a unit yet.
   */
  async #sampleUnit(unit: string, sample: MachineSample, unlinked: ReadonlySet<string>): Promise<UnitSample | null> {
    const { machine, self } = this.#context;
    const { nowMs, graph, servers, connections } = sample;
    const sampler = this.#sampler;
    const group = sample.groupOf(unit);
    const lacksGroup = group === undefined && unit !== '' && !isWorkloadUnit(unit);
    // A unit without a control group has ended, unless the machine shows no control groups at all.
    const hasEnded = lacksGroup && sample.hasGroups && !servers.has(unit);
    const state = group === undefined ? (hasEnded ? 'ended' : 'running') : stateOfGroup(machine, group);
    // A job that has just finished is no sign of a fault.
    if (state === 'ended' && this.#besidePath.has(unit)) return null;
    const log = await this.#judgeLog(unit, state, graph, nowMs);
    const examination = this.#examined.get(unit);
    // A node that has no samples from before the symptom cannot tell that a service waits for nobody.
    const baselineAtMs = examination?.symptomAtMs ?? Number.POSITIVE_INFINITY;
    return {
      unit,
      state,
      nowMs,
      examination,
      log,
      waits: sample.waits.filter((wait) => wait.unit === unit || (unit === '' && unlinked.has(wait.unit))),
      sight: sampler.sightOf(unit, baselineAtMs, group),
      mayBeBroker: sampler.hasStandingWait(unit, nowMs) && countClients(self.id, unit, graph) > 1,
      isGroupUnreadable: lacksGroup && sample.areGroupsUnreadable(),
      hasUnlinkedPort: unit === '' && unlinked.size > 0,
      // The rule for stalled ports notices the clients of a port, but not the clients of a Unix socket.
      // A replica may have no clients at all, and only leaves the data of its own server unread.
      hasUnseenClients:
        !servers.has(unit) ||
        sampler.queuedUnits.has(unit) ||
        connections.some((end) => end.unit === unit && isUnreadByClient(end)),
    };
  }

  /**
   * Chooses the units of this machine that lie below a symptom, and the machine's other services if a site fails. Returns true
   * if no unit was examined before.
   */
  #chooseServices(graph: Graph, nowMs: number): boolean {
    const { self, network, machine } = this.#context;
    const pods = network.record(podEdgesKind, self.id) ?? [];
    const newestFirst = this.#listSymptoms(nowMs).sort(([, a], [, b]) => b - a);
    let oldestStarts: ReadonlyMap<string, number> | undefined;
    // An outage has returned if all symptoms above a unit are newer than the symptom that the unit had a moment ago.
    const returnOf = (unit: string, symptomAtMs: number): number | undefined => {
      if (!this.#recentSymptoms.hadSymptomBefore(unit, symptomAtMs, nowMs)) return undefined;
      const oldestMs = (oldestStarts ??= this.#unitsBelow([...newestFirst].reverse(), graph)).get(unit) ?? 0;
      return this.#recentSymptoms.hadSymptomBefore(unit, oldestMs, nowMs) ? oldestMs : undefined;
    };
    const examined = new Map<string, Examination>();
    const add = (unit: string, symptomAtMs: number): void => {
      const known = this.#examined.get(unit);
      if (known !== undefined && symptomAtMs <= known.startedAtMs) return void examined.set(unit, known);
      const returnedAtMs = returnOf(unit, symptomAtMs) ?? known?.returnedAtMs ?? 0;
      examined.set(unit, { startedAtMs: nowMs, symptomAtMs, returnedAtMs });
      if (!this.#reports.some((report) => report.unit === unit && report.errors.length > 0)) this.#logs?.forget(unit);
    };
    for (const [unit, symptomAtMs] of this.#unitsBelow(newestFirst, graph)) add(unit, symptomAtMs);
    const siteDownAtMs =
      examined.size > 0 && pods.length === 0 && this.#showsNames ? this.#startOfOutageAbove(graph) : null;
    const others = siteDownAtMs === null ? [] : listOtherServices(machine).filter((unit) => !examined.has(unit));
    const besidePath = others.slice(0, Math.max(0, reportLimits.services - spareReports - examined.size));
    for (const unit of besidePath) add(unit, siteDownAtMs ?? nowMs);
    machine.reads.noteLimit(
      'further services beside a failing site',
      besidePath.length < others.length,
      reportLimits.services - spareReports,
    );
    this.#besidePath = new Map(besidePath.map((unit) => [unit, this.#besidePath.get(unit) ?? 0]));
    for (const unit of this.#examined.keys()) if (!examined.has(unit)) this.#logs?.endExamination(unit, nowMs);
    const isNew = this.#examined.size === 0 && examined.size > 0;
    this.#examined = examined;
    return isNew;
  }

  /** Returns the subjects below which services are examined, each with the Unix time at which its fault began. */
  #listSymptoms(nowMs: number): [SubjectId, number][] {
    const { self, findings } = this.#context;
    const symptoms = findings().flatMap((finding): [SubjectId, number][] => {
      const hasEndedHere = finding.node === self.id && kindOf(finding.cause).effect === 'stops' && !finding.isQuiet;
      const isStart = isSymptom(finding) || (hasEndedHere && this.#logs !== null);
      return isStart ? [[finding.about ?? '', startMsOf(finding) || nowMs]] : [];
    });
    for (const [node, reports] of this.#stuckClients)
      for (const { unit, waits } of reports)
        for (const { sinceMs } of waits.filter(({ isStuck }) => isStuck))
          symptoms.push([subjectId('unit', node, unit), Math.min(sinceMs, nowMs)]);
    return symptoms;
  }

  /**
   * Returns the units of this machine below some symptoms, each with the start of the first symptom in the list that reaches
   * the unit. Each subject is visited once, so that a thousand symptoms cost little more than one.
   */
  #unitsBelow(symptoms: readonly (readonly [SubjectId, number])[], graph: Graph): Map<string, number> {
    const { self, network } = this.#context;
    const pods = network.record(podEdgesKind, self.id) ?? [];
    const workloads = new Set(pods.flatMap(({ owner, ports }) => (ports.length > 0 ? owner : [])));
    const visited = new Set<SubjectId>();
    const units = new Map<string, number>();
    for (const [start, symptomAtMs] of symptoms) {
      if (visited.size >= maxSubjects) break;
      for (const id of graph.reachableFrom([start], maxSubjects, ({ subject }) => !visited.has(subject))) {
        visited.add(id);
        const { type, node, name } = parseSubject(id);
        const isOwnWorkload = type === 'workload' && workloads.has(name);
        const unit = node === self.id ? unitOf(id, graph) : isOwnWorkload ? workloadUnitOf(name) : undefined;
        if (unit !== undefined && !units.has(unit) && units.size < reportLimits.services) units.set(unit, symptomAtMs);
      }
    }
    return units;
  }

  /** Returns the Unix time at which the latest failing site above this machine began to fail, or null if no such site fails. */
  #startOfOutageAbove(graph: Graph): number | null {
    const { self, findings, clock } = this.#context;
    const sites = findings().filter((finding) => isSymptom(finding) && finding.about?.startsWith('check/') === true);
    // The walks share their visited subjects, so that a thousand sites cost little more than one.
    const visited = new Set<SubjectId>();
    for (const site of sites.sort((a, b) => startMsOf(b) - startMsOf(a)))
      for (const id of graph.reachableFrom([site.about ?? ''], maxSubjects, ({ subject }) => !visited.has(subject))) {
        if (parseSubject(id).node === self.id && unitOf(id, graph) !== undefined)
          return startMsOf(site) || clock.now().wallMs;
        visited.add(id);
      }
    return null;
  }

  /** Forgets the waits at a container that runs again and at the containers that need it, since its absence explains them. */
  #forgetWaitsAbove(container: string, graph: Graph): void {
    const idOf = (unit: string): SubjectId => subjectId('unit', this.#context.self.id, unit);
    for (const unit of this.#examined.keys())
      if (graph.reachableFrom([idOf(unit)], maxSubjects).has(idOf(container))) this.#sampler.forgetWaits(unit);
  }

  #hasEdges(graph: Graph): boolean {
    const { id } = this.#context.self;
    return (
      this.#sampler.hostJudge.sampleCount < firstSamples ||
      this.#examined.size > 0 ||
      (this.#context.network.record(localServicesKind, id)?.length ?? 0) > 0 ||
      graph.clientsOf(subjectId('machine', id)).length > 0 ||
      ['', ...this.#clientUnits].some((unit) => graph.needsOf(subjectId('unit', id, unit)).some(({ origin }) => origin))
    );
  }

  /** Returns the examined units, and the units that may be stuck or frozen although no symptom is known. */
  #unitsToLookAt(connections: readonly Connection[], waits: readonly UnusualWait[], servers: Set<string>): string[] {
    const units = new Set([
      ...this.#examined.keys(),
      ...(this.#examined.size > 0 && this.#sampler.sightOf('', 0).unixClients === 'unusual' ? [''] : []),
      ...this.#sampler.queuedUnits,
      ...waits.flatMap(({ unit, isStuck }) => (isStuck ? unit : [])),
      ...this.#reports.flatMap(({ unit, state }) => (state === 'frozen' ? unit : [])),
      ...connections.flatMap((end) =>
        isUnreadByClient(end) || (end.hasUnreadData && !servers.has(end.unit)) ? end.unit : [],
      ),
    ]);
    return [...units].slice(0, 2 * reportLimits.services);
  }

  async #judgeLog(unit: string, state: ServiceReport['state'], graph: Graph, nowMs: number): Promise<LogReport> {
    const symptomAtMs = this.#examined.get(unit)?.symptomAtMs;
    // pods.ts reads the logs of workloads.
    if (this.#logs === null || symptomAtMs === undefined || isWorkloadUnit(unit))
      return { hasLog: false, errors: [], namedPorts: [] };
    const question = {
      unit,
      state,
      isCrowded: this.#isCrowded(unit),
      symptomAtMs,
      nowMs,
      clientUnits: this.#clientUnits,
      graph,
    };
    return reportOnLog(this.#logs, question, this.#context);
  }

  #isCrowded(unit: string): boolean {
    return this.#sampler.sightOf(unit, 0).unixClients === 'crowded';
  }

  #publish(): void {
    this.#context.publish(serviceReportsKind, this.#reports, { isUrgent: true });
  }
}

function isUnreadByClient({ side, hasUnreadData }: Connection): boolean {
  return side === 'client' && hasUnreadData;
}
