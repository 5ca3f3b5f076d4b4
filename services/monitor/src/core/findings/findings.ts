/**
 * The one place in which a node decides what is wrong: it runs the finders of all features over its view.
 * Each new list of findings goes to the tracker, and the tracker's problems go to the incident log.
 */
import { isExpected, nounOfMembers } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { type Finding, sortFindings } from '@starling/monitor/api';
import { conditionFindings } from '../rules/findings.ts';
import { CauseSearch } from '../causes/cause-search.ts';
import { Graph } from '../causes/graph.ts';
import { groupFindings } from '../causes/grouping.ts';
import { HarmSearch } from '../causes/harm-search.ts';
import { withHarmsAndLeads } from '../causes/leads.ts';
import { withFaultsOfMostMachines } from '../causes/most-machines.ts';
import { withSharedReplicaAlerts } from '../causes/replica-alerts.ts';
import type { LoggedIncident } from '../incidents/incident.ts';
import { IncidentLog } from '../incidents/incident-log.ts';
import type { Problems } from '../incidents/problem.ts';
import { ProblemTracker } from '../incidents/tracker.ts';
import { watchedChecksOf } from '../policy/removed-check.ts';
import type { ReviewStage, RunningFeature } from '../feature/feature.ts';
import type { FindingResults, Needs } from '../feature/needs.ts';
import { currentViewOf, type Finder, type FinderView, type NetworkSnapshot, runFinders } from './finder.ts';
import { isAbsence, kindOf } from './finding-kinds.ts';
import { allExceptions, type ExceptionSwitch } from './exceptions.ts';
import { ViewTracker } from './view-tracker.ts';
import type { KindEnd } from '../incidents/problem.ts';

type FindingSource = Pick<
  RunningFeature,
  'findings' | 'graph' | 'lookForCause' | 'lookForHarm' | 'review' | 'reviewStage'
>;

type Annotator = (findings: readonly Finding[], view: FinderView) => readonly Finding[];

/** Attaches to the findings of a past moment the silences, maintenance windows and mutes that were in force then. */
export type PastSilencer = (findings: readonly Finding[], past: NetworkSnapshot) => readonly Finding[];

/** The pure functions through which the core uses the records of features without knowing these records. */
export interface RecordAdvisers {
  /** Adds the field `owners`, by which routes and silences select findings. */
  readonly withOwners: Annotator;
  /** Adds the field `kubernetesCluster`. */
  readonly withClusters: Annotator;
  /** Says how a finding ends because of its subject, whatever its kind. */
  readonly endOfSubject: NonNullable<KindEnd['endOf']>;
  /** Returns the names of the checks that exist although the policy does not list them. */
  readonly discoveredChecks: (view: FinderView) => ReadonlySet<string>;
}

/** The functions of single features that the grouping and the tracker call. */
interface Advisers extends Needs<'policy' | 'rule' | 'removalOf'>, RecordAdvisers {
  /** Returns true if any node has notified people of the finding, and not yet of its end. */
  readonly isAnnounced: (finding: Finding) => boolean;
  /** The only finder that runs while the evaluation is on hold. */
  readonly findWhileHeld: Finder;
  readonly withPastSilences: PastSilencer;
}

const unchanged: Annotator = (findings) => findings;

/** The finding about a missing machine names at most this many of the problems that the machine had last. */
const maxLastKnown = 3;

/** A computation visits every node. Up to this many nodes, it is short enough for a reader to wait for it. */
const maxNodesForFreshReads = 500;

type FindingsView = Parameters<typeof currentViewOf>[0] & {
  subscribe(listener: {
    onNodeChanged(id: string, change: 'record' | 'state' | 'description'): void;
    onNodeForgotten(): void;
    onStatisticsChanged(change: { readonly refused: boolean }): void;
  }): unknown;
  now(): Now;
  clockErrorMs?(): number;
  /** Returns a number that grows with each change of a record of this kind. Without it, every finder runs each time. */
  recordRevision?(kind: number): number;
  /** Lets this node count as catching up while the function returns a time, unless this node is cut off. */
  provideWait?(waitingSince: () => Now | null): void;
  nodeCount(): number;
  conditionStartMs(node: string, id: string): number | undefined;
};

/** A computation of the findings, which pauses at each `yield`. */
type Computation = Generator<void, readonly Finding[]>;

