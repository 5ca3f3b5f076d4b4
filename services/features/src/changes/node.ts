/**
 * Answers the first question in an incident: what changed?
 *
 * Each node watches its own machine for reboots, package upgrades, restarted services and pods, and changes of ports,
 * mounts, addresses and the clock (observer.ts). The node lists the newest changes in a journal, and leaves out routine
 * changes such as a nightly restart (journal.ts). It sends the journal to all other nodes, so the journal is still
 * available if the machine dies. Users can add their own notes with `starling mark`.
 *
 * A finding then mentions up to two changes from the 15 minutes before it began (preceding.ts):
 *
 *     db-1: missing because it stopped answering, since 06:12 UTC; 4 min before: postgresql-16 was upgraded
 *
 * If several machines have the same fault, the finding also says what sets them apart from the healthy machines, such
 * as their kernel version (shared-facts.ts).
 */
import { networkInterfaces } from 'node:os';
import { metricId } from '@starling/gossip';
import { readBoolean, setting } from '@starling/runtime';
import { consumerSettings, publishesNames } from '../consumers/setting.js';
import { openSystemFiles } from '../consumers/system-files.js';
import { latestMachineScan } from '../expectations/latest-scan.js';
import type { Feature } from '../feature.js';
import { addressesOf } from './addresses.js';
import { changeHandlers } from './handlers.js';
import { JournalPublisher } from './journal-publisher.js';
import { readSystemFacts, readUptimeMs } from './machine-facts.js';
import { emptyObserverState, MachineObserver } from './observer.js';
import { withPrecedingChanges } from './preceding.js';
import type { PresentThing } from './presence.js';
import { RunningWorkloads } from './running-workloads.js';
import { journalFile, parseJournalFile, serializeState } from './stored-journal.js';

const settings = {
  ...consumerSettings,
  changes: setting(
    'CHANGES',
    'true',
    readBoolean,
    'Keeps and publishes a journal of what changes on this machine, such as upgrades and restarts. With `false`, the node still takes marks and names the changes of other machines.',
  ),
} as const;

/** When a rule fires, the machine is scanned for recent changes. This is the minimum time between two such scans. */
const minScanGapMs = 2_000;
/**
 * The hook `explainCondition` is called repeatedly while an alert fires. If the calls pause for longer than this, the
 * alert is assumed to have resolved.
 */
const conditionGapMs = 40_000;

export const changesFeature: Feature<typeof settings> = {
  settings,
  start: async (context) => {
    const { self, network, clock, publish, guard } = context;
    const { root } = context.machine;
    const isObserving = context.settings.changes;
    const file = context.storage(journalFile);
    const stored = (await file.read(parseJournalFile)) ?? emptyObserverState;
    const files = openSystemFiles(root);
    const { bootId, kernel, system } = readSystemFacts(files);
    const workloads = new RunningWorkloads(root);
    const observer = new MachineObserver(
      {
        root,
        facts: () => ({
          bootId,
          kernel,
          name: self.name,
          version: self.version,
          policy: context.policy()?.version ?? '',
        }),
        uptimeMs: () => readUptimeMs(files),
        lists: {
          workloads: () => workloads.list(),
          ports: () =>
            latestMachineScan(self)?.ports.map(({ name, owner }) => ({ key: name, subject: name, detail: owner })) ??
            null,
          mounts: () => latestMachineScan(self)?.mounts.map((path) => ({ key: path, subject: path })) ?? null,
          // In a container, the node sees the container's addresses instead of the machine's, so it lists no addresses.
          addresses: () => (root === '' ? readAddresses() : null),
        },
      },
      isObserving ? stored : { ...emptyObserverState, changes: stored.changes.filter(({ type }) => type === 'mark') },
    );
    const publisher = new JournalPublisher({
      header: isObserving ? { isObserving, kernel, system } : { isObserving, kernel: '', system: '' },
      showsNames: publishesNames(context.settings.consumers, root),
      nodeCount: () => network.nodeCount(),
      publish,
    });
    let savedText = serializeState(observer.state);
    let savedChanges = observer.journal.changes;
    const save = async (): Promise<void> => {
      const text = serializeState(observer.state);
      savedChanges = observer.journal.changes;
      if (text !== savedText) await file.write((savedText = text));
    };
    const update = (isForCondition: boolean): Promise<void> | undefined => {
      if (isObserving) observer.observe(clock.now(), isForCondition);
      publisher.update(observer.journal.changes, clock.now().monotonicMs, isForCondition ? 'next-bundle' : 'in-budget');
      // Write the file only if the journal's entries have changed. A mere repetition of a routine change causes no
      // write.
      return observer.journal.changes === savedChanges ? undefined : save();
    };
    guard(() => update(false));
    await save();

    /**
     * When the hook `explainCondition` was last called for each alert, by the monotonic clock. Keyed by rule and
     * metric.
     */
    const explainedAtMs = new Map<string, number>();
    let scannedAtMs = Number.NEGATIVE_INFINITY;
    return {
      review: withPrecedingChanges,
      reviewStage: 'annotate',
      handlers: changeHandlers(context, async (mark) => {
        observer.journal.add(mark);
        publisher.update(observer.journal.changes, clock.now().monotonicMs, 'at-once');
        await save();
      }),
      // When an alert begins to fire, look at once for recent changes on this machine, such as an upgrade. Other nodes
      // then receive the changes together with the alert, and can mention the changes in the notification.
      explainCondition: (rule, metric) => {
        const nowMs = clock.now().monotonicMs;
        const key = `${rule} ${metricId(metric)}`;
        const hasBegun = nowMs - (explainedAtMs.get(key) ?? Number.NEGATIVE_INFINITY) > conditionGapMs;
        if (hasBegun)
          for (const [other, atMs] of explainedAtMs) if (nowMs - atMs > conditionGapMs) explainedAtMs.delete(other);
        explainedAtMs.set(key, nowMs);
        if (hasBegun && nowMs - scannedAtMs >= minScanGapMs) {
          scannedAtMs = nowMs;
          void update(true);
        }
        return undefined;
      },
      onReadings: (_readings, isComplete) => {
        if (isComplete) void update(false);
      },
      stop: save,
    };
  },
};

/** Returns the network interfaces, or null if a sandbox forbids listing them. */
function readAddresses(): PresentThing[] | null {
  try {
    return addressesOf(networkInterfaces());
  } catch {
    return null;
  }
}
