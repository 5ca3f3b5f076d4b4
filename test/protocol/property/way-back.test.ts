/** Random histories of releases, rollbacks and unrelated outages. The real observers follow a link, a container and a Deployment. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isNeededForWayBack } from '../../../services/monitor/src/core/findings/named-changes.ts';
import { ContainerChanges } from '../../../services/monitor/src/past/changes/container-changes.ts';
import { MachineJournal } from '../../../services/monitor/src/past/changes/journal.ts';
import { describeSwap } from '../../../services/monitor/src/past/changes/link-changes.ts';
import { ReleaseLinks } from '../../../services/monitor/src/past/changes/release-links.ts';
import { parseContainers } from '../../../services/monitor/src/machine/engine-api.ts';
import type { Files } from '../../../services/telemetry/src/machine/files.ts';
import { deploymentOf } from '../../../services/monitor/src/watchers/workloads.ts';
import { changesOfJournal, type PlacedChange, ProbeLog, waysBackOf, WorkloadWatcher } from '../../support/ways-back.ts';

const startMs = 1_800_000_000_000;
const tickMs = 5_000;

/** Deploys numbered releases, of which release 0 runs at first. */
interface Platform {
  /** Called at each tick. The old release still answers, or answers too, while `isRollingOut`. */
  tick(release: number, isRollingOut: boolean, nowMs: number): void;
  /** @param namedAtMs the time of the change that the open finding names */
  changes(namedAtMs: number): Promise<PlacedChange[]> | PlacedChange[];
  /** Returns the release to which a command leads, or undefined if the command fails. */
  targetOf(command: string): number | undefined;
}

function pinning(journal: MachineJournal, subject: string, namedAtMs: number): void {
  journal.isPinned = ({ atMs }) => isNeededForWayBack(subject, atMs, [{ subject, atMs: namedAtMs }]);
}

function openLink(): Platform {
  const links = new ReleaseLinks({ watch: () => undefined } as unknown as Files, () => undefined);
  const journal = new MachineJournal();
  const link = { path: '/srv/current', type: 'link', size: 1, ctimeMs: 0, root: '', unit: '' } as const;
  const files = { resolve: async () => ({ links: [], entry: { ...link, type: 'folder' as const } }) };
  const timesMs = [startMs];
  let awaitsRestart = false;
  return {
    tick: (release, isRollingOut, nowMs) => {
      links.note({ ...link, target: `releases/${release}`, ctimeMs: nowMs });
      if (awaitsRestart && !isRollingOut) timesMs.push(nowMs);
      awaitsRestart = isRollingOut;
    },
    changes: async (namedAtMs) => {
      pinning(journal, link.path, namedAtMs);
      for (const swap of links.swapsOf(link))
        journal.add(await describeSwap(link, swap, [{ unit: 'shop.service', timesMs }], files, String));
      return changesOfJournal(journal.changes);
    },
    targetOf: (command) => Number(/ln -sfn releases\/(\d+) /.exec(command)?.[1]),
  };
}

/** @param movesTag true if every release gets the same tag */
function openContainer(movesTag: boolean): Platform {
  const containers = new ContainerChanges();
  const journal = new MachineJournal();
  const labels = { project: 'shop', service: 'web', 'container-number': '1', version: '2.40.0' };
  const paths = { 'project.working_dir': '/srv/shop', 'project.config_files': '/srv/shop/compose.yaml' };
  const Labels = Object.fromEntries(
    Object.entries({ ...labels, ...paths }).map(([key, value]) => [`com.docker.compose.${key}`, value]),
  );
  let present = { release: -1, createdMs: 0 };
  return {
    tick: (release, isRollingOut, nowMs) => {
      if (release !== present.release) present = { release, createdMs: nowMs };
      const container = {
        Id: String(present.createdMs),
        Image: `registry.example/shop-team/storefront:${movesTag ? 'stable' : String(release).padStart(40, 'a')}`,
        ImageID: String(release).padStart(12, 'b'),
        Created: present.createdMs / 1_000,
        State: isRollingOut ? 'created' : 'running',
      };
      const list = parseContainers(JSON.stringify([{ ...container, Labels, Status: '' }]));
      for (const change of containers.update(list, nowMs)) journal.add(change);
    },
    changes: (namedAtMs) => (pinning(journal, 'container shop/web', namedAtMs), changesOfJournal(journal.changes)),
    targetOf: (command) => {
      const [, id, tag] = /image: "(?:b+(\d+)|registry\.example\/shop-team\/storefront:(\w+))"/.exec(command) ?? [];
      return tag === 'stable' ? present.release : Number(id ?? tag?.replace(/^a+/, ''));
    },
  };
}

