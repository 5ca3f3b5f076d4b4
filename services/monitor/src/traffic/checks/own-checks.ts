/**
 * Runs this node's share of the service checks: works out which checks are assigned to the node, and publishes and
 * saves their results.
 */
import { isDeepStrictEqual } from 'node:util';
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { type Finding, startMsOf } from '@starling/monitor/api';
import { canonicalIp, type Task } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type FinderView, finderViewOf, type FindingDraft } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { PolicyInForce } from '../../core/policy/policy.ts';
import type { TestTimeOf } from '../../core/causes/harm-search.ts';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import { withExpiredCertificates } from '../../records/expired-certificates.ts';
import { Assigner, type Assignment } from './assignment.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { Availability, type Histories, type MonthTotals } from './availability.ts';
import { hasUnnamedSites } from '../entrances/entrance-findings.ts';
import { EntranceVerdicts } from '../entrances/entrance-verdicts.ts';
import { innerNameOf, withReachedSites } from '../entrances/inner-probes.ts';
import { checkFindings, outsideVerdicts } from './findings.ts';
import type { OwnEntrances } from '../entrances/own-entrances.ts';
import type { PublicSites } from '../entrances/public-sites.ts';
import { VerdictMemory } from './verdict-memory.ts';
import { type EarlierVote, Prober, type CheckProberOptions } from './prober.ts';
import { probeFromSide } from './own-line.ts';
import { isServedOnlyHere } from './own-sites.ts';
import { type Side, sideOf } from '../../records/side.ts';
import { RaisedRates } from './raised-rates.ts';
import {
  type CheckQuality,
  checkQualityKind,
  errorPagesKind,
  type SpanName,
  type Totals,
  hostedChecksKind,
  lastPassesKind,
  votesKind,
} from './record.ts';
import { maxChecks } from '../../core/policy/limits.ts';
import { maxListedEntrances } from '../../records/entrances/record.ts';
import type { State } from '@starling/telemetry/records';
import { OwnDelay } from '../../core/verdicts/own-delay.ts';
import type { SavedVotes } from './saved-votes.ts';
import { SiteTimelines } from './site-timelines.ts';
import { SteadyVotes } from './steady-votes.ts';
import { hasSeveralDomains, isCutOff } from './uplink.ts';
import { findQuality, findVote, type CheckVerdict, roundMsOf, verdictsOf } from './verdicts.ts';

export interface OwnChecksOptions extends Needs<
  'policy' | 'lastFindings' | 'lastGraph' | 'lookForCause' | 'publish' | 'clock' | 'scheduler'
> {
  readonly self: Pick<FeatureContext['self'], 'id'>;
  readonly network: Pick<FeatureContext['network'], 'asOf' | 'statuses' | 'record'>;
  readonly probe: CheckProberOptions['probe'];
  /** Returns the IP addresses of this machine, without the loopback addresses. */
  readonly ownAddresses: () => readonly string[];
  readonly saved: State<SavedVotes>;
  readonly savedAvailability: State<Histories>;
  /** Absent if this node requests no entrances. */
  readonly entrances?: OwnEntrances | undefined;
  /** Absent without the owner's consent. */
  readonly publicSites?: PublicSites | undefined;
}

/**
 * After a start or a new policy, wait this long to hear from the other nodes before assigning checks. Without the wait,
 * this node would think itself alone and probe every check.
 */
const settleMs = 2_000;
/** Unchanged check results are published again after this time, so that other nodes do not consider them stale. */
const refreshMs = 55_000;
/** Check results that change within this time are published together in one message. */
const batchMs = 250;
/** The other outside checks get at most one extra probe in this time. */
const uplinkTestMs = 300_000;
const newWarningMs = 180_000;
const maxSubjectsBelow = 2_000;

