/** Runs on the elected watchers: turns the statuses of workloads and the warning events into reports. */
import { groupBy, workloadOfPod } from '@starling/contract';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { NamedChange } from '../../core/findings/named-changes.ts';
import type {
  ClusterWarning,
  ClusterWorkload,
  WorkloadSnapshot,
  WorkloadWatch,
} from '../../platform/kubernetes/cluster.ts';
import type { ApplicationMap } from '../../records/kubernetes/pod-edges.ts';
import type { PodState, WorkloadPod } from '../../platform/kubernetes/pods.ts';
import { imageNameOf, maxReasonBytes, obstacleTexts } from '../../records/kubernetes/report-texts.ts';
import type { Reporter, WatchRound } from '../common/cluster-watcher.ts';
import type { BlockedMachine, ClusterState, WorkloadProblem } from '../../records/kubernetes/workload-types.ts';
import {
  hasUrgentNews,
  readClusterState,
  readCronJobFailures,
  reportOf,
  type WorkloadReport,
  workloadsKind,
  type WorkloadState,
} from '../../records/kubernetes/workloads-record.ts';
import { SustainedSet } from '../../platform/sustained.ts';
import { ChangeLog } from './changes.ts';
import { CronJobReporter, findBlockedPods, findRejectedJobs } from './cron-jobs.ts';
import { DeclaredChanges } from './declared-changes.ts';
import { certainShare, WorkloadHistory } from './history.ts';
import { labelReports } from './labels.ts';
import { Lookups } from './lookups.ts';
import { NetworkPolicyChanges } from './network-policy-changes.ts';
import { type Hindrance, mainHindrance, placesOf, reasons } from './obstacles.ts';
import { type OwnedPods, PodOwners } from './pod-owners.ts';
import { RevisionLog } from './revisions.ts';
import { placements, ServiceReporter } from './services.ts';

export interface ReporterOptions {
  readonly clock: FeatureContext['clock'];
  readonly graceMs: number;
  /** Tells whether the user wants the namespace watched. */
  readonly isSelected: (namespace: string) => boolean;
  /** Returns the Service that each check probes, as `namespace/name` by the name of the check. */
  readonly checkedServices: () => ReadonlyMap<string, string>;
  readonly applicationMap: () => ApplicationMap;
  readonly notifiesAboutApplications: boolean;
  /** Returns the keys of the labels by which the routes, windows and silences select. */
  readonly labelKeys?: () => readonly string[];
  /** Returns the workloads that the present findings concern, as `namespace/name`. */
  readonly workloadsWithFindings?: () => readonly string[];
  /** Returns the changes of the cluster that the present findings name. */
  readonly namedChanges?: () => readonly NamedChange[];
}

export const workloadLimits = {
  /** The dead and stuck workloads that a record names. One more report counts the others. */
  problems: 30,
  /** The workloads whose containers merely finish. */
  finishing: 25,
  /** A rollout is dated at the previous round, but at most this far back. */
  roundMs: 30_000,
  /** The first problems of a record come with the facts of a pod. */
  detailed: 6,
  /** The clocks of the machines differ, and the first warning can come before the change of the status. */
  warningLeadMs: 10_000,
  /** In its first minute, a lasting obstacle repeats its event within this time, so an older obstacle has passed. */
  repeatMs: 50_000,
  pods: { maxRequests: 3, refreshMs: 30_000 },
} as const;

/** The most important type comes first. */
const problemTypes: readonly WorkloadProblem['type'][] = ['outage', 'failed-start', 'stuck-rollout'];
/** The facts that the text of a finding uses. Every reported problem comes with these facts while the record has room. */
const briefDetails = ['container', 'initContainer', 'exitCode'];

export class WorkloadReporter implements Reporter<WorkloadState> {
  /** The namespaces that the latest round has left out for lack of a right. */
  forbiddenNamespaces: readonly string[] = [];
  /** What the latest round could not read or report. */
  gaps = { lacksPods: false, lacksLabels: false, lacksPolicies: false };
  readonly #owners = new PodOwners();
  readonly #services: ServiceReporter;
  readonly #watch: WorkloadWatch;
  readonly #options: ReporterOptions;
  /** Reads single pods, and is used only while the pods cannot be listed. */
  readonly #pods: Lookups<PodState | null>;
  readonly #cronJobs = new CronJobReporter();
  readonly #blocked = new SustainedSet<string>();
  /** The workloads by name; null until the first listing. */
  #histories: ReadonlyMap<string, WorkloadHistory> | null = null;
  readonly #changes: ChangeLog;
  readonly #revisions = new RevisionLog();
  readonly #declared = new DeclaredChanges();
  readonly #policies = new NetworkPolicyChanges();
  /** The Unix time of the previous round. */
  #followedAtMs = 0;

