/**
 * Answers the first question in an incident: what changed?
 *
 * Each node watches its own machine for reboots, package upgrades, restarted services, and changes of ports,
 * mounts, addresses and the clock (observer.ts). The node lists the newest changes in a journal, and leaves out routine
 * changes such as a nightly restart (journal.ts). It sends the journal to all other nodes, so the journal is still
 * available if the machine dies. Users can add their own notes with `starling mark`.
 *
 * When a site fails or a service ends, each node on its path also scans the times of its files once (file-scan.ts). The
 * finding then names the changes between the last good probe and the first bad one (selection.ts), and the way back:
 *
 *     shop is down: HTTP status 500, since 14:20 UTC; just before, on web-1: /srv/shop/current now points to releases/42
 *
 * If several machines have the same fault, the finding also says what sets them apart from the healthy machines, such
 * as their kernel version (shared-facts.ts).
 */
import { isReplica } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { readBoolean, setting } from '@starling/runtime';
import { scanIntervalMs } from '../../machine/machine.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { expectationSettings, publishesNames, watchedParts } from '../../machine/settings.ts';
import { settingNames } from '../../manifest.ts';
import type { Feature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { isNeededForWayBack, namedChangesOf } from '../../core/findings/named-changes.ts';
import { addressesOf } from './addresses.ts';
import { ContainerChanges } from './container-changes.ts';
import { changeHandlers } from './handlers.ts';
import { isPackageRun } from './journal.ts';
import { JournalPublisher, type Timing } from './journal-publisher.ts';
import { readSystemFacts } from './machine-facts.ts';
import { emptyObserverState, type Lists, MachineObserver } from './observer.ts';
import { watchPolicyChanges } from './policy-changes.ts';
import { withPrecedingChanges } from './preceding.ts';
import type { JournalEntry } from './record.ts';
import { RunningWorkloads } from './running-workloads.ts';
import { ScanSchedule, scanWhenServicesEnd } from './scan-schedule.ts';
import { journalFile } from './stored-journal.ts';

const settings = {
  ...consumerSettings,
  ...expectationSettings,
  changes: setting(
    settingNames.changes,
    'true',
    readBoolean,
    'Keeps and publishes a journal of what changes on this machine, such as upgrades, restarts and the paths of the files that changed before a fault. With `false`, the node still takes marks and names the changes of other machines.',
  ),
} as const;

export const changesFeature: Feature<typeof settings, Needs<'policy' | 'rule' | 'graph' | 'lastFindings'>> = {
  settings,
  start: async (context) => {
    const { self, network, clock, publish, guard, machine } = context;
    const isObserving = context.settings.changes;
    const state = await context.state(journalFile);
    const stored = state.loaded ?? emptyObserverState;
    const { bootId, kernel, system } = readSystemFacts(machine);
    // A replica that starts under another kernel may only have moved to another machine.
    const bootFacts = isReplica({ labels: self.labels() }) ? { bootId: '', kernel: '' } : { bootId, kernel };
    const workloads = new RunningWorkloads(machine);
    const watched = watchedParts(context.settings.expectations, machine);
    const readLists = (ports: Lists['ports'] = null): Lists | undefined => {
      if (!isObserving) return undefined;
      const inventory = machine.inventory();
      const running = machine.host.system.ownAddress === undefined ? inventory.workloads() : null;
      const mounts = watched.devices ? inventory.mounts()?.mounts.filter(({ lifetime }) => lifetime !== 'never') : null;
      const interfaces = inventory.addresses();
      return {
        workloads: running && machine.reads.attempt('starts and stops of services', () => workloads.list(running)),
        ports,
        mounts: mounts?.map(({ mountpoint }) => ({ key: mountpoint, subject: mountpoint })) ?? null,
        addresses: interfaces && addressesOf(interfaces),
      };
    };
    const observer = new MachineObserver(
      {
        machine,
        facts: () => ({
          ...bootFacts,
          name: self.name,
          version: self.version,
          policy: context.policy()?.version ?? '',
        }),
      },
      isObserving
        ? stored
        : {
            ...emptyObserverState,
            ...(stored.ledger && { ledger: stored.ledger }),
            changes: stored.changes.filter(({ type }) => type === 'mark'),
          },
    );
    const isPinned = (change: JournalEntry): boolean =>
      change.transition !== undefined &&
      isNeededForWayBack(change.subject, change.atMs, namedChangesOf(context.lastFindings(), self.id));
    observer.journal.isPinned = isPinned;
    const publisher = new JournalPublisher({
      isPinned,
      ledger: () => observer.journal.ledger,
      header: isObserving ? { isObserving, kernel, system } : { isObserving, kernel: '', system: '' },
      showsNames: publishesNames(context.settings.consumers, machine),
      nodeCount: () => network.nodeCount(),
      publish,
    });
    state.track(() => observer.state);
    let savedChanges = observer.journal.changes;
    const save = (): Promise<void> => {
      savedChanges = observer.journal.changes;
      return state.save();
    };
    const update = (timing: Timing, lists?: Lists): Promise<void> | undefined => {
      if (isObserving) observer.observe(clock.now(), lists);
      publisher.update(observer.journal.changes, clock.now().monotonicMs, timing);
      // New software may bring a link to its releases, or files that change all the time.
      const news =
        observer.journal.changes === savedChanges
          ? []
          : observer.journal.changes.filter((change) => !savedChanges.includes(change));
      if (news.some((change) => change.type === 'started' || isPackageRun(change))) scans?.requestSurvey();
      // Write the file only if the journal's entries have changed. A mere repetition of a routine change causes no
      // write.
      return observer.journal.changes === savedChanges ? undefined : save();
    };
    const scan = async (): Promise<void> => {
      const listed = isObserving && watched.network ? await machine.inventory().ports() : null;
      const ports = listed?.flatMap(({ name, owner }) =>
        owner === null ? [] : { key: name, subject: name, detail: owner.traits.owner },
      );
      await machine.pause();
      await update('in-budget', readLists(ports));
    };
    const { type, container, ownAddress } = machine.host.system;
    // The files of a pod or of a container without the host's files are not the files of the machine's services.
    const seesFiles =
      type === 'Linux' &&
      ownAddress === undefined &&
      (container === null || (container !== 'pod' && machine.root !== ''));
    const scans =
      isObserving && seesFiles
        ? new ScanSchedule(context, {
            onChanges: (changes) => {
              for (const change of changes) observer.journal.add(change);
              return update('at-once', readLists());
            },
            onConstantFiles: (paths) => observer.journal.removeFiles(paths),
          })
        : null;
    if (scans !== null) scanWhenServicesEnd(machine, scans);
    const containers = new ContainerChanges();
    const compareContainers = (): Promise<void> | undefined => {
      const changes = isObserving ? containers.update(machine.engine.listed ?? [], clock.now().wallMs) : [];
      for (const change of changes) observer.journal.add(change);
      return changes.length === 0 ? undefined : update('in-budget');
    };
    machine.engine.onUpdate(() => guard(compareContainers));
    guard(compareContainers);
    guard(() => update('in-budget'));
    guard(scan);
    context.scheduler.every(scanIntervalMs, scan);
    await save();

    const policyChanges = watchPolicyChanges(context.policy, () => clock.now().wallMs);
    const hasKnownStart = (finding: Finding): boolean =>
      !policyChanges.isOfNewRule(finding, context.rule(finding.cause)?.overSeconds ?? 0);
    return {
      review: (findings, view, graph) => withPrecedingChanges(findings, view, graph, policyChanges.has, hasKnownStart),
      reviewStage: 'annotate',
      handlers: changeHandlers(context, (mark, id) => {
        observer.journal.addMark(mark, id);
        publisher.update(observer.journal.changes, clock.now().monotonicMs, 'at-once');
        void save();
      }),
      // When an alert begins to fire, look at once for recent changes on this machine, such as an upgrade. Other nodes
      // then receive the changes together with the alert, and can mention the changes in the notification.
      explainCondition: (_rule, _metric, hasBegun) => {
        if (hasBegun !== true) return undefined;
        void update('next-bundle', readLists());
        scans?.requestScan();
        return undefined;
      },
      lookForCause: (subjects) => {
        const own = subjects.filter(({ node }) => node === self.id);
        if (own.length > 0) scans?.requestScan(own.flatMap((subject) => (subject.type === 'unit' ? subject.name : [])));
      },
      onReadings: (_readings, isComplete) => {
        policyChanges.update();
        if (isComplete) void update('in-budget');
      },
    };
  },
};