export class OwnChecks {
  readonly #options: OwnChecksOptions;
  readonly memory = new VerdictMemory();
  readonly timelines: SiteTimelines;
  readonly availability: Availability;
  readonly #assigner = new Assigner();
  /** The findings and the graph both ask for the verdicts of one view. */
  readonly #verdictsByView = new WeakMap<FinderView, CheckVerdict[]>();
  readonly #entranceVerdicts = new EntranceVerdicts();
  readonly #steadyVotes: SteadyVotes;
  readonly #ownDelay: OwnDelay;
  readonly #prober: Prober;
  #policy: PolicyInForce | null = null;
  #nodes: readonly NodeStatus[] = [];
  #assignment: Assignment = new Map();
  /** The checks of the policy that are assigned to this node. */
  #assigned: readonly ServiceCheck[] = [];
  #lastVerdicts: readonly CheckVerdict[] = [];
  #qualities: readonly CheckQuality[] = [];
  /** The names of the inner probes of the checks that are down. */
  #publicOutages: ReadonlySet<string> = new Set();
  #outsideProbedAtMs = Number.NEGATIVE_INFINITY;
  #settledAtMs = 0;
  #isAssignmentStale = false;
  #wasAlone = false;
  #side: Side | null = null;
  #isTracked = false;
  #isAvailabilityTracked = false;
  #hostedChecks: readonly number[] = [];
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #batch: Task | undefined;
  #isBatchUrgent = false;
  #confirmation: Task | undefined;