  constructor(watch: WorkloadWatch, options: ReporterOptions, changes: ChangeLog = new ChangeLog()) {
    this.#changes = changes;
    this.#watch = watch;
    this.#options = options;
    this.#pods = new Lookups((pod) => watch.readPod(pod), workloadLimits.pods);
    this.#services = new ServiceReporter(watch);
  }

  stop(): void {
    this.#watch.stop();
  }

  async report({
    members,
    agreed: agreedReports,
    previous,
  }: WatchRound<WorkloadState>): ReturnType<Reporter<WorkloadState>['report']> {
    const snapshot = this.#watch.snapshot();
    if (snapshot === null) return null;
    if (snapshot === 'forbidden') return { reports: [reportOf.access('no-right')], isUrgent: false };
    this.forbiddenNamespaces = snapshot.forbiddenNamespaces ?? [];
    const agreed = readClusterState(agreedReports);
    const { clock, graceMs } = this.#options;
    const nowMs = Math.round(clock.now().wallMs);
    const owned = this.#owners.update(snapshot, clock.now().monotonicMs);
    // Most pods without an owner are tools that somebody has left behind, so such a pod counts only behind a used Service.
    const backers = this.#services.backers();
    const isFollowed = ({ name, kind }: ClusterWorkload): boolean =>
      this.#isSelected(name) && (kind !== 'Pod' || backers.has(name) || this.#histories?.has(name) === true);
    const histories = this.#follow(owned.workloads.filter(isFollowed), snapshot, agreed, nowMs);
    const { hindrances, finishing } = this.#readWarnings(snapshot, owned, histories, nowMs);
    const hindrancesOf = groupBy(hindrances, ({ workload }) => workload);
    const problems: WorkloadProblem[] = [];
    for (const [name, history] of histories) {
      const problem = history.evaluate(
        mainHindrance(hindrancesOf.get(name) ?? []),
        finishing.has(name),
        nowMs,
        graceMs,
      );
      if (problem !== null) problems.push(problem);
    }
    const machineCount = members.filter(({ state }) => state === 'alive').length;
    const blocked = this.#reportPlaces(hindrances, histories, machineCount, agreed.blockedMachines, nowMs);
    const listed = selectProblems(problems);
    const isBlocked = (machine: string): boolean => blocked.some(({ name }) => name === machine);
    const placed = listed.flatMap(({ name }) =>
      placements(
        name,
        (hindrancesOf.get(name) ?? []).filter(({ machine, reason }) => reason === 'machine-lost' || isBlocked(machine)),
      ),
    );
    const map = this.#options.applicationMap();
    const services = this.#services.report({
      histories,
      map,
      agreed,
      checked: new Map([...this.#options.checkedServices()].filter(([, service]) => this.#isSelected(service))),
      nowMs,
    });
    const changes = this.#changes.report({
      troubled: [...problems.map(({ name }) => name), ...services.troubled],
      checked: services.checked,
      map,
      backersOf: (service) => this.#services.workloadsBehind(service),
      nowMs,
    });
    const revisions = this.#revisions.report(this.#options.namedChanges?.() ?? [], nowMs);
    const cronJobs = snapshot.cronJobs?.filter(({ name }) => this.#isSelected(name)) ?? [];
    const blockedPods = findBlockedPods(snapshot.pods ?? [], nowMs);
    const earlierFailures = readCronJobFailures([...agreedReports, ...previous]);
    const failures = this.#cronJobs.report(cronJobs, earlierFailures, nowMs, blockedPods, findRejectedJobs(snapshot));
    const keys = this.#options.labelKeys?.() ?? [];
    const labels = labelReports({
      keys,
      troubled:
        keys.length === 0
          ? []
          : [
              ...listed.map(({ name }) => name),
              ...services.troubled,
              ...(this.#options.workloadsWithFindings?.() ?? []),
            ],
      namespaces: snapshot.namespaces ?? [],
      labelsOf: (name) => histories.get(name)?.workload.labels,
    });
    this.gaps = {
      lacksPods: snapshot.pods === undefined,
      lacksLabels: labels.isCut,
      lacksPolicies: snapshot.networkPolicies === 'forbidden',
    };
    const all = [
      reportOf.access('listed'),
      ...(this.#options.notifiesAboutApplications ? [reportOf.applicationNotifications()] : []),
      ...blocked.map(reportOf.blockedMachine),
      ...listed.map(reportOf.problem),
      ...labels.reports,
      ...placed,
      ...[...finishing].sort().slice(0, workloadLimits.finishing).map(reportOf.finishingWorkload),
      ...failures.map(reportOf.cronJobFailure),
      ...services.urgent,
      ...changes.urgent,
      ...listed.slice(0, workloadLimits.detailed).flatMap(({ name }) => detailsOf(histories.get(name))),
      ...listed.slice(workloadLimits.detailed).flatMap(({ name }) => detailsOf(histories.get(name), briefDetails)),
      ...revisions.urgent,
      ...changes.details,
      ...changes.routine,
      ...services.routine,
      ...revisions.routine,
      ...changes.furtherDetails,
    ];
    return {
      reports: [...new Map(all.map((report) => [workloadsKind.keyOf(report), report])).values()],
      isUrgent: hasUrgentNews(all, previous),
    };
  }

  #isSelected(name: string): boolean {
    const namespace = name.slice(0, name.indexOf('/'));
    return this.#options.isSelected(namespace) && !this.forbiddenNamespaces.includes(namespace);
  }

  /** Updates the history of each workload, and notes the rollouts and stops since the previous round. */
  #follow(
    workloads: readonly ClusterWorkload[],
    { declared: objects = [], networkPolicies }: WorkloadSnapshot,
    agreed: ClusterState,
    nowMs: number,
  ): ReadonlyMap<string, WorkloadHistory> {
    const before = this.#histories;
    const histories = new Map<string, WorkloadHistory>();
    const inherited = new Map(agreed.problems.map((problem) => [problem.name, problem]));
    const changes: WorkloadReport[] = [];
    // A rollout can do harm before this round sees it, and would then not count as preceding that harm.
    const rolloutAtMs = Math.max(this.#followedAtMs, nowMs - workloadLimits.roundMs);
    this.#followedAtMs = nowMs;
    for (const workload of workloads) {
      const { name, revision, desired, kind } = workload;
      // Workloads of different kinds may share a name. Only the first is followed.
      if (histories.has(name)) continue;
      const history = before?.get(name) ?? new WorkloadHistory(workload, before !== null, inherited.get(name), nowMs);
      const earlier = history.workload;
      if (earlier.revision !== '' && revision !== earlier.revision)
        changes.push(reportOf.event({ type: 'rollout', name, atMs: rolloutAtMs }));
      if (earlier.desired > 0 && desired === 0 && kind !== 'DaemonSet')
        changes.push(reportOf.event({ type: 'stopped', name, atMs: nowMs }));
      else if (earlier.desired !== desired && kind !== 'DaemonSet')
        changes.push(
          reportOf.event({ type: 'scaled', name, atMs: nowMs, detail: `from ${earlier.desired} to ${desired}` }),
        );
      changes.push(...this.#declared.ofWorkload(earlier, workload, rolloutAtMs, nowMs));
      history.workload = workload;
      if (history.isComplete) history.completeAtMs = nowMs;
      histories.set(name, history);
    }
    for (const [name, { workload }] of before ?? [])
      if (!histories.has(name) && workload.ready > 0 && this.#isSelected(name))
        changes.push(reportOf.event({ type: 'stopped', name, atMs: nowMs }));
    changes.push(
      ...this.#declared.ofObjects(objects, workloads, rolloutAtMs).filter(({ name }) => this.#isSelected(name)),
      ...this.#policies.report(networkPolicies, workloads, rolloutAtMs).filter(({ name }) => this.#isSelected(name)),
    );
    this.#changes.add(changes, nowMs);
    this.#changes.retain((name) => this.#isSelected(name));
    this.#revisions.update(
      Array.from(histories.values(), ({ workload }) => workload),
      rolloutAtMs,
      nowMs,
    );
    this.#revisions.inherit(this.#changes.revisions);
    this.#histories = histories;
    return histories;
  }

  /**
   * Returns the obstacles that still hold pods back, and the workloads whose containers merely finish. A warning counts
   * only while the status of its workload or its pod confirms the warning.
   */
  // oxlint-disable-next-line complexity
  #readWarnings(
    snapshot: WorkloadSnapshot,
    owned: OwnedPods,
    histories: ReadonlyMap<string, WorkloadHistory>,
    nowMs: number,
  ): { readonly hindrances: readonly Hindrance[]; readonly finishing: ReadonlySet<string> } {
    const hindrances: Hindrance[] = [];
    const finishing = new Set<string>();
    const present = snapshot.pods && new Map(snapshot.pods.map((pod) => [pod.name, pod]));
    const warnings = presentWarnings(snapshot.warnings, present, nowMs);
    if (present !== undefined) forgetFormerPods(histories, present);
    // The kubelet kills a container that fails one of these probes, and a well-behaved server then exits with 0.
    const unlive = new Set(
      warnings.flatMap(({ object, obstacle }) => (obstacle === 'liveness' || obstacle === 'startup' ? object : [])),
    );
    const wantedPods: string[] = [];
    for (const { object, kind, machine, obstacle, lacking, atMs } of warnings) {
      if (!this.#isSelected(object) || kind === 'Job') continue;
      const watched = kind === 'Pod' ? present?.get(object) : undefined;
      const workload =
        (watched === undefined ? owned.workloadOfReplicaSet(object) : owned.workloadOf(watched)) ??
        workloadOf(object, kind, histories);
      const history = histories.get(workload);
      // An event about a pod that could not be created outlives the fault, and a rollout may go on for minutes.
      if (kind !== 'Pod' && history?.workload.lacksPods !== true) continue;
      const isPlaceable = reasons[obstacle].minWorkloads !== undefined;
      // A pod that has started has overcome these obstacles, such as a Secret or an image that came a moment late.
      const preventsStart = isPlaceable || obstacle === 'configuration' || obstacle === 'image-absent';
      const isCurrent = history?.isComplete === false && atMs >= history.completeAtMs - workloadLimits.warningLeadMs;
      if (kind === 'Pod' && (isCurrent || obstacle === 'crash' || (history === undefined && isPlaceable)))
        wantedPods.push(object);
      const pod = kind === 'Pod' ? (watched ?? this.#pods.get(object)) : undefined;
      if (obstacle === 'crash' && pod?.lastEnd === 'finished' && !unlive.has(object)) finishing.add(workload);
      else if (pod === null || (preventsStart && pod?.isPending === false)) continue;
      else if (obstacle === 'startup' && pod?.isStarting === false) continue;
      else if (isCurrent || (history === undefined && isPlaceable && pod?.isPending === true)) {
        const reason = obstacle === 'crash' && pod?.lastEnd === 'out-of-memory' ? 'out-of-memory' : obstacle;
        const place = machine || (pod?.machine ?? '');
        const ofPod = kind === 'Pod' && { pod: object.split('/')[1], machine: place || undefined, ...pod?.container };
        hindrances.push({
          workload,
          machine: place,
          reason,
          podUid: watched?.uid,
          servedUntilMs: watched?.servedUntilMs,
          atMs,
          details: { lacking, ...ofPod },
        });
      }
    }
    this.#pods.refresh(present === undefined ? wantedPods : [], this.#options.clock.now().monotonicMs);
    for (const { workload, reason } of hindrances) if (reasons[reason].mayPass !== true) finishing.delete(workload);
    return { hindrances, finishing };
  }

  #reportPlaces(
    hindrances: readonly Hindrance[],
    histories: ReadonlyMap<string, WorkloadHistory>,
    machineCount: number,
    agreed: readonly BlockedMachine[],
    nowMs: number,
  ): BlockedMachine[] {
    // Kubernetes throttles repeated events after some minutes, so a place that is already reported needs no fresh event.
    const isReported = agreed.some(({ isOverdue }) => isOverdue);
    const lasting = hindrances.filter(({ atMs = nowMs }) => isReported || nowMs - atMs < workloadLimits.repeatMs);
    // A workload that has never run may itself be why its image, its volume or its sandbox fails.
    const telling = lasting.filter(
      ({ workload, reason }) => reasons[reason].minWorkloads === 1 || histories.get(workload)?.wasAvailable === true,
    );
    const places = placesOf(telling, (name) => histories.get(name)?.workload, machineCount);
    const firing = this.#blocked.update(
      places.map(({ machine }) => machine),
      nowMs,
      { forMs: this.#options.graceMs * certainShare },
    );
    return places.map(({ machine, reason }) => {
      const inherited = agreed.find(({ name, isOverdue }) => name === machine && isOverdue);
      return {
        type: 'blocked-machine',
        name: machine,
        isOverdue: inherited !== undefined || firing.includes(machine),
        sinceMs: Math.min(inherited?.sinceMs ?? nowMs, this.#blocked.sinceMs(machine) ?? nowMs),
        reason: obstacleTexts[reason],
        obstacle: reason,
      };
    });
  }
}

/**
 * Returns the events without the events of former pods, newest first, and then the obstacles in the statuses of the pods. An
 * event comes first because only the event names what is lacking.
 */
function presentWarnings(
  events: readonly ClusterWarning[],
  pods: ReadonlyMap<string, WorkloadPod> | undefined,
  nowMs: number,
): ClusterWarning[] {
  const isPresent = ({ object, kind, uid, obstacle }: ClusterWarning): boolean => {
    const pod = pods?.get(object);
    if (kind !== 'Pod' || pods === undefined) return true;
    // A pod fails its probes while it shuts down, and a pod on a lost machine never finishes its shutdown.
    return pod !== undefined && pod.uid === (uid ?? pod.uid) && (!pod.isTerminating || obstacle === 'machine-lost');
  };
  const ofStatuses = [...(pods?.values() ?? [])].flatMap(({ name, machine, obstacle, isTerminating }) =>
    obstacle === undefined || isTerminating ? [] : { object: name, kind: 'Pod', machine, obstacle, atMs: nowMs },
  );
  return [...events.filter(isPresent).sort((a, b) => b.atMs - a.atMs), ...ofStatuses];
}

/** A history keeps its last obstacle, which says nothing about the pod that has replaced the hindered pod. */
function forgetFormerPods(
  histories: ReadonlyMap<string, WorkloadHistory>,
  pods: ReadonlyMap<string, WorkloadPod>,
): void {
  for (const [name, history] of histories) {
    const { podUid, details } = history.hindrance ?? {};
    const pod = podUid && pods.get(`${name.slice(0, name.indexOf('/'))}/${details?.['pod']}`);
    if (podUid !== undefined && (!pod || pod.uid !== podUid)) history.hindrance = undefined;
  }
}

function detailsOf(history: WorkloadHistory | undefined, keys?: readonly string[]): WorkloadReport[] {
  const { workload = '', details = {} } = history?.hindrance ?? {};
  return Object.entries(details).flatMap(([key, value]) => {
    if (value === undefined || keys?.includes(key) === false) return [];
    if (key !== 'image') return reportOf.podDetail(workload, key, value);
    // A cut reference can name the image of a stranger, so a long reference loses its repository instead.
    const forms = [String(value), imageNameOf(String(value))];
    const image = forms.find((form) => Buffer.byteLength(`${key}=${form}`) <= maxReasonBytes);
    return image === undefined ? [] : reportOf.podDetail(workload, key, image);
  });
}

function workloadOf(object: string, kind: string, histories: ReadonlyMap<string, unknown>): string {
  if (kind === 'Pod') return workloadOfPod(object, (name) => histories.has(name));
  return kind === 'ReplicaSet' ? object.slice(0, object.lastIndexOf('-')) : object;
}

/** Returns the most important problems. All watchers must choose alike, so the order does not depend on times. */
function selectProblems(problems: readonly WorkloadProblem[]): WorkloadProblem[] {
  const rankOf = ({ type, isOverdue }: WorkloadProblem): number => 2 * problemTypes.indexOf(type) + Number(!isOverdue);
  const sorted = problems
    .filter(({ type, isOverdue }) => isOverdue || type === 'outage')
    .sort((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1));
  const omitted = sorted.slice(workloadLimits.problems).filter(({ isOverdue }) => isOverdue);
  const reason = `${omitted.length} more have no ready pod or a stuck rollout`;
  const rest = omitted
    .slice(0, 1)
    .map(({ type, isOverdue, sinceMs }) => ({ type, name: 'further workloads', isOverdue, sinceMs, reason }));
  return [...sorted.slice(0, workloadLimits.problems), ...rest];
}