export class Findings {
  readonly log: IncidentLog;
  readonly exceptions: ExceptionSwitch;
  readonly problems: Problems = {
    open: () => {
      // A message that waits for its cause must not miss a record that has just arrived.
      if (this.#hasNewRecord) this.invalidate();
      this.current();
      return this.#tracker.open();
    },
    ended: () => this.#tracker.ended(),
    interrupted: () => [...this.log.interrupted.values()],
    resume: (saved, cause) => this.#tracker.resume(saved, cause),
  };
  readonly results: FindingResults;
  /** When the findings were last computed, on the monotonic clock. */
  computedAtMs = Number.NEGATIVE_INFINITY;
  /** How many findings the finders returned in the last computation, including the findings that were set aside. */
  foundCount = 0;
  /** Whether the state or the conditions of a node have changed since then. */
  hasStateChanged = false;
  /** Called when `hasStateChanged` becomes true. */
  onStateChange: () => void = () => undefined;
  /** Called when a reader has got findings that may be outdated. The listener should soon compute them. */
  onOutdatedRead: () => void = () => undefined;
  readonly #view: FindingsView;
  readonly #viewTracker: ViewTracker | undefined;
  readonly #tracker: ProblemTracker;
  readonly #features: FindingSource[] = [];
  #advisers: Partial<Advisers> = {};
  /** True while hooks may run for a computation. A hook that reads the findings then gets the previous findings. */
  #isComputing = false;
  #computed: readonly Finding[] = [];
  /** True from a change until somebody asks, so that a node that nobody reads computes nothing. */
  #isOutdated = true;
  #pausedComputation: Computation | null = null;
  #graph = new Graph({ nodes: [] }, []);
  readonly #causeSearch = new CauseSearch(kindOf, (subjects) => {
    for (const feature of this.#features) feature.lookForCause?.(subjects);
  });
  readonly #harmSearch = new HarmSearch(kindOf, (testTimeOf) => {
    for (const feature of this.#features) feature.lookForHarm?.(testTimeOf);
  });
  #waitingSince: () => Now | null = () => null;
  /** The findings of the last computation that was not on hold. */
  #evaluated: readonly Finding[] = [];
  #hasNewRecord = false;
  /** The findings that were computed last, by their keys. */
  #listed: ReadonlyMap<string, Finding> = new Map();
  #lastKnown: readonly Finding[] = [];

  constructor(view: FindingsView, exceptions: ExceptionSwitch = allExceptions) {
    this.#view = view;
    this.#viewTracker = view.recordRevision && new ViewTracker(view.recordRevision.bind(view));
    this.exceptions = exceptions;
    this.#tracker = new ProblemTracker(
      view.now(),
      (name) => 1_000 * (this.#advisers.rule?.(name)?.overSeconds ?? 0),
      exceptions,
    );
    this.log = new IncidentLog(view.now(), (node, id) => view.conditionStartMs(node, id));
    this.#tracker.hasReturned = (key, startMs): boolean => this.log.hasReturned(key, startMs);
    this.results = {
      findings: () => this.recent(),
      graph: () => this.graph(),
      problems: this.problems,
      lastFindings: () => this.#computed,
      lastGraph: () => this.#graph,
      withSilences: (findings, finderView) => this.#review('silence', findings, finderView, this.#graph),
      loggedIncidents: () => this.log.incidents,
      adoptIncidents: (incidents) => this.log.adopt(incidents),
      holdFindings: (waitingSince) => {
        this.#waitingSince = waitingSince;
        view.provideWait?.(waitingSince);
        return (): void => this.#onStateChanged();
      },
      exceptions,
    };
    view.subscribe({
      // Other records count from the next comparison of views on, which comes with each measurement.
      onNodeChanged: (_id, change) => (change === 'record' ? void (this.#hasNewRecord = true) : this.#onStateChanged()),
      onStatisticsChanged: ({ refused }) => (refused ? undefined : this.invalidate()),
      onNodeForgotten: () => this.#onStateChanged(),
    });
  }

  /** Restores the saved incident log. The problems of other machines stay open if these machines are absent. */
  restore(saved: readonly LoggedIncident[]): void {
    this.log.restore(saved);
    for (const finding of this.log.unfinished)
      if (finding.node !== '' && !isAbsence(finding)) this.#tracker.resume({ finding });
  }

  /** @param index the feature's place in the order of the hooks */
  add(feature: FindingSource, index = this.#features.length): void {
    this.#features.splice(index, 0, feature);
    this.invalidate();
  }

  consult(advisers: Partial<Advisers>): void {
    this.#advisers = { ...this.#advisers, ...advisers };
    this.invalidate();
  }

  /** Call it when a finder may return something else although the view is the same. */
  invalidate(): void {
    this.#isOutdated = true;
  }

  current(): readonly Finding[] {
    if (this.#isComputing || (!this.#isOutdated && this.#pausedComputation === null)) return this.#computed;
    this.#pausedComputation = null;
    while (!this.computeSlice());
    return this.#computed;
  }

  /** True if a computation takes so long that no reader may cause one, and that it should be done in slices. */
  get isLarge(): boolean {
    return this.#view.nodeCount() > maxNodesForFreshReads;
  }

  /** Runs the next step of the computation, and returns true after the last. Other work may run between two calls. */
  computeSlice(): boolean {
    const computation = this.#pausedComputation ?? this.#compute();
    this.#pausedComputation = null;
    this.#isComputing = true;
    try {
      const step = computation.next();
      if (step.done === true) this.#computed = step.value;
      else this.#pausedComputation = computation;
      return step.done === true;
    } finally {
      this.#isComputing = false;
    }
  }

  /** Returns the findings for a reader. In a large network, these are the findings that were computed last. */
  recent(): readonly Finding[] {
    const isFirst = this.computedAtMs === Number.NEGATIVE_INFINITY;
    if (isFirst || !this.isLarge) return this.current();
    if (this.#isOutdated) this.onOutdatedRead();
    return this.#computed;
  }

  /**
   * Resolves when `recent` shows all changes so far.
   * @param pause lets other work run between the slices of a large computation
   */
  async refresh(pause: () => Promise<void>): Promise<void> {
    this.invalidate();
    if (!this.isLarge) return;
    // A paused computation has begun before the change. Any computation that ends from now on has seen the change.
    this.#pausedComputation = null;
    const outdated = this.#computed;
    while (this.#computed === outdated && !this.computeSlice()) await pause();
  }

  /** Returns the problems that absent nodes had last. Nobody knows whether they last, so their alerts must not resolve. */
  lastKnown(): readonly Finding[] {
    this.recent();
    return this.#lastKnown;
  }

  graph(): Graph {
    this.recent();
    return this.#graph;
  }

  incidents(): readonly LoggedIncident[] {
    this.recent();
    return this.log.incidents;
  }

  withPastSilences(findings: readonly Finding[], past: NetworkSnapshot): readonly Finding[] {
    return this.#advisers.withPastSilences?.(findings, past) ?? findings;
  }

  #onStateChanged(): void {
    this.invalidate();
    if (this.hasStateChanged) return;
    this.hasStateChanged = true;
    this.onStateChange();
  }

  /** Only the last step changes what readers see, because `current` may drop a paused computation. */
  *#compute(): Computation {
    this.computedAtMs = this.#view.now().monotonicMs;
    this.hasStateChanged = false;
    this.#hasNewRecord = false;
    this.#isOutdated = false;
    const currentView = currentViewOf(this.#view);
    if (this.#waitingSince() !== null && currentView.asOf.catchingUpSince !== undefined) {
      // Finders have a state, so even a result that is dropped would leave traces of the outdated view.
      const { findWhileHeld = () => [] } = this.#advisers;
      const held = runFinders([findWhileHeld], currentView);
      return sortFindings([...this.#evaluated.filter(({ key }) => held.every((other) => other.key !== key)), ...held]);
    }
    const view = this.#viewTracker?.track(currentView) ?? currentView;
    const results: Finding[][] = [];
    for (const finder of this.#features.flatMap((feature) => feature.findings ?? [])) {
      results.push(runFinders([finder], view));
      yield;
    }
    const found = sortFindings(results.flat());
    const now = this.#view.now();
    const graph = new Graph(
      view,
      this.#features.flatMap((feature) => feature.graph?.(view) ?? []),
    );
    const review = (stage: ReviewStage, given: readonly Finding[]): readonly Finding[] =>
      this.#review(stage, given, view, graph);
    const { withOwners = unchanged, withClusters = unchanged, endOfSubject, discoveredChecks } = this.#advisers;
    // A filter may set hundreds of findings aside, whose owners nobody needs.
    const filtered = withClusters(withOwners(review('filter', found), view), view);
    const reviewed = this.log.withFixedStarts(review('merge', filtered), now);
    yield;
    let silencedKeys: ReadonlySet<string> | undefined;
    const findSilenced = (): string[] =>
      review('silence', reviewed).flatMap(({ key, silence }) => (silence ? key : []));
    const isSilenced = ({ key }: Finding): boolean => (silencedKeys ??= new Set(findSilenced())).has(key);
    const grouping = groupFindings(reviewed, graph, {
      kindOf,
      nowMs: now.wallMs,
      nameOf: view.nameOf,
      isSilenced,
      history: {
        previous: (key) => this.#listed.get(key),
        wasExpected: (finding) => this.#tracker.wasExpected(finding),
        isAnnounced: (finding) => this.#advisers.isAnnounced?.(finding) === true,
      },
      exceptions: this.exceptions,
    });
    const grouped = withFaultsOfMostMachines(withSharedReplicaAlerts(grouping.findings, isSilenced), {
      kindOf,
      machines: countMachines(view, grouping.findings),
      memberNoun: nounOfMembers(view.nodes),
      wasListed: (key) => this.#listed.has(key),
    });
    yield;
    const annotated = review('annotate', grouped);
    yield;
    const findings = this.#withLastKnown(withHarmsAndLeads(review('silence', annotated), graph), view);
    const listed = (this.#listed = new Map(findings.map((finding) => [finding.key, finding])));
    // A planned stop that has lost its victims is over, whereas other findings that were set aside may return.
    const setAside = found.filter(({ key, suspicion }) => !listed.has(key) && suspicion !== 'planned');
    // The tracker opens a problem for each condition that was set aside, and a silence may select it by its owner.
    const hiddenConditions = withOwners(
      setAside.filter(({ isCondition }) => isCondition),
      view,
    );
    const problems = this.#tracker.update(
      {
        ...view,
        findings,
        inhibited: [...hiddenConditions, ...setAside.filter(({ isCondition }) => !isCondition), ...grouping.inhibited],
        ofAbsentNodes: conditionsOfAbsentNodes(view),
        policy: watchedChecksOf(this.#advisers.policy?.(), discoveredChecks?.(view)),
        endOfSubject,
        removalOf: this.#advisers.removalOf,
        withSilences: (hidden) => review('silence', hidden),
      },
      now,
      this.#view.clockErrorMs?.(),
    );
    this.#lastKnown = this.#lastProblems(view, 'unknown').map((finding) => this.#tracker.annotate(finding));
    this.log.keepOpen(this.#lastKnown);
    this.log.update(problems, now);
    this.#graph = graph;
    this.foundCount = found.length;
    // Features may publish during the searches, and a listener of such a record must be able to compute new findings.
    this.#isComputing = false;
    this.#causeSearch.update(findings, graph, view.asOf.node);
    this.#harmSearch.update(reviewed, graph, this.exceptions);
    this.#evaluated = sortFindings(findings.map((finding) => this.#tracker.annotate(finding)));
    return this.#evaluated;
  }

  /** Adds to the finding about a missing machine the problems that the machine had last, which often tell why it is gone. */
  #withLastKnown(findings: readonly Finding[], view: FinderView): readonly Finding[] {
    if (!findings.some(isAbsence)) return findings;
    const textsByNode = new Map<string, string[]>();
    for (const { node, text, isQuiet } of sortFindings(this.#lastProblems(view, 'firing', 'unknown')))
      if (isQuiet !== true) textsByNode.set(node, [...(textsByNode.get(node) ?? []), text].slice(0, maxLastKnown));
    return findings.map((finding) => {
      const lastKnown = isAbsence(finding) ? textsByNode.get(finding.node) : undefined;
      return lastKnown === undefined ? finding : { ...finding, lastKnown };
    });
  }

  #lastProblems({ nodes, asOf }: FinderView, ...states: readonly string[]): Finding[] {
    const problems = [...this.#tracker.open()].filter(
      ({ state, finding }) => states.includes(state) && !isAbsence(finding),
    );
    if (problems.length === 0 || asOf.catchingUpSince !== undefined) return [];
    const absent = new Set(nodes.filter(({ state }) => state !== 'alive').map(({ id }) => id));
    return problems.map(({ finding }) => finding).filter(({ node }) => absent.has(node));
  }

  #review(stage: ReviewStage, given: readonly Finding[], view: FinderView, graph: Graph): readonly Finding[] {
    return this.#features.reduce(
      (findings, { review, reviewStage = 'merge' }) =>
        reviewStage === stage && review ? review(findings, view, graph) : findings,
      given,
    );
  }
}

/** Counts the machines that can have a fault: every machine that is not known to be gone, or that has a fault already. */
function countMachines({ nodes }: FinderView, findings: readonly Finding[]): number {
  const faulty = new Set(findings.flatMap((finding) => (isAbsence(finding) ? [] : finding.node)));
  return nodes.filter(({ id, state }) => state === 'alive' || state === 'suspect' || faulty.has(id)).length;
}

function conditionsOfAbsentNodes(view: FinderView): Finding[] {
  const absent = view.nodes.filter(
    (node) => node.state !== 'alive' && node.conditions !== undefined && isExpected(node),
  );
  const asIfAlive = absent.map((node) => ({ ...node, state: 'alive' as const }));
  return runFinders([conditionFindings], { ...view, nodes: asIfAlive });
}
