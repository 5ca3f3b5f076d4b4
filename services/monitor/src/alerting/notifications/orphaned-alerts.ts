/**
 * Lets a new sender end the alerts that a lost sender has left open (PROTOCOL 7.13).
 *
 * Only the senders publish the message counters, and the network drops these records when it forgets the senders. So every
 * other node stores the odd counters, which stand for open alerts. While no sender runs, these alerts are orphans. The next
 * sender fetches their counters from its peers, finds their problems in its incident log, and continues these problems as it
 * continues its own problems after a restart.
 *
 * For example, web-1 sends "shop is down" and dies. The shop recovers, and the owner replaces web-1 by web-4. web-4 then sends
 * "Resolved: shop works again".
 *
 * @clause 7.13 Open alerts
 * The state `open-alerts.json` has the odd numbers (4.10) that a node without receivers knew when no sender last ran,
 * until five minutes after that time. A sender takes the numbers of any one copy, and continues the problems that its
 * incident log has for them.
 */
import { minuteMs } from '@starling/contract';
import { type EngineEvent, toHex } from '@starling/gossip';
import { type State, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { isTransient } from '../../core/findings/finding-kinds.ts';
import type { LoggedIncident } from '../../core/incidents/incident.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import type { KnownProblem } from './known-problem.ts';
import { type CountsByKey, keyOf, ToldCounts } from './told-counts.ts';

type Context = FeatureContext & Needs<'handOver' | 'loggedIncidents'>;

export const openAlertsFile: StateDeclaration<CountsByKey> = {
  name: 'open-alerts.json',
  maxBytes: 65_536,
  content: 'counters of open alerts',
  schema: stored.map(stored.integer),
};

const maxCounters = 1_024;
/** A new sender has fetched the counters and the incidents from its peers within this time. */
const handoverMs = 5 * minuteMs;
const intervalMs = 15_000;

/** What a sender takes over from the lost senders. */
export interface Orphans {
  readonly counts: CountsByKey;
  /** The problems that may have ended while no sender ran. A cause comes before its victims. */
  readonly problems: readonly KnownProblem[];
}

export class OrphanedAlerts {
  readonly #context: Context;
  readonly #state: State<CountsByKey>;
  readonly #isSender: boolean;
  readonly #counts = new ToldCounts();
  /** The odd counters of the last moment without a sender. They are dropped some minutes after that moment. */
  #orphans: CountsByKey = {};
  #orphanedAtMs = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** True if this node has stored counters before it became a sender, until it has taken these counters over. */
  #hasStoredCounts: boolean;
  /** The latest entry of each orphan in the incident log, by the key of its finding. */
  readonly #entries = new Map<string, LoggedIncident>();
  #examined = new WeakSet<LoggedIncident>();

  private constructor(context: Context, state: State<CountsByKey>, isSender: boolean) {
    this.#context = context;
    this.#state = state;
    this.#isSender = isSender;
    this.#counts.onDelivered(oddOf(Object.entries(state.loaded ?? {})), this.#nowMs);
    this.#hasStoredCounts = this.#counts.version > 0;
  }

  static async open(context: Context, isSender: boolean): Promise<OrphanedAlerts> {
    const alerts = new OrphanedAlerts(context, await context.state(openAlertsFile), isSender);
    if (!isSender)
      context.network.onRecord(notificationsKind, (_sender, notified) =>
        alerts.#learn(Object.fromEntries(notified.map(({ key, count }) => [toHex(key), count]))),
      );
    context.handOver(openAlertsFile, {
      current: () => alerts.#orphans,
      adopt: (copies) => {
        for (const copy of copies) alerts.#learn(oddOf(Object.entries(copy)));
        if (isSender && copies.some((copy) => Object.keys(copy).length > 0)) alerts.#noteOrphans();
      },
    });
    return alerts;
  }

  onEvent(event: EngineEvent): void {
    const { network } = this.#context;
    const isOfSender = event.type === 'member-changed' && network.record(notificationsKind, event.origin) !== undefined;
    const isDue = event.type === 'views-compared' && this.#nowMs - this.#checkedAtMs >= intervalMs;
    if (!isOfSender && !isDue) return;
    this.#checkedAtMs = this.#nowMs;
    if (this.#nowMs - this.#orphanedAtMs > handoverMs) this.#orphans = {};
    if (!this.#isSender && this.#counts.version > 0 && !this.#hasOtherSender) this.#noteOrphans();
  }

  /** Call this method only on a sender that has caught up with the network. */
  current(): Orphans {
    if (this.#hasStoredCounts) {
      this.#hasStoredCounts = false;
      if (!this.#hasOtherSender) this.#noteOrphans();
      this.#save({});
    }
    return { counts: this.#orphans, problems: Object.keys(this.#orphans).length === 0 ? [] : this.#endedProblems() };
  }

  #endedProblems(): KnownProblem[] {
    for (const entry of this.#context.loggedIncidents()) {
      const { finding, startMs } = entry;
      const isOrphan = !this.#examined.has(entry) && !isTransient(finding) && keyOf(finding) in this.#orphans;
      if (isOrphan && startMs >= (this.#entries.get(finding.key)?.startMs ?? 0)) this.#entries.set(finding.key, entry);
      this.#examined.add(entry);
    }
    const isVictim = ({ finding }: LoggedIncident): number => Number(finding.causeKey !== undefined);
    return [...this.#entries.values()]
      .filter(({ outcome }) => outcome !== 'open')
      .sort((a, b) => isVictim(a) - isVictim(b))
      .map(({ id, finding, toldTitle }) => ({
        finding,
        incidentId: finding.incident ?? id,
        causeKey: finding.causeKey,
        title: toldTitle,
      }));
  }

  #learn(counts: CountsByKey): void {
    const { version } = this.#counts;
    this.#counts.onDelivered(counts, this.#nowMs);
    if (!this.#isSender && this.#counts.version !== version) this.#save(this.#openCounts);
  }

  #noteOrphans(): void {
    this.#orphans = this.#openCounts;
    this.#orphanedAtMs = this.#nowMs;
    this.#entries.clear();
    this.#examined = new WeakSet();
  }

  #save(counts: CountsByKey): void {
    this.#state.track(() => counts);
    void this.#state.save();
  }

  get #openCounts(): CountsByKey {
    return oddOf(this.#counts.notified.map(({ key, count }) => [toHex(key), count]));
  }

  /** A suspect sender does not count, because the last node of a network keeps all other nodes as suspects. */
  get #hasOtherSender(): boolean {
    const { self, network } = this.#context;
    return network
      .statuses()
      .some((node) => node.id !== self.id && node.state === 'alive' && network.record(notificationsKind, node.id));
  }

  get #nowMs(): number {
    return this.#context.clock.now().monotonicMs;
  }
}

/** Returns the newest counters that are valid and odd. */
function oddOf(counters: readonly (readonly [string, number])[]): CountsByKey {
  const isOpen = ([key, count]: readonly [string, number]): boolean =>
    /^[0-9a-f]{16}$/.test(key) && count < 2 ** 28 && count % 2 === 1;
  return Object.fromEntries(counters.filter(isOpen).slice(-maxCounters));
}
