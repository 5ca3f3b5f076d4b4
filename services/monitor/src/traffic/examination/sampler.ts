/**
 * Samples the connections of all network namespaces of the machine, and says for each service what waits and what is unknown.
 *
 * - `ss` shows both ends of the host's connections, with units and times (sockets.ts).
 * - In containers, in pods and on a host without `ss`, only the server's end shows a wait (server-ends.ts).
 * - A Unix socket shows the queue and the open connections of its server, and nothing of its clients (unix-waits.ts).
 *
 * Each namespace has its own baseline (waits.ts), which outlasts a deployment and a restart (saved-waits.ts).
 */
import { groupBy } from '@starling/contract';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { noteBlindSpot } from '@starling/telemetry/records';
import { podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { readOwnInodes, type TcpSocket } from '../../machine/connections.ts';
import { type Result, unknown } from '@starling/telemetry/machine';
import { scanIntervalMs } from '../../machine/machine.ts';
import { hasSeparateNetwork } from '../../machine/network-namespaces.ts';
import { usersOf } from '../../machine/processes.ts';
import { isContainerUnit, workloadUnitOf } from '../../machine/unit-names.ts';
import { reportLimits, type UnixClients } from '../common/service-reports.ts';
import { LostConnections } from './lost-connections.ts';
import { Baselines } from './saved-waits.ts';
import { type Call, leavesNamespace, ServerEnds, type ServerEndSample, type Tables } from './server-ends.ts';
import { type Connection, countSockets, type Listeners, maxConnections, readConnections } from './sockets.ts';
import { UnixWaits } from './unix-waits.ts';
import { minSamples } from './usual-waits.ts';
import { type SampleContext, type UnusualWait, WaitJudge } from './waits.ts';

type Context = Pick<FeatureContext, 'self' | 'machine' | 'network' | 'blindSpots'>;

/** What the latest sample says about one service, besides its waits. */
export interface Sight {
  readonly calledPorts: readonly number[];
  readonly lostPorts: readonly number[];
  readonly unixClients: UnixClients | undefined;
  /** Why the waits of the service are unknown; null if they are known. */
  readonly gap: string | null;
}

/** One network namespace, or the namespaces of the replicas of one service. */
interface Place {
  readonly judge: WaitJudge;
  readonly serverEnds: ServerEnds;
  waits: readonly UnusualWait[];
  calls: readonly Call[];
  gap: string | null;
  /** Why the waits of single units are unknown, although the sample has succeeded. */
  doubts: ReadonlyMap<string, string>;
  /** The Unix time of the latest sample that has entered the baseline. */
  learnedAtMs: number;
  /** The Unix times of the samples of the present examination, as far as they matter: the latest three. */
  examinedAtMs: readonly number[];
}

/** The table of a namespace costs the kernel 5 to 10 ms, however few sockets the namespace has. */
const namespaceLimits = {
  /** The namespaces that one sample reads. */
  examined: 24,
  /** After its first three samples, an examined service pauses for this long for each examined namespace beyond four. */
  pauseMs: 5_000,
  /** Every regular sample reads a new service, until its baseline has this many samples. */
  firstSamples: 4,
  /** After that, this many services are sampled each minute, in turn. */
  perMinute: 2,
  owners: 512,
} as const;

/**
 * `ss` makes the kernel visit every socket, so the regular samples of a calm host are this far apart for each socket: a
 * minute up to 10,000 sockets, and four minutes at 40,000.
 */
const hostPause = { msPerSocket: 6, minMs: 60_000, maxMs: 300_000 } as const;

export class Sampler {
  readonly #context: Context;
  readonly #showsNames: boolean;
  readonly #baselines: Baselines;
  readonly #host: Place;
  readonly #unix: UnixWaits;
  readonly #sharedUnix: UnixWaits;
  readonly #lostConnections = new LostConnections();
  readonly #places = new Map<string, Place>();
  /** The latest regular sample of a host with many sockets, and the Unix time until which that sample is reused. */
  #calmSample: { readonly untilMs: number; readonly connections: readonly Connection[] } | null = null;
  /** The ports to which the host had no edge when its attempts to connect began to wait. */
  #unopenedPorts: ReadonlySet<number> = new Set();

  constructor(context: Context, showsNames: boolean, baselines = new Baselines()) {
    this.#context = context;
    this.#showsNames = showsNames;
    this.#baselines = baselines;
    this.#host = this.#newPlace('host');
    const { unixSockets, sharedSockets, scheduler } = context.machine;
    this.#unix = new UnixWaits(unixSockets, scheduler, baselines.open('Unix sockets of the host'));
    this.#sharedUnix = new UnixWaits(sharedSockets, scheduler, baselines.open('Unix sockets of containers'));
  }

  get hostJudge(): Pick<WaitJudge, 'sampleCount' | 'needsFollowUp' | 'isRelearning'> {
    return this.#host.judge;
  }

  /** The services of the host that leave connections queued at their Unix sockets. */
  get queuedUnits(): ReadonlySet<string> {
    return this.#unix.queuedUnits;
  }

  get waits(): UnusualWait[] {
    return [this.#host, this.#unix, this.#sharedUnix, ...this.#places.values()].flatMap(({ waits }) => waits);
  }

  /**
   * @param baselineAtMs the Unix time at which the usual waits must have been known
   * @param group the directory of the unit's control group
   */
  sightOf(unit: string, baselineAtMs: number, group?: string): Sight {
    const place = this.#places.get(unit) ?? this.#host;
    const { judge, calls, gap, doubts } = place;
    // The services of a host share one table, and a call can only be of a service that has a process of the call's user.
    const users =
      place === this.#host && group !== undefined && calls.length > 0 ? usersOf(this.#context.machine, group) : [];
    const ownCalls = calls.filter(({ uid }) => users.length === 0 || users.includes(uid));
    const calledPorts = [...new Set(ownCalls.map(({ port }) => port))].sort((a, b) => a - b);
    const overflow = calledPorts.length > reportLimits.calledPorts;
    const reasons = [
      gap,
      doubts.get(unit) ?? null,
      isContainerUnit(unit) ? this.#sharedUnix.gap : null,
      judge.hadBaselineAt(unit, baselineAtMs) ? null : 'its usual waits were not known yet',
      overflow ? `it calls more than ${reportLimits.calledPorts} ports` : null,
    ];
    return {
      calledPorts: overflow ? [] : calledPorts,
      lostPorts: this.#lostConnections.portsOf(unit).slice(0, reportLimits.ports),
      unixClients: this.#unix.clientsOf(unit) ?? this.#sharedUnix.clientsOf(unit),
      gap: reasons.find((reason) => reason !== null) ?? null,
    };
  }

  /** Returns true if a client of a container or a workload waits there even while all is well. */
  hasStandingWait(unit: string, nowMs: number): boolean {
    return this.#places.get(unit)?.judge.hasStandingWait(unit, nowMs) ?? false;
  }

  /** Forgets the waits at a container, and lets the next samples of the container follow without a pause. */
  forgetWaits(unit: string): void {
    const place = this.#places.get(unit);
    if (place === undefined) return;
    place.judge.endEpisodes();
    place.waits = [];
    place.examinedAtMs = [];
  }

  /** Samples the namespace of the host, and returns its TCP connections as far as `ss` has shown them. */
  // oxlint-disable-next-line complexity
  async sampleHost(listeners: Listeners | null, context: SampleContext): Promise<readonly Connection[]> {
    const { machine } = this.#context;
    const hasOwnUnits = this.#showsNames && machine.root === '' && machine.host.system.ownAddress === undefined;
    const calm = this.#calmSample;
    if (context.isRegular && calm !== null && context.nowMs < calm.untilMs) {
      if (hasOwnUnits) await this.#unix.sample(context);
      return calm.connections;
    }
    const workloads = machine.inventory(scanIntervalMs).workloads() ?? [];
    const containers = new Map(workloads.flatMap(({ name, path }) => (isContainerUnit(name) ? [[path, name]] : [])));
    const [listed] = await Promise.all([
      listeners === null
        ? unknown('the listening ports cannot be read')
        : readConnections(machine, listeners, containers),
      hasOwnUnits ? this.#unix.sample(context) : undefined,
    ]);
    if (listed.ok ? listed.value.length > 0 : listed.isAbsent === true)
      noteBlindSpot(this.#context, 'client names and waits for outside servers', listed.ok ? null : listed.reason);
    const found = listed.ok ? listed.value : [];
    const host = this.#host;
    // The feature `dependencies` reports the failed attempts on a known edge, and learns a missing edge from the wait.
    const isReportedElsewhere = (attempt: Connection): boolean =>
      context.isKnownEdge(attempt) && !this.#unopenedPorts.has(attempt.port);
    const connections = (this.#showsNames ? found : found.map((connection) => ({ ...connection, unit: '' }))).filter(
      (connection) => connection.isOpening !== true || !isReportedElsewhere(connection),
    );
    // A list that has failed, or that has only a part of the connections, cannot show that a connection is gone.
    if (listed.ok && countSockets(machine) <= maxConnections) this.#lostConnections.update(connections, context);
    else this.#lostConnections.clear();
    if (listed.ok) {
      host.waits = host.judge.update(connections, context);
      this.#unopenedPorts = new Set([
        ...connections.flatMap(({ isOpening, port }) => (isOpening === true ? port : [])),
        ...host.waits.flatMap(({ port }) => (this.#unopenedPorts.has(port) ? port : [])),
      ]);
      host.calls = [];
      host.doubts = new Map();
      host.gap = null;
    } else if (listed.isAbsent === true && machine.host.system.ownAddress === undefined) {
      const ownInodes = readOwnInodes(machine);
      const tables: Tables = {
        directories: ['/proc/net'],
        unitAt: (port) => listeners?.get(port) ?? '',
        isCall: ({ inode }: TcpSocket) => !ownInodes.has(inode),
      };
      judgeServerEnds(host, await host.serverEnds.sample(tables, context.nowMs), tables, context);
    } else host.gap = listed.reason;
    host.gap ??= this.#unix.gap;
    const isCalm = host.gap === null && host.waits.length === 0 && host.judge.unitsWithUnusualWait.length === 0;
    const mayPause = context.isRegular && isCalm && host.judge.sampleCount >= minSamples;
    const pauseMs = mayPause ? Math.min(hostPause.maxMs, hostPause.msPerSocket * countSockets(machine)) : 0;
    this.#calmSample = pauseMs > hostPause.minMs ? { untilMs: context.nowMs + pauseMs, connections } : null;
    return connections;
  }

  /** Samples the examined containers and pods. A regular sample also renews the baselines of a few others. */
  async sampleNamespaces(context: SampleContext): Promise<void> {
    const { isRegular, isExamined, nowMs } = context;
    const directories = this.#directoriesByUnit();
    if (directories === null) {
      for (const place of this.#places.values()) place.gap = 'the control groups cannot be read';
      return;
    }
    this.#retireAbsentPlaces(directories);
    const present = [...directories].map(([unit, paths]) => {
      const place = this.#places.get(unit) ?? this.#newPlace(unit);
      this.#places.set(unit, place);
      return { unit, paths, place };
    });
    const others = isRegular ? present.filter(({ unit }) => !isExamined(unit)) : [];
    const isNew = ({ place }: { place: Place }): boolean =>
      place.judge.sampleCount < namespaceLimits.firstSamples || place.judge.isRelearning;
    const oldest = others.filter((other) => !isNew(other)).sort((a, b) => a.place.learnedAtMs - b.place.learnedAtMs);
    const examined = present.filter(({ unit }) => isExamined(unit));
    const count = Math.min(namespaceLimits.examined, examined.flatMap(({ paths }) => paths).length);
    const due = examined.filter(
      ({ place }) => nowMs - (place.examinedAtMs[2] ?? -Infinity) >= (count - 4) * namespaceLimits.pauseMs,
    );
    // The next sample of a service may be minutes away, so its episodes end together with its examination.
    for (const { unit, place } of present)
      if (!isExamined(unit) && place.examinedAtMs.length > 0) this.forgetWaits(unit);
    for (const { place } of due) place.examinedAtMs = [...place.examinedAtMs, nowMs].slice(-3);
    const wanted = [
      ...due,
      ...others.filter(isNew).sort((a, b) => a.place.judge.sampleCount - b.place.judge.sampleCount),
      ...oldest.slice(0, namespaceLimits.perMinute),
    ];
    let room: number = namespaceLimits.examined;
    const samples = wanted.map(async ({ unit, paths, place }) => {
      const fits = paths.length <= room;
      if (fits) room -= paths.length;
      const tables: Tables = { directories: paths, unitAt: () => unit, isCall: leavesNamespace };
      const sample = fits
        ? await place.serverEnds.sample(tables, nowMs)
        : unknown(`a sample reads at most ${namespaceLimits.examined} containers or pods`);
      judgeServerEnds(place, sample, tables, context);
      const [directory] = paths;
      const isLookedAt = directory !== undefined && fits && isContainerUnit(unit) && isExamined(unit);
      if (isLookedAt && (await this.#context.machine.sharedSockets.hasOutsideServer(directory)))
        place.gap ??= 'the server of a Unix socket that it uses is not visible';
      if (isRegular && fits) place.learnedAtMs = nowMs;
    });
    const hasContainers = present.some(({ unit }) => isContainerUnit(unit));
    await Promise.all([...samples, hasContainers ? this.#sharedUnix.sample(context) : undefined]);
  }

  /** A service that is gone keeps its baseline, because a deployment may bring the service back. */
  #retireAbsentPlaces(present: ReadonlyMap<string, unknown>): void {
    for (const [unit, place] of this.#places) {
      if (present.has(unit)) continue;
      Object.assign(place, { waits: [], calls: [] });
      if (this.#places.size <= namespaceLimits.owners) continue;
      this.#places.delete(unit);
      this.#baselines.forget(unit);
    }
  }

  /** Only the pods that listen at a port can keep clients waiting. */
  #directoriesByUnit(): Map<string, string[]> | null {
    const { machine, network, self } = this.#context;
    const { container, ownAddress } = machine.host.system;
    const pods = network.record(podEdgesKind, self.id);
    const servers = new Set(pods?.flatMap(({ owner, ports }) => (ports.length > 0 ? owner : [])));
    const hasContainers = this.#showsNames && container !== 'pod' && ownAddress === undefined;
    const containers = hasContainers ? machine.namespaces.ofContainers() : [];
    const runningPods = servers.size > 0 ? machine.namespaces.ofPods() : [];
    if (containers === null || runningPods === null) return null;
    const namespaces = [
      ...containers,
      ...runningPods
        .filter(({ owner }) => servers.has(owner))
        .map(({ owner, pid }) => ({ owner: workloadUnitOf(owner), pid })),
    ].filter(({ pid }) => hasSeparateNetwork(machine, pid));
    const groups = [...groupBy(namespaces, ({ owner }) => owner)];
    return new Map(groups.map(([unit, members]) => [unit, members.map(({ pid }) => `/proc/${pid}/net`)]));
  }

  #newPlace(name: string): Place {
    const serverEnds = new ServerEnds(this.#context.machine);
    return {
      judge: new WaitJudge(this.#baselines.open(name)),
      serverEnds,
      waits: [],
      calls: [],
      gap: null,
      doubts: new Map(),
      learnedAtMs: 0,
      examinedAtMs: [],
    };
  }
}

/** A failed sample must not enter the baseline, so the place keeps its last waits. */
function judgeServerEnds(place: Place, sample: Result<ServerEndSample>, tables: Tables, context: SampleContext): void {
  place.gap = sample.ok ? null : sample.reason;
  if (!sample.ok) return;
  const { connections, provenPorts, calls, allLatePorts } = sample.value;
  const waits = place.judge.update(connections, context);
  place.waits = waits.filter(({ port }) => provenPorts.has(port));
  place.calls = calls;
  const doubts = new Map<string, string>();
  // A lock does not change a pool whose connections are always late.
  for (const port of allLatePorts) doubts.set(tables.unitAt(port), 'its connections always look as if they waited');
  // Otherwise the client would be blamed if its own wait is confirmed one sample earlier than the wait at its server.
  for (const unit of place.judge.unitsWithUnusualWait) doubts.set(unit, 'a slow connection may be waiting or idle');
  for (const { unit } of place.waits) doubts.delete(unit);
  place.doubts = doubts;
}
