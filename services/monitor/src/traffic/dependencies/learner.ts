/**
 * Learns the edges of one client: the host, a container or the pods of a workload. Every network namespace is read in the
 * same way, from /proc/PID/net. Only the names of the ends differ (host-ends.ts, namespaces.ts).
 *
 * The table of a namespace costs about 10 ms, however few sockets it has, and its counters cost a hundredth of that. So the
 * counters are read often, and the table only while edges are being earned, when the counters show failures, and otherwise
 * at the client's pace.
 */
import type { Now } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature/feature.ts';
import {
  nextTurn,
  ownNamespace,
  readOwnInodes,
  readTcpSockets,
  socketsPerSlice,
  type TcpSocket,
} from '../../machine/connections.ts';
import { known, orUnknown, type Result, unknownIfUnread } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { Counters } from './counters.ts';
import type { Edge, EdgeLedger, EdgeScan } from './edges.ts';
import { type Flows, FlowSorter } from './flows.ts';

export type LearnerContext = Pick<FeatureContext, 'clock' | 'scheduler' | 'random'> & { readonly machine: Machine };

/** One reading of the table of a namespace. */
export interface Scan extends Flows {
  /** Such as `/proc/4711/net`. */
  readonly directory: string;
  readonly sockets: readonly TcpSocket[];
  /** The sockets of this Starling process. */
  readonly ownInodes: ReadonlySet<string>;
  readonly counters: Counters;
  /** The last time at which the counters showed no trouble. */
  readonly calmAtMs: number;
  readonly nowMs: number;
  readonly wallMs: number;
}

export type NamedScan = Omit<EdgeScan, 'nowMs' | 'wallMs' | 'refusedSinceMs' | 'hasTimeouts'>;

/** Names the ends of a client's connections, and supplies what only these names can tell. */
export interface Ends {
  readonly edges: EdgeLedger;
  name(scan: Scan): NamedScan | Promise<NamedScan>;
  /** @param doubtful the edges whose servers may refuse connections, although they do not say that they are down */
  onEdges(scan: Scan, named: EdgeScan, doubtful: readonly Edge[]): void | Promise<void>;
  /** Returns the number of this process's own connections that were refused since the previous call. */
  takeOwnRefusals?(): number;
  /** True while a port of the client has a fault, whose rates must not become usual. */
  readonly hasPortFault?: boolean;
  /** Returns true while a question is open that only frequent scans can answer. */
  needsScans?(now: Now): boolean;
  /** True if nobody needs a scan of a client that has no connections. */
  readonly mayRest?: boolean;
}

/** How much CPU time a client gets. A machine has one host, but may have a hundred pods. */
export interface Pace {
  /** Calm counters are read this often. */
  readonly countersMs: number;
  /** Returns the time between two scans of a client whose edges are known and work. */
  calmPauseMs(): number;
  /** Rising counters and requests for a cause may start this many extra scans. */
  readonly extraScans: number;
  /** The number of extra scans that each regular scan restores. */
  readonly restoredScans: number;
  /** True if extra scans may also run between two ticks, and while a failure is already known. */
  readonly isEager: boolean;
}

export const learnerLimits = {
  tickMs: 15_000,
  minPauseMs: 60_000,
  /** A socket costs about 6 µs in each scan, so this pause keeps the scans of a large table at 0.03 % of a core. */
  pauseMsPerSocket: 20,
  /** A new client is scanned each minute this many times, and then for as long as an edge is being earned. */
  learningScans: 4,
} as const;

export class Learner {
  readonly #context: LearnerContext;
  readonly #ends: Ends;
  readonly #pace: Pace;
  readonly #onScan: (result: Result<unknown>) => void;
  /** The counters of each namespace, by its directory in /proc. */
  #counters = new Map<string, Counters>();
  #ticksSinceRead = Number.POSITIVE_INFINITY;
  #ticksSinceScan = Number.POSITIVE_INFINITY;
  #calmAtMs = Number.NEGATIVE_INFINITY;
  #isCalm = true;
  #socketCount = 0;
  #learningScans: number = learnerLimits.learningScans;
  #extraScans: number;
  /** The kernel's count of opened connections at the last scan that found no connection; otherwise null. */
  #openedWhenEmpty: number | null = null;
  #isWanted = false;
  #isScanning = false;

  /** @param onScan called after each scan, also if the table could not be read */
  constructor(context: LearnerContext, ends: Ends, pace: Pace, onScan: (result: Result<unknown>) => void) {
    this.#context = context;
    this.#ends = ends;
    this.#pace = pace;
    this.#onScan = onScan;
    this.#extraScans = pace.extraScans;
  }

  /** Returns the counters of a namespace, and starts to follow that namespace if it is new. */
  countersOf(directory: string): Counters {
    const counters = this.#counters.get(directory) ?? new Counters();
    this.#counters.set(directory, counters);
    return counters;
  }

  /** Keeps the next scans a minute apart, so that an edge can be earned. */
  keepLearning(): void {
    this.#learningScans = Math.max(this.#learningScans, 2);
  }

