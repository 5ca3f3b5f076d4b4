/**
 * Keeps the entrances that this node requests, with the past of each, and publishes their list. A node requests only what
 * its own source declares. The lists of other nodes only tell it what an entrance used to answer, and when to look again.
 */
import { isDeepStrictEqual } from 'node:util';
import type { NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { Task } from '@starling/runtime';
import type { SubjectId } from '../../core/causes/subject.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import type { Declaration, DeclaredSites, EntranceSource } from '../../records/entrances/declaration.ts';
import {
  type Entrance,
  entranceCountOf,
  type EntranceList,
  entrancesKind,
  hostScope,
  isFailing,
} from '../../records/entrances/record.ts';
import { noResult, type ProbeRequest, type ProbeResult } from '../../platform/probes/probes.ts';
import type { State } from '@starling/telemetry/records';
import type { Assignment } from '../checks/assignment.ts';
import { DeadEnds, type SuccessesOf } from './dead-ends.ts';
import { allowedOutageMs, checkOfEntrance, entranceIntervalMs, variantLimits } from './entrance-checks.ts';
import { controllerPathOf } from './entrance-findings.ts';
import {
  agreedPast,
  byName,
  furtherOutages,
  haveEqualContent,
  needsRestoring,
  rankEntrances,
  withNotes,
  wasProvingItself,
} from './entrance-list.ts';
import { EntrancePast, type Learned } from './entrance-past.ts';
import { EntranceRequest, type VisitResult } from './entrance-request.ts';
import { delayUntil, EntranceShare, type Turn } from './entrance-share.ts';
import { hostedChecksKind } from '../checks/record.ts';
import type { HostMemory } from './host-memory.ts';
import {
  describe,
  gapOf,
  gapsOf,
  type Inherited,
  needsNewPast,
  type OwnEntrance,
  withDeadEnd,
} from './own-entrance.ts';
import { barredPauseMs, isKeptOut } from './refusals.ts';
import { replacementTest } from './replacement.ts';
import { SecondSigns } from './second-signs.ts';
import { SiteLosses } from './site-losses.ts';
import { droppedNames, failsWithOthers, turnsOf, variantsOf, withoutSharedCertificate } from './variants.ts';

export interface OwnEntrancesOptions extends Needs<'self' | 'network' | 'policy' | 'publish' | 'clock' | 'scheduler'> {
  readonly source: EntranceSource;
  readonly successesOf: SuccessesOf;
  readonly isNotifying: boolean;
  readonly saved: State<EntranceList>;
  /** Only a host has this memory. */
  readonly memory?: HostMemory | undefined;
  readonly probe: (request: ProbeRequest) => Promise<ProbeResult>;
}

/** A redeployment may remove a declaration for a moment. A version that fails afterwards must still count as harm. */
const rememberedMs = 5 * 60_000;
/** A new node may read the routes before it has got the lists of the other probers, and waits this long for their past. */
const inheritanceMs = 5 * 60_000;
/** A prober follows the other probers of an entrance at most once in this time. */
const followIntervalMs = 30_000;
/** Changes within this time are published together. */
const batchMs = 2_000;
/** A large list waits longer after its last publication, so that an overload cannot multiply the gossip. */
const listPause = { msPerEntrance: 200, maxMs: 15_000 } as const;
/** After a failure that no second probe has confirmed, the list omits such failures of all entrances for this time. */
const doubtMs = 10 * 60_000;
/** Up to this many entrances, the votes are published each minute, and so show each change of the duration. */
const maxFewEntrances = 10;

export class OwnEntrances {
  /** Called when the checks to probe, or the listed ones among them, have changed. */
  onChange: () => void = () => undefined;
  /** Called when an entrance should be requested before its turn. */
  onDue: (name: string) => void = () => undefined;
  readonly #options: OwnEntrancesOptions;
  /** The entrances of the cluster or machine, of which other nodes may request the most. */
  #declaredNames: ReadonlySet<string> = new Set();
  #share: EntranceShare | undefined;
  /** The ids of the nodes among which the entrances were last shared. */
  #sharedAmong = '';
  /** The entrances that this node requests, in the order of their names. */
  #entrances = new Map<string, OwnEntrance>();
  readonly #removed = new Map<string, { readonly learned: Learned; readonly atMs: number }>();
  /** The lists of the other nodes that request the entrances of this cluster. */
  readonly #otherLists = new Map<NodeId, ReadonlyMap<string, Entrance>>();
  /** The entrances whose past was looked for in the lists of the other probers, with the monotonic time of the first look. */
  readonly #heirs = new Map<string, number>();
  readonly #losses: SiteLosses;
  #inputs: readonly unknown[] = [];
  /** The list that this node has stated, with the most important entrances first. */
  #list: EntranceList;
  #listedNames: ReadonlySet<string> = new Set();
  #publication: Task | undefined;
  #publishedAtMs = Number.NEGATIVE_INFINITY;
  #refreshedAtMs = Number.NEGATIVE_INFINITY;
  #doubtsUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: OwnEntrancesOptions) {
    const { source, saved, publish, isNotifying } = options;
    this.#options = options;
    this.#list = { scope: source.scope, isNotifying: false, omitted: 0, entrances: [] };
    this.#losses = new SiteLosses(options, saved.loaded?.notes?.unwatched ?? [], () => this.#publishSoon());
    source.restore?.(saved.loaded?.entrances ?? [], options.memory?.containerPorts);
    options.memory?.scheduleFirstLook(
      options.scheduler,
      () => [...this.#entrances.values()],
      () => this.#publishSoon(),
    );
    // Until the source answers, the saved list keeps the open findings from being withdrawn.
    if (saved.loaded?.scope === source.scope && needsRestoring(saved.loaded))
      publish(entrancesKind, (this.#list = { ...saved.loaded, isNotifying }));
    saved.track(() => this.#list);
  }

  get checks(): ServiceCheck[] {
    return [...this.#entrances.values()].map(({ check }) => check);
  }

  /** True if the votes of the healthy entrances should be steady votes (steady-votes.ts). */
  get areMany(): boolean {
    return this.#declaredNames.size > maxFewEntrances;
  }

  /** The listed entrances at which another prober has seen a failure, with their probers. */
  get assignment(): Assignment {
    const lists = [...this.#otherLists.values()];
    const troubled = byName(this.#list.entrances).filter(({ name }) =>
      lists.some((list) => (list.get(name)?.state ?? 'well') !== 'well'),
    );
    const regular = [this.#options.self.id, ...this.#otherLists.keys()];
    return new Map(
      troubled.flatMap(({ name }) => this.#entrances.get(name) ?? []).map(({ check }) => [check, { regular }]),
    );
  }

  isListed(name: string): boolean {
    return this.#listedNames.has(name);
  }

  owns(check: ServiceCheck): boolean {
    return this.#entrances.get(check.name)?.check === check;
  }

  /** Returns the way into the controller of an entrance, if the last request to that entrance got no connection. */
  unreachedControllerPath(name: string): SubjectId | undefined {
    const entrance = this.#entrances.get(name);
    if (entrance?.past.state !== 'unreached' || entrance.declaration.controller === '') return undefined;
    return controllerPathOf({ facts: describe(entrance), scope: this.#list.scope });
  }

  /** Reads the declarations again. Call this method with each measurement. */
  update(): void {
    const { source, policy, network, self } = this.#options;
    // The first measurement precedes this node's first record. Until that record, the node would get no share of the sites.
    if (this.#inputs.length === 0 && !network.statuses().some(({ id }) => id === self.id)) return;
    const sites = source.sites();
    // The node learns a moment after a new policy which checks have an address of its machine.
    const inputs = [sites, policy()?.checks, network.record(hostedChecksKind, self.id)];
    if (this.#inputs.length > 0 && inputs.every((input, index) => input === this.#inputs[index])) return;
    this.#inputs = inputs;
    if (sites !== null) this.#declare(sites);
  }

  /** A slow entrance is listed, so that other nodes get its votes. */
  setSlow(name: string, isSlow: boolean): void {
    const entrance = this.#entrances.get(name);
    if (entrance === undefined || (entrance.isSlow ?? false) === isSlow) return;
    entrance.isSlow = isSlow;
    this.#publishSoon();
  }

  async probe(name: string): Promise<ProbeResult> {
    const { probe, clock } = this.#options;
    const entrance = this.#entrances.get(name) as OwnEntrance;
    const site = this.#entrances.get(entrance.declaration.variantOf ?? '');
    if (site?.isBarred === true) return noResult;
    const visit = await entrance.request.send(entrance.declaration, probe);
    this.#setBarred(entrance, await isKeptOut(entrance, visit, probe));
    if (entrance.isBarred) return noResult;
    // Only a good answer ends an outage that the variant has had by itself.
    const mayBeHeld = site !== undefined && !entrance.past.hasOutage(clock.now().wallMs);
    if (mayBeHeld && (await failsWithOthers(entrance, visit, this.#entrances, probe))) {
      if (isFailing(entrance.past)) this.#forgetFailures(entrance);
      return { ...noResult, outcome: 'passed' };
    }
    for (const dropped of droppedNames(entrance, visit)) this.onDue(dropped);
    const result = withoutSharedCertificate(this.#judge(entrance, visit), site);
    if (entrance.declaration.isWithdrawn === true && entrance.past.usual === 'none') this.#declareAgain();
    const { monotonicMs } = clock.now();
    if (!isFailing(describe(entrance)) || monotonicMs - this.#refreshedAtMs < batchMs) return result;
    this.#refreshedAtMs = monotonicMs;
    // The owner may just have removed the entrance, and the prober then discards this result.
    await this.#options.source.refresh();
    this.update();
    return result;
  }

  #judge(entrance: OwnEntrance, visit: VisitResult): ProbeResult {
    const before = [describe(entrance), gapOf(entrance)];
    const { past } = entrance;
    const { name, mayChangeStatus = false, isWithdrawn = false, isBackendRemoved, defect } = entrance.declaration;
    entrance.lastVisit = visit;
    if (visit.certificateFailure !== undefined)
      entrance.showsExpiredCertificate = visit.certificateFailure === 'certificate-expired';
    const probed = entrance.signs.withoutFalseRecovery(visit, entrance.declaration, past.usual, () => [
      ...this.#list.entrances.filter((own) => own.name === name),
      ...[...this.#otherLists.values()].flatMap((list) => list.get(name) ?? []),
    ]);
    const { monotonicMs, wallMs } = this.#options.clock.now();
    const hadOneFailure = past.failuresInARow === 1;
    const result = past.judge(withDeadEnd(entrance, probed, this.#entrances, this.#options), wallMs, {
      // A route that leads nowhere explains the new status, which is then no intent.
      mayChangeStatus: mayChangeStatus && defect === '',
      isBackendRemoved,
      isWithdrawn,
      needsConfirmation: monotonicMs < this.#doubtsUntilMs,
    });
    entrance.signs.observe(result, entrance.declaration, wallMs);
    if (hadOneFailure && past.failuresInARow === 0) this.#doubtsUntilMs = monotonicMs + doubtMs;
    if (gapOf(entrance) === undefined) entrance.isBrokenFromStart = false;
    if (!isDeepStrictEqual([describe(entrance), gapOf(entrance)], before)) this.#publishSoon();
    return result;
  }

  #setBarred(entrance: OwnEntrance, isBarred: boolean): void {
    if (entrance.isBarred === isBarred) return;
    entrance.isBarred = isBarred;
    // A site that has always refused this node was never watched, so its bar is no loss.
    if (entrance.past.usual === 'served') entrance.past = new EntrancePast();
    this.#forgetFailures(entrance);
    this.#declareAgain();
  }

  #forgetFailures(entrance: OwnEntrance): void {
    const { usual, hadValidCertificate } = entrance.past;
    entrance.past = new EntrancePast({ usual, hadValidCertificate });
    this.#publishSoon();
  }

  /**
   * Returns the time until this prober's next turn, or null if the entrance needs a probe each minute. The probers of a
   * healthy entrance take turns by the clock, so that the entrance gets one request a minute in all.
   */
  turnDelayMs(name: string): number | null {
    const entrance = this.#entrances.get(name);
    if (entrance === undefined) return null;
    if (entrance.isBarred) return barredPauseMs;
    const { count } = entrance.turn;
    const pauseMs = entrance.past.pauseMs(this.#options.clock.now().wallMs);
    if (pauseMs > entranceIntervalMs) return count * pauseMs;
    if (count === 1) return null;
    if (entrance.past.isProvingItself || isFailing(describe(entrance))) return null;
    return delayUntil(entrance.turn, entrance.check.id, this.#options.self.id, this.#options.clock.now().wallMs);
  }

  /** Takes note of another node's list. Returns the entrances that this node should probe at once, as it disagrees. */
  onList(node: NodeId, list: EntranceList): string[] {
    const { scope, entrances } = list;
    const { self, source, clock } = this.#options;
    if (node === self.id || scope === hostScope || scope !== source.scope) return [];
    if (entranceCountOf(list) === 0) this.#otherLists.delete(node);
    else this.#otherLists.set(node, new Map(entrances.map((entrance) => [entrance.name, entrance])));
    if (this.#declaredNames.size === 0) return [];
    this.#publishSoon();
    const { monotonicMs } = clock.now();
    return entrances.flatMap((other) => {
      const own = this.#entrances.get(other.name);
      if (own === undefined || isFailing(other) === isFailing(describe(own))) return [];
      if (other.usual === 'none' || monotonicMs - own.followedAtMs < followIntervalMs) return [];
      own.followedAtMs = monotonicMs;
      return other.name;
    });
  }

  /** Call this method when a node has joined or left, since the probers then take other shares and turns. */
  onMembersChanged(): void {
    if (this.#otherLists.size > 0 && this.#declaredNames.size > 0) this.#publishSoon();
  }

  #declareAgain(): void {
    const sites = this.#options.source.sites();
    if (sites !== null) this.#declare(sites);
  }

  #declare(sites: DeclaredSites): void {
    const { declarations } = sites;
    const watched = this.#watchedEntrances();
    const { clock, source, self } = this.#options;
    const { monotonicMs } = clock.now();
    const previous = this.#entrances;
    const isReplaced = replacementTest(this.#options, source.scope);
    const idleNames = new Set(declarations.flatMap(({ name, isIdle }) => (isIdle === true ? name : [])));
    const wanted = declarations.filter((declaration) => !idleNames.has(declaration.name) && !isReplaced(declaration));
    for (const [name, { atMs }] of this.#removed)
      if (monotonicMs - atMs > rememberedMs || idleNames.has(name)) this.#removed.delete(name);
    this.#entrances = new Map();
    wanted.sort((a, b) => (a.name < b.name ? -1 : 1));
    const ready = this.#readyNodes();
    this.#sharedAmong = idsOf(ready);
    this.#share = new EntranceShare(wanted, ready, self.id);
    const known = this.#declaredNames;
    this.#declaredNames = new Set(wanted.map(({ name }) => name));
    // Entrances that appear while the node already knows some are new for the other probers too.
    const inheritedBy = (name: string): Inherited | undefined =>
      !previous.has(name) && (known.size === 0 || known.has(name)) ? this.#inherited(name) : undefined;
    const hasWorked = (name: string): boolean =>
      ((previous.get(name)?.past ?? inheritedBy(name))?.usual ?? 'none') !== 'none';
    const variants = variantsOf(wanted).filter(
      (one) => !isReplaced(one) && (one.isWithdrawn !== true || hasWorked(one.name)),
    );
    const turns = turnsOf(variants);
    for (const declaration of [...wanted, ...variants]) {
      const { name } = declaration;
      const turn = turns.get(name) ?? this.#share.turnAt(name);
      if (turn === null) continue;
      const inherited = inheritedBy(name);
      const entrance = previous.get(name) ?? this.#newEntrance(declaration, turn, inherited, known.size === 0);
      if (needsNewPast(previous.has(name) ? describe(entrance) : inherited, declaration, inherited !== undefined))
        entrance.past = new EntrancePast();
      this.#delayDefect(entrance, declaration);
      entrance.declaration = declaration;
      entrance.turn = turn;
      this.#entrances.set(name, entrance);
    }
    for (const [name, { past }] of previous)
      if (!this.#entrances.has(name) && !idleNames.has(name))
        this.#removed.set(name, { learned: past, atMs: monotonicMs });
    this.#losses.update(watched, {
      declarations: [...declarations, ...variants].filter(({ name }) => this.#entrances.get(name)?.isBarred !== true),
      unwatched: [...sites.unwatched, ...gapsOf(this.#entrances)],
    });
    const hasOtherChecks =
      previous.size !== this.#entrances.size || [...previous.keys()].some((name) => !this.#entrances.has(name));
    this.#publish(hasOtherChecks);
  }

  #newEntrance(
    declaration: Declaration,
    turn: Turn,
    inherited: Inherited | undefined,
    isAtStart: boolean,
  ): OwnEntrance {
    const { source, clock, network, memory } = this.#options;
    const { name, variantOf } = declaration;
    const request = new EntranceRequest(inherited?.usesTls);
    const check = checkOfEntrance({ name, ...request.routeOf(declaration) }, source.scope !== hostScope);
    const past = new EntrancePast(inherited ?? this.#removed.get(name)?.learned, clock.now().wallMs);
    if (isAtStart && wasProvingItself(name, this.#list)) past.resumeProof(clock.now().wallMs);
    return {
      declaration,
      check: variantOf === undefined ? check : { ...check, limits: variantLimits },
      past,
      request,
      signs: new SecondSigns(() => currentViewOf(network), inherited),
      deadEnds: new DeadEnds(isAtStart ? memory?.deadEndOf(name) : undefined),
      turn,
      followedAtMs: Number.NEGATIVE_INFINITY,
      ...((isAtStart ? memory?.vantageOf(name) : undefined) ?? { isBarred: false, isFromLoopback: false }),
    };
  }

  /** Returns the entrances whose outage would send a message. Before the first declaration, the saved list has them. */
  #watchedEntrances(): readonly Entrance[] {
    const entrances = this.#share === undefined ? this.#list.entrances : [...this.#entrances.values()].map(describe);
    return this.#options.isNotifying
      ? entrances.filter(({ usual, state }) => usual !== 'none' && state !== 'removed')
      : [];
  }

  /** Without a controller, no request confirms a defect, and an owner may delete a Service just before its Ingress. */
  #delayDefect(entrance: OwnEntrance, { defect, controller }: Declaration): void {
    if (defect === '' || controller !== '' || entrance.declaration.defect !== '') return;
    entrance.defectDelay?.cancel();
    entrance.defectDelay = this.#options.scheduler.after(allowedOutageMs, () => {
      entrance.defectDelay = undefined;
      this.#publishSoon();
    });
  }

  /** Returns what this node knew before its restart, or else what another prober has learned. */
  #inherited(name: string): Inherited | undefined {
    const saved = this.#list.entrances.find((entrance) => entrance.name === name);
    if (saved !== undefined && saved.usual !== 'none') return saved;
    if (this.#options.memory !== undefined) return this.#options.memory.pastOf(name);
    if (!this.#heirs.has(name)) this.#heirs.set(name, this.#options.clock.now().monotonicMs);
    return agreedPast(name, [...this.#otherLists.values()]);
  }

  /** Drops each entrance without a past whose past has arrived since, so that the next declaration inherits that past. */
  #dropLateHeirs(): boolean {
    const { size } = this.#entrances;
    const nowMs = this.#options.clock.now().monotonicMs;
    for (const [name, sinceMs] of this.#heirs) {
      const isWaiting = nowMs - sinceMs < inheritanceMs && this.#entrances.get(name)?.past.usual === 'none';
      if (isWaiting && this.#inherited(name) === undefined) continue;
      this.#heirs.delete(name);
      if (isWaiting) this.#entrances.delete(name);
    }
    return this.#entrances.size < size;
  }

  #publishSoon(): void {
    const pauseMs = Math.min(listPause.maxMs, listPause.msPerEntrance * this.#list.entrances.length);
    const delayMs = Math.max(batchMs, this.#publishedAtMs + pauseMs - this.#options.clock.now().monotonicMs);
    this.#publication ??= this.#options.scheduler.after(delayMs, () => {
      const sites = this.#options.source.sites();
      if (sites !== null && (this.#dropLateHeirs() || idsOf(this.#readyNodes()) !== this.#sharedAmong))
        this.#declare(sites);
      else this.#publish(false);
    });
  }

  #publish(hasOtherChecks: boolean): void {
    const { publish, saved } = this.#options;
    this.#publication?.cancel();
    this.#publication = undefined;
    const list = this.#rankedList();
    const names = new Set(list.entrances.map(({ name }) => name));
    const hasOtherNames = !isDeepStrictEqual(names, this.#listedNames);
    this.#listedNames = names;
    // The votes are submitted first, so that they share a bundle with the list that names their entrances.
    if (hasOtherChecks || hasOtherNames) this.onChange();
    const before = this.#list;
    this.#list = list;
    const failingOf = ({ entrances }: EntranceList): string[] =>
      byName(entrances.filter(isFailing)).map(({ name, state }) => `${name} ${state}`);
    publish(entrancesKind, list, { isUrgent: hasOtherNames || !isDeepStrictEqual(failingOf(list), failingOf(before)) });
    this.#options.memory?.save([...this.#entrances.values()], names, this.#options.source.containerPorts);
    if (haveEqualContent(list, before)) return;
    this.#publishedAtMs = this.#options.clock.now().monotonicMs;
    void saved.save();
  }

  /** Returns this node and the other nodes that know the entrances. A node that is only suspected keeps its share. */
  #readyNodes(): NodeStatus[] {
    const { network, self } = this.#options;
    return network
      .statuses()
      .filter(({ id, state }) => id === self.id || (this.#otherLists.has(id) && ['alive', 'suspect'].includes(state)))
      .sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  #rankedList(): EntranceList {
    // The variants of a barred site get no request, so nothing is known about them either.
    const isBarred = (name: string | undefined): boolean => this.#entrances.get(name ?? '')?.isBarred === true;
    const all = rankEntrances(
      [...this.#entrances.values()]
        .filter(({ declaration: { name, variantOf } }) => !isBarred(name) && !isBarred(variantOf))
        .map(describe),
      this.#list,
      [...this.#otherLists.values()],
      (name) => this.#share?.isAlwaysListed(name) === true,
    );
    const entrances = all.slice(0, this.#share?.listLength ?? 0);
    const listed = new Set(entrances.map(({ name }) => name));
    const omitted = [...this.#declaredNames].filter((name) => !listed.has(name) && !isBarred(name)).length;
    const list = { scope: this.#list.scope, isNotifying: this.#options.isNotifying, omitted, entrances };
    const { unwatched = [], controllers = [] } = this.#options.source.sites() ?? {};
    const crowded = all.slice(entrances.length).some(isFailing) ? [furtherOutages] : [];
    return withNotes(list, this.#losses.annotate([...crowded, ...gapsOf(this.#entrances), ...unwatched]), controllers);
  }
}

function idsOf(nodes: readonly NodeStatus[]): string {
  return nodes.map(({ id }) => id).join();
}