  constructor(options: OwnChecksOptions) {
    const { clock, scheduler, publish, policy, entrances, publicSites } = options;
    const saved = options.saved.loaded;
    this.#options = options;
    this.availability = new Availability(options.savedAvailability.loaded);
    this.timelines = new SiteTimelines(this.availability);
    this.#ownDelay = new OwnDelay(options);
    this.#steadyVotes = new SteadyVotes(options);
    const raisedRates = new RaisedRates();
    this.#prober = new Prober({
      clock,
      scheduler,
      probe: (check) => {
        if (publicSites?.owns(check) === true) return publicSites.probe(check);
        if (entrances?.owns(check) === true) return entrances.probe(check.name);
        return this.#side === null ? options.probe(check) : probeFromSide(check, this.#side, this.#prober, options);
      },
      turnDelayMs: (check) => (entrances?.owns(check) === true ? entrances.turnDelayMs(check.name) : null),
      isPublished: (check) => entrances?.owns(check) !== true || entrances.isListed(check.name),
      mayRaiseRate: (check, suspicion) =>
        entrances?.owns(check) !== true || raisedRates.take(check.name, suspicion, clock.now().monotonicMs),
      earlierVoteOf: (check) => this.#earlierVoteOf(check),
      onOutcome: (isNews, check) =>
        isNews ? this.#publishSoon(!this.#isBehindDeadController(check)) : this.#publish(false),
      // An urgent record makes every node recompute its findings, and an overload changes the quality of many entrances.
      onQuality: (check, { slow }) => {
        if (entrances?.owns(check) !== true) return this.#publishSoon(true);
        entrances.setSlow(check.name, slow !== null);
        this.#publish(false);
      },
      onPass: (check) => {
        if (this.#publishesPasses(check)) this.#publishSoon(true);
      },
      onResolverFailure: () => options.lookForCause([parseSubject(subjectId('resolver', options.self.id))]),
      ownDelay: this.#ownDelay,
    });
    if (entrances !== undefined) {
      entrances.onChange = (): void => this.#setChecks(true);
      entrances.onDue = (name): void => this.probeSoon(name);
    }
    // Tell the other nodes at once which checked services run on this machine. If the machine has just rebooted, the
    // other nodes can then attribute these services' failures to the reboot.
    this.#publishHostedChecks();
    // Publish the check results from before the restart with the outcome `pending`, so that only their TLS certificate
    // dates count. Without these dates, a certificate expiry warning would resolve and then fire again.
    if (saved === null || saved.votes.length === 0 || (policy() === null && entrances === undefined)) return;
    // A pending vote with a status would mean a body that cannot be decoded (wording.ts).
    const votes = saved.votes.map((vote) => ({ ...vote, outcome: 'pending' as const, status: 0 }));
    publish(votesKind, { ...saved, votes });
  }

  /** Counts the time for which this machine was off. The result is saved at once, since the next boot may follow soon. */
  countTimeOff(uptimeMs: number): void {
    const { wallMs } = this.#options.clock.now();
    if (!this.timelines.countTimeOff(Math.round(wallMs - uptimeMs), wallMs)) return;
    this.#trackAvailability();
    void this.#options.savedAvailability.save();
  }

  get isProbing(): boolean {
    return this.#prober.size > 0;
  }

  /** Returns the names of the checks that this node probes and publishes. */
  get names(): readonly string[] {
    return this.#prober.names;
  }

  get results(): Prober['results'] {
    return this.#prober.results.filter(({ check }) => this.#options.publicSites?.owns(check) !== true);
  }

  verdicts(view: FinderView): CheckVerdict[] {
    const known = this.#verdictsByView.get(view);
    if (known !== undefined) return known;
    const policy = this.#options.policy();
    const typed = policy === null || policy.checks.length === 0 ? [] : [...this.#assigner.assign(policy, view)];
    const typedNames = new Set(typed.map(([{ name }]) => name));
    const entrances = this.#entranceVerdicts.evaluate(view).filter(({ check }) => !typedNames.has(check.name));
    const verdicts = withReachedSites([...verdictsOf(new Map(typed), view), ...entrances]);
    this.#verdictsByView.set(view, verdicts);
    return verdicts;
  }

  findings(view: FinderView): FindingDraft[] {
    const verdicts = (this.#lastVerdicts = this.verdicts(view));
    const now = this.#options.clock.now();
    this.#side = sideOf(view);
    this.memory.update(verdicts, now.monotonicMs);
    const listed = verdicts.slice(0, maxChecks + maxListedEntrances);
    this.timelines.update(listed, view, now, (verdict) => isServedOnlyHere(verdict, view));
    if (verdicts.length > 0) this.#trackAvailability();
    // Save a new check at once, so that this node knows after a power cut which time it has missed.
    if (this.availability.takeHasNewCheck()) void this.#options.savedAvailability.save();
    this.#probeInside(verdicts);
    this.#testUplink(outsideVerdicts(verdicts, view), now);
    // The findings of all features are complete only after this call.
    if (this.#options.entrances !== undefined && this.#prober.hasAllowedOutage)
      this.#confirmation ??= this.#options.scheduler.after(batchMs, () => {
        this.#confirmEntrances();
        this.#confirmation = undefined;
      });
    return checkFindings(verdicts, view, this.memory);
  }

  /** Returns true for an entrance that the finding about its dead controller already counts among the "other sites". */
  #isBehindDeadController({ name }: ServiceCheck): boolean {
    const path = this.#options.entrances?.unreachedControllerPath(name);
    return path !== undefined && hasUnnamedSites(path, this.#lastVerdicts);
  }

  /** When the check of a public name goes down, asks its router at once, so that the first message has that answer. */
  #probeInside(verdicts: readonly CheckVerdict[]): void {
    const known = this.#publicOutages;
    this.#publicOutages = new Set(
      verdicts.flatMap(({ check, state }) => (state === 'down' ? (innerNameOf(check) ?? []) : [])),
    );
    for (const name of this.#publicOutages) if (!known.has(name)) this.#prober.probeSoon(name);
  }

  /** When one outside service stops answering, probes the others at once, so that a dead uplink is known in time. */
  #testUplink(outside: readonly CheckVerdict[], { wallMs, monotonicMs }: Now): void {
    if (monotonicMs - this.#outsideProbedAtMs < uplinkTestMs) return;
    const isNewlyCutOff = ({ check, failing }: CheckVerdict): boolean =>
      failing.some((place) => isCutOff(place) && wallMs - place.sinceMs < roundMsOf(check));
    if (!outside.some(isNewlyCutOff) || !hasSeveralDomains(outside)) return;
    this.#outsideProbedAtMs = monotonicMs;
    for (const verdict of outside) if (!isNewlyCutOff(verdict)) this.#prober.probeSoon(verdict.check.name);
  }

  totalsOf(name: string): Readonly<Record<SpanName, Totals>> {
    const over = (span: SpanName): Totals => this.availability.totalsOf(name, span, this.#options.clock.now().wallMs);
    return { day: over('day'), month: over('month'), year: over('year') };
  }

  monthsOf(name: string): MonthTotals[] {
    return this.availability.monthsOf(name);
  }

  /** Probes the checks above a new fault soon, to learn whether the fault does harm. */
  lookForHarm(testTimeOf: TestTimeOf): void {
    const { id } = this.#options.self;
    this.#prober.probeAfter(({ name, isOnEachNode, machine, entrance, target }) => {
      const testTimeMs = testTimeOf(subjectId('check', isOnEachNode ? id : '', name));
      // The name in the URL may be an alias of a member, so a closed port of that number may take the check down (graph.ts).
      const mayBeAlias = !isOnEachNode && machine === null && entrance === undefined;
      return testTimeMs ?? (mayBeAlias ? testTimeOf(subjectId('port', '', String(target.port))) : null);
    });
  }

  /** Probes a check now, because another prober has got another result. */
  probeSoon(name: string): void {
    this.#prober.probeSoon(name);
  }

  onMembersChanged(): void {
    this.#isAssignmentStale = true;
    this.#updatePublicSites();
  }

  #updatePublicSites(): void {
    const dueNames = this.#options.publicSites?.update() ?? null;
    if (dueNames === null) return;
    this.#setChecks(false);
    for (const name of dueNames) this.#prober.probeSoon(name);
  }

  /**
   * Reassigns the checks and republishes their results when due. Call this method with each measurement. `isThorough`
   * recomputes the assignment even if no node has joined or left.
   */
  update(isThorough: boolean, isOverloaded = false): void {
    this.#ownDelay.isOverloaded = isOverloaded;
    const { monotonicMs } = this.#options.clock.now();
    const policy = this.#options.policy();
    if (policy !== this.#policy) {
      this.#policy = policy;
      this.#settledAtMs = monotonicMs + settleMs;
      this.#isAssignmentStale = true;
    }
    const isAlone = this.#options.network.asOf().cutOffSince !== undefined;
    this.#isAssignmentStale ||= isAlone || this.#wasAlone;
    this.#wasAlone = isAlone;
    this.#options.entrances?.update();
    this.#updatePublicSites();
    const hasTypedChecks = (policy?.checks.length ?? 0) + this.#assigned.length + this.#hostedChecks.length > 0;
    if (hasTypedChecks && (this.#isAssignmentStale || isThorough) && monotonicMs >= this.#settledAtMs) this.#assign();
    if (!this.isProbing) return;
    this.#followSuspicions();
    if (monotonicMs - this.#publishedAtMs >= refreshMs) this.#publish(false, this.#assigned.length === 0);
  }

  /** A failing entrance need not wait once a fault below it is being announced, so that the first message names its victim. */
  #confirmEntrances(): void {
    const { entrances, lastFindings, lastGraph, self, clock } = this.#options;
    if (entrances === undefined) return;
    const { wallMs } = clock.now();
    let faults: readonly string[] | undefined;
    this.#prober.endAllowedOutages((check) => {
      if (!entrances.owns(check) || !entrances.isListed(check.name)) return false;
      faults ??= lastFindings().flatMap((finding) => (confirmsOutage(finding, wallMs) ? (finding.about ?? []) : []));
      if (faults.length === 0) return false;
      const below = lastGraph().reachableFrom(
        [subjectId('check', check.isOnEachNode ? self.id : '', check.name)],
        maxSubjectsBelow,
      );
      return faults.some((subject) => below.has(subject));
    });
  }

  /** Raises the rate of the checks that another of their probers finds unreliable, so that a majority can decide. */
  #followSuspicions(): void {
    const { network, self } = this.#options;
    for (const [check, { regular }] of [...this.#assignment, ...(this.#options.entrances?.assignment ?? [])]) {
      if (check.isOnEachNode || !regular.includes(self.id)) continue;
      const others = regular.filter((id) => id !== self.id).map((id) => network.record(checkQualityKind, id));
      const suspicion = others.map((record) => findQuality(record, check)).find((entry) => entry?.quality.unreliable);
      if (suspicion !== undefined) this.#prober.suspect(check.name, suspicion.failure);
    }
  }

  #assign(): void {
    const { network, self } = this.#options;
    // Wait while this node is still learning about the network: knowing too few nodes, it would take on too many
    // checks.
    if (network.asOf().catchingUpSince !== undefined) return;
    this.#isAssignmentStale = false;
    this.#nodes = withExpiredCertificates({ asOf: network.asOf(), nodes: network.statuses() }).nodes;
    const record: FinderView['record'] = (kind, node) => network.record(kind, node);
    const view = { asOf: currentViewOf(network).asOf, nodes: this.#nodes, record };
    this.#assignment = this.#policy ? this.#assigner.assign(this.#policy, view) : new Map();
    // Evaluate the checks for which this node is the standby prober. A standby prober runs a check only while the
    // regular probers in two zones disagree about it.
    const reserves = new Map([...this.#assignment].filter(([, { standby }]) => standby === self.id));
    const verdicts =
      reserves.size === 0
        ? []
        : verdictsOf(reserves, finderViewOf({ asOf: network.asOf(), nodes: this.#nodes, record }));
    this.#assigned = [
      ...[...this.#assignment].flatMap(([check, { regular }]) => (regular.includes(self.id) ? check : [])),
      ...verdicts.flatMap(({ check, places }) => (places.some(({ node }) => node.id === self.id) ? check : [])),
    ];
    this.#setChecks(false);
    this.#publishHostedChecks();
  }

  #setChecks(mustPublish: boolean): void {
    const entrances = this.#options.entrances?.checks ?? [];
    const typed = this.#assigned.filter(({ name }) => !entrances.some((other) => other.name === name));
    // The record has room for no more votes than the typed checks and the listed entrances can have.
    const room = maxChecks - typed.length + Math.max(0, maxListedEntrances - entrances.length);
    const own = [...typed, ...entrances, ...(this.#options.publicSites?.checks ?? []).slice(0, room)];
    if (this.#prober.setChecks(own) || mustPublish) this.#publish(false);
    if (own.length > 0) this.#trackVotes();
  }

  #publishHostedChecks(): void {
    const checks = (this.#options.policy()?.checks ?? []).filter(({ target }) => /^[\d.]+$|:/.test(target.host));
    const addresses = checks.length === 0 ? [] : this.#options.ownAddresses().map(canonicalIp);
    this.#hostedChecks = checks
      .filter(({ target }) => addresses.includes(canonicalIp(target.host)))
      .map(({ id }) => id);
    this.#options.publish(hostedChecksKind, this.#hostedChecks);
  }

  /**
   * Returns the last known result of a check that this node is about to start, so that the check's history continues.
   * The result was either saved before a restart, or published by the node that ran the check before.
   */
  #earlierVoteOf(check: ServiceCheck): EarlierVote | undefined {
    const { network, self } = this.#options;
    const saved = this.#options.saved.loaded;
    const savedVote = saved?.votes[saved.names.indexOf(check.name)];
    const earlier: EarlierVote[] =
      saved && savedVote
        ? [
            {
              vote: savedVote,
              atMs: saved.atMs,
              quality: findQuality(saved.qualities, check),
              pass: saved.passes?.find((pass) => pass.check === check.id),
            },
          ]
        : [];
    const probers = this.#assignment.get(check)?.regular ?? [];
    const ownZone = zoneOf(this.#nodes.find(({ id }) => id === self.id)?.labels ?? {});
    for (const { id, labels } of check.isOnEachNode ? [] : this.#nodes) {
      const record = zoneOf(labels) === ownZone && !probers.includes(id) ? network.record(votesKind, id) : undefined;
      const vote = record && findVote(record, check);
      if (record && vote)
        earlier.push({ vote, atMs: record.atMs, quality: findQuality(network.record(checkQualityKind, id), check) });
    }
    return earlier.sort((a, b) => b.atMs - a.atMs)[0];
  }

  /** Returns true if each pass of a check is evidence, because the site's other probes fail or are silent. */
  #publishesPasses(check: ServiceCheck): boolean {
    return this.#publicOutages.has(check.name) || this.#options.publicSites?.isUnwatchedInside(check) === true;
  }

  #publishSoon(isUrgent: boolean): void {
    this.#isBatchUrgent = isUrgent || (this.#batch !== undefined && this.#isBatchUrgent);
    this.#batch ??= this.#options.scheduler.after(batchMs, () => {
      this.#batch = undefined;
      this.#publish(this.#isBatchUrgent);
      return this.#options.saved.save();
    });
  }

  /** @param isRoutine lets the votes wait up to a minute for a sample that has another reason */
  #publish(isUrgent: boolean, isRoutine = false): void {
    this.#publishedAtMs = this.#options.clock.now().monotonicMs;
    this.#options.publish(
      lastPassesKind,
      this.#prober.lastPasses((check) => this.#publishesPasses(check)),
    );
    this.#options.publish(errorPagesKind, this.#prober.errorPages());
    const { entrances, publicSites } = this.#options;
    const entranceIds = new Set(entrances?.checks.map(({ id }) => id));
    const votes = this.#steadyVotes.withoutSteady(
      this.#prober.votes(),
      entrances?.areMany === true ? entranceIds : new Set(),
    );
    this.#options.publish(votesKind, votes, { isUrgent, isRoutine });
    // Nobody needs the usual duration of a healthy entrance.
    const publicIds = new Set(publicSites?.checks.map(({ id }) => id));
    const qualities = this.#prober
      .qualities()
      .filter(({ check }) => !publicIds.has(check))
      .filter(({ check, quality }) => !entranceIds.has(check) || (quality.slow ?? quality.unreliable) !== null);
    if (isSimilar(qualities, this.#qualities)) return;
    this.#qualities = qualities;
    // If the records of this node lack room, omit the healthy checks first.
    const isHealthy = ({ quality }: CheckQuality): number => Number((quality.slow ?? quality.unreliable) === null);
    const worstFirst = [...qualities].sort((a, b) => isHealthy(a) - isHealthy(b));
    this.#options.publish(checkQualityKind, worstFirst, { isUrgent });
  }

  /** Saves the availability from the first check on. */
  #trackAvailability(): void {
    if (this.#isAvailabilityTracked) return;
    this.#isAvailabilityTracked = true;
    this.#options.savedAvailability.track(() => this.availability.histories);
  }

  /** Saves the results regularly from the first check on. A node that never probes writes no file. */
  #trackVotes(): void {
    if (!this.#isTracked)
      this.#options.saved.track(() => ({
        ...this.#prober.votes(),
        names: this.names,
        qualities: this.#prober.qualities(),
        passes: this.#prober.lastPasses(() => true),
      }));
    this.#isTracked = true;
  }
}

/** Returns true if only usual durations have changed, and only a little. Healthy checks therefore cause no traffic. */
function isSimilar(present: readonly CheckQuality[], published: readonly CheckQuality[]): boolean {
  const simplify = (entries: readonly CheckQuality[]): unknown[] =>
    entries.map((entry) => ({ ...entry, quality: { ...entry.quality, usualMs: entry.quality.usualMs > 0 } }));
  const hasDrifted = ({ quality: { usualMs } }: CheckQuality, index: number): boolean =>
    Math.abs(usualMs - (published[index]?.quality.usualMs ?? 0)) > 10 + usualMs / 4;
  return isDeepStrictEqual(simplify(present), simplify(published)) && !present.some(hasDrifted);
}

/** A warning about an ended service may stand for days, so only a new warning shows that an outage is no restart. */
function confirmsOutage(finding: Finding, wallMs: number): boolean {
  const isNew = wallMs - startMsOf(finding) < newWarningMs;
  return (
    (finding.severity === 'critical' || isNew) && finding.isQuiet !== true && kindOf(finding.cause).effect === 'stops'
  );
}