  /** Scans soon, because a finding that the client may explain awaits its cause. */
  lookForCause(): void {
    if (!this.#pace.isEager) this.#isWanted = true;
    else if (this.#extraScans >= 1) {
      this.#extraScans--;
      // A connection needs a few seconds of retransmissions before it counts as stuck.
      for (const delayMs of [0, 6_000]) this.#scanAfter(delayMs);
    }
  }

  /**
   * Reads the counters of the client's namespaces, and scans one of the namespaces if that is due. Call this method once
   * in each `learnerLimits.tickMs`.
   */
  // oxlint-disable-next-line complexity
  async tick(directories: readonly string[]): Promise<void> {
    const { clock, random } = this.#context;
    const { tickMs } = learnerLimits;
    const ends = this.#ends;
    const pace = this.#pace;
    const { edges } = ends;
    const { monotonicMs: nowMs, wallMs } = clock.now();
    if (directories.some((directory) => !this.#counters.has(directory))) this.keepLearning();
    this.#counters = new Map(directories.map((directory) => [directory, this.countersOf(directory)]));
    const hasFault = edges.all.some(({ failure }) => failure !== null) || ends.hasPortFault === true;
    const isDue = ++this.#ticksSinceScan * tickMs >= this.#pauseMs(hasFault);
    const isIdle = this.#openedWhenEmpty !== null && ends.mayRest === true && edges.all.length === 0;
    const areCountersDue = ++this.#ticksSinceRead * tickMs >= pace.countersMs || !this.#isCalm || this.#isWanted;
    if (!areCountersDue || (isIdle && !isDue)) return;

    const [directory, counters] = this.#readCounters(nowMs, hasFault) ?? [];
    const isSurging = counters?.isSurging === true;
    const isWanted = this.#isWanted;
    this.#isWanted = false;
    this.#isCalm = !isSurging && !hasFault;
    const isSuspicious = edges.hasNewFailure(wallMs) || ends.needsScans?.(clock.now()) === true;
    const wantsExtra = isWanted || (isSurging && (pace.isEager || !hasFault));
    const isExtra = !isDue && !isSuspicious && wantsExtra && edges.earned.length > 0 && this.#extraScans >= 1;
    if (isIdle && counters?.opened === this.#openedWhenEmpty) this.#ticksSinceScan = 0;
    else if (directory !== undefined && (isDue || isSuspicious || isExtra)) {
      this.#extraScans = Math.min(pace.extraScans, this.#extraScans + (isDue ? pace.restoredScans : -Number(isExtra)));
      if (isDue) this.#learningScans = Math.max(0, this.#learningScans - 1);
      // A second scan at a random moment catches a client whose short attempts always fall between two ticks.
      if (pace.isEager && (isExtra || edges.hasNewFailure(wallMs))) this.#scanAfter(2_000 + 11_000 * random());
      await this.#scan(directory, isDue || pace.isEager);
    }
    if (this.#isCalm) this.#calmAtMs = nowMs;
  }

  #pauseMs(hasFault: boolean): number {
    const { minPauseMs, pauseMsPerSocket } = learnerLimits;
    const calmPauseMs = hasFault || this.#learningScans > 0 ? 0 : this.#pace.calmPauseMs();
    return Math.max(minPauseMs, this.#socketCount * pauseMsPerSocket, calmPauseMs);
  }

  /** Returns the namespace that is most worth a scan: the first whose counters surge, or else the first that exists. */
  #readCounters(nowMs: number, hasFault: boolean): [string, Counters] | undefined {
    const { machine } = this.#context;
    this.#ticksSinceRead = 0;
    const living = [...this.#counters].filter(([directory, counters]) => {
      const ownRefusals = this.#ends.takeOwnRefusals?.() ?? 0;
      return orUnknown(() => counters.read(machine, directory, nowMs, ownRefusals, hasFault)) !== false;
    });
    return living.find(([, counters]) => counters.isSurging) ?? living[0];
  }

  #scanAfter(delayMs: number): void {
    this.#context.scheduler.after(delayMs, () => this.#scan([...this.#counters.keys()][0] ?? ownNamespace, true));
  }

  async #scan(directory: string, delaysNextScan: boolean): Promise<void> {
    if (this.#isScanning) return;
    this.#isScanning = true;
    const counters = this.countersOf(directory);
    const result = await this.#updateEdges(directory, counters)
      .then(known, unknownIfUnread)
      .finally(() => (this.#isScanning = false));
    const scan = result.ok ? result.value : null;
    if (delaysNextScan) this.#ticksSinceScan = 0;
    this.#socketCount = scan?.sockets.length ?? 0;
    this.#openedWhenEmpty = scan?.incoming.length === 0 && scan.outgoing.length === 0 ? counters.opened : null;
    this.#onScan(result);
  }

  /**
   * Returns null if the namespace has no table.
   * @throws ReadError
   */
  async #updateEdges(directory: string, counters: Counters): Promise<Scan | null> {
    const { machine, clock } = this.#context;
    const sockets = await readTcpSockets(machine, directory);
    if (sockets === null) return null;
    const { monotonicMs: nowMs, wallMs } = clock.now();
    // A process can read the settings only of its own namespace.
    const isOwn = directory === ownNamespace;
    const ownInodes = isOwn ? readOwnInodes(machine) : new Set<string>();
    const clientPorts = isOwn ? machine.read('/proc/sys/net/ipv4/ip_local_port_range') : '';
    const sorter = new FlowSorter(sockets, ownInodes, Number.parseInt(clientPorts, 10) || undefined);
    for (let start = 0; start < sockets.length; start += socketsPerSlice) {
      sorter.add(sockets.slice(start, start + socketsPerSlice));
      if (sockets.length > socketsPerSlice) await nextTurn(machine);
    }
    const scan: Scan = {
      ...sorter.flows,
      directory,
      sockets,
      ownInodes,
      counters,
      calmAtMs: this.#calmAtMs,
      nowMs,
      wallMs,
    };
    const named: EdgeScan = {
      ...(await this.#ends.name(scan)),
      nowMs,
      wallMs,
      refusedSinceMs: counters.refusals.sinceMs,
      hasTimeouts: counters.timeouts.sinceMs !== null,
    };
    await this.#ends.onEdges(scan, named, this.#ends.edges.update(named));
    return scan;
  }
}