/** A template that returns gets a new number, and the oldest revisions beyond the limit are deleted. */
function openDeployment(revisionHistoryLimit: number): Platform {
  const watcher = new WorkloadWatcher();
  let revisions: { readonly number: number; readonly release: number }[] = [];
  let changedAtMs = 0;
  return {
    tick: (release, isRollingOut, nowMs) => {
      const latest = revisions.at(-1);
      if (release !== latest?.release) {
        const others = revisions.filter((revision) => revision.release !== release);
        revisions = [...others, { number: (latest?.number ?? 0) + 1, release }].slice(-revisionHistoryLimit - 1);
        changedAtMs = nowMs;
      }
      const annotations = { 'deployment.kubernetes.io/revision': String(revisions.at(-1)?.number) };
      const managedFields = [{ manager: 'kubectl-set', time: new Date(changedAtMs) }];
      const template = { spec: { containers: [{ name: 'app', image: `shop:${release}` }] } };
      const deployment = {
        metadata: { namespace: 'shop', name: 'web', annotations, managedFields },
        spec: { selector: {}, revisionHistoryLimit, template },
        status: { replicas: isRollingOut ? 2 : 1, updatedReplicas: 1, readyReplicas: 1 },
      };
      watcher.see(deploymentOf(deployment), nowMs);
    },
    changes: (namedAtMs) => watcher.changes(namedAtMs),
    targetOf: (command) => {
      const [, number, image] = /--to-revision (\d+)$|set image deployment\/web app=shop:(\d+)$/.exec(command) ?? [];
      return image === undefined ? revisions.find((kept) => kept.number === Number(number))?.release : Number(image);
    },
  };
}

const platforms: Readonly<Record<string, () => Platform>> = {
  'a link': openLink,
  'a container': () => openContainer(false),
  'a container with a moving tag': () => openContainer(true),
  'a Deployment': () => openDeployment(10),
  'a Deployment that keeps one revision': () => openDeployment(1),
};

interface Step {
  /** Even releases work, and odd releases are broken. */
  readonly release: number;
  readonly rolloutTicks: number;
  readonly runTicks: number;
  /** Whether the new release answers the probes during its rollout. */
  readonly answersEarly: boolean;
  /** Whether the site fails for another reason once the rollout is over. */
  readonly hasOutage: boolean;
}

interface Offer {
  readonly target: number | undefined;
  readonly hasWorked: boolean;
  readonly present: number;
}

/** Plays a history, and returns the ways back that were offered at the end of each step at which the site failed. */
async function play(platform: Platform, steps: readonly Step[], probeTicks: number): Promise<Offer[][]> {
  const probes = new ProbeLog();
  const worked = new Set<number>();
  const offers: Offer[][] = [];
  const first = { release: 0, rolloutTicks: 0, runTicks: 3 * probeTicks, answersEarly: false, hasOutage: false };
  let ticks = 0;
  let running = 0;
  let changedAtMs = startMs;
  let namedAtMs: number | null = null;
  let declared = 0;
  for (const { release, rolloutTicks, runTicks, answersEarly, hasOutage } of [first, ...steps]) {
    if (release !== declared) changedAtMs = startMs + ticks * tickMs;
    for (let tick = 0; tick < rolloutTicks + runTicks; tick++, ticks++) {
      const nowMs = startMs + ticks * tickMs;
      const isRollingOut = tick < rolloutTicks && release !== running;
      if (!isRollingOut) running = release;
      platform.tick(release, isRollingOut, nowMs);
      if (ticks % probeTicks !== 0) continue;
      const answering = answersEarly ? release : running;
      const hasPassed = answering % 2 === 0 && (isRollingOut || !hasOutage);
      probes.note(hasPassed, nowMs + 2_000);
      if (hasPassed && !isRollingOut) worked.add(answering);
      namedAtMs = hasPassed ? null : (namedAtMs ?? changedAtMs);
      if (namedAtMs !== null) await platform.changes(namedAtMs);
    }
    declared = release;
    if (namedAtMs === null) continue;
    const waysBack = waysBackOf(await platform.changes(namedAtMs), probes.good);
    const targets = waysBack.flatMap((wayBack) =>
      wayBack === undefined || wayBack.isHistory === true ? [] : [platform.targetOf(wayBack.command ?? '')],
    );
    offers.push(targets.map((target) => ({ target, hasWorked: worked.has(target ?? -1), present: release })));
  }
  return offers;
}

const step = fc.record<Step>({
  release: fc.nat(5),
  rolloutTicks: fc.integer({ min: 1, max: 4 }),
  runTicks: fc.integer({ min: 1, max: 12 }),
  answersEarly: fc.boolean(),
  hasOutage: fc.nat(4).map((number) => number === 0),
});

it.each(Object.entries(platforms))(
  'no way back of %s leads to a state that never worked, that is gone, or that is in force',
  async (_name, open) => {
    let count = 0;
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 2, maxLength: 8 }),
        fc.constantFrom(1, 2, 6),
        async (steps, probeTicks) => {
          const offers = (await play(open(), steps, probeTicks)).flat();
          count += offers.length;
          expect(offers.filter(({ target, hasWorked, present }) => !hasWorked || target === present)).toEqual([]);
        },
      ),
      { numRuns: 2 * (fc.readConfigureGlobal().numRuns ?? 100) },
    );
    expect(count).toBeGreaterThan(20);
  },
);

it.each(Object.entries(platforms))('the way back of %s outlasts 30 broken releases in a row', async (_name, open) => {
  const steps = Array.from({ length: 30 }, (_, i) => ({
    release: 2 * i + 1,
    rolloutTicks: 2,
    runTicks: 4,
    answersEarly: false,
    hasOutage: false,
  }));
  const offers = await play(open(), steps, 2);
  expect(offers.map((ofStep) => [...new Set(ofStep.map(({ target }) => target))])).toEqual(steps.map(() => [0]));
});
