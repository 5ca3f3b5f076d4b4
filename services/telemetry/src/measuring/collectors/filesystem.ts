/** Space, inodes and state of the local file systems, and whether network file systems answer. */
import { showBytes } from '@starling/runtime';
import type { ByteString, Space } from '../../machine/host.ts';
import { type Mount, toByteString } from '../../machine/mount-table.ts';
import type { Collected, Collector } from '../collector.ts';
import { ForcedReadOnly } from '../forced-read-only.ts';
import { MountProber } from '../mount-prober.ts';
import { type FileSystem, findFileSystems } from '../mounts.ts';
import { gauge, type Measurement, type Rank, rounding, unmeasurable } from '../reading.ts';
import type { Outcome, SourceReport } from '../source.ts';
import { volumeOf } from '../volumes.ts';
import { asPartOfPool, measureZfsPools } from '../zfs-pools.ts';

const maxFileSystems = 2_048;
/**
 * How many file systems have their utilization, and how many have all their series, published before the series of
 * users.
 */
const maxLeading = { utilization: 64, details: 8 } as const;
const notMountedReason = 'STARLING_REMOTE_MOUNTS names it, but nothing is mounted there';

export const filesystem: Collector = {
  name: 'filesystem',
  description: 'Space, inodes and state of local file systems; whether network and FUSE mounts answer',
  speed: 'slow',
  open: (machine, closing) => {
    const { ask, measuredRemotes = [], claimOf = (volume: string): string => volume } = machine.mounts ?? {};
    const prober = new MountProber(machine, closing, ask);
    const wanted = measuredRemotes.map((mountpoint) => toByteString(mountpoint.replace(/(?<=.)\/+$/, '')));
    const forcedReadOnly = new ForcedReadOnly(machine);
    let writable: ReadonlySet<string> = new Set();
    return async () => {
      const all = findFileSystems(machine.read);
      const fileSystems = all.slice(0, maxFileSystems);
      const outcomes = await prober.probe(fileSystems);
      // What has been read-only all along, such as a system image, is full by design.
      const canFillUp = ({ device, isReadOnly }: Mount) => isReadOnly !== true || writable.has(device);
      const answers = fileSystems.flatMap((fileSystem) =>
        chooseMount(asLocalIfWanted(fileSystem, wanted), outcomes).flatMap((answer) =>
          nameVolume(answer, volumeOf(fileSystem.mounts), claimOf),
        ),
      );
      writable = new Set(answers.flatMap(({ mount }) => (canFillUp(mount) ? [mount.device] : [])));
      const local = answers.filter(({ kind }) => kind !== 'remote');
      // File systems that are out of reach take no place among the leading file systems.
      local.sort((a, b) => Number(a.outcome.state === 'unmeasured') - Number(b.outcome.state === 'unmeasured'));
      const forced = forcedReadOnly.find(local.map(({ mount }) => mount));
      const pools = measureZfsPools(
        local.flatMap(({ mount, outcome: { value } }) => (value ? { mount, space: value } : [])),
      );
      const collected: Collected = [
        ...local.flatMap((answer, i) =>
          withIdentity(asPartOfPool(measurementsOf(answer, i, canFillUp(answer.mount)), answer.mount, pools), answer),
        ),
        ...local.flatMap((answer) => withIdentity([forcedReadOnlyOf(answer, forced)], answer)),
        ...pools.map(({ metric, value }) => ({ metric, value })),
        ...answers.flatMap((answer) => reportOf(answer, canFillUp(answer.mount))),
        ...wanted
          .filter((path) => !all.some(({ mounts }) => mounts.some(({ mountpoint }) => mountpoint === path)))
          .map(showPath)
          .map((name): SourceReport => ({ kind: 'mount', name, state: 'failed', reason: notMountedReason })),
      ];
      const reason = `only the first ${maxFileSystems} of ${all.length} file systems are measured`;
      const excess = all
        .slice(maxFileSystems, maxFileSystems + 1)
        .map(({ mounts }) => showPath(mounts[0]?.mountpoint ?? ''));
      return [...collected, ...excess.map((name): SourceReport => ({ kind: 'mount', name, state: 'failed', reason }))];
    };
  },
};

interface Answer {
  readonly kind: FileSystem['kind'];
  readonly mount: Mount;
  /** In series: the mount point, or the claim of a volume. */
  readonly name: string;
  /** The name of the PersistentVolume, if the file system is one. */
  readonly volume?: string | null;
  readonly outcome: Outcome<Space | null>;
}

function showPath(path: ByteString): string {
  return showBytes(Buffer.from(path, 'latin1'));
}

function asLocalIfWanted(fileSystem: FileSystem, wanted: readonly string[]): FileSystem {
  const mounts = fileSystem.mounts.filter(({ mountpoint }) => wanted.includes(mountpoint));
  return fileSystem.kind === 'remote' && mounts.length > 0 ? { kind: 'local', mounts } : fileSystem;
}

/** The first mount of the file system that this process can reach. None if only single files are mounted, as in containers. */
function chooseMount({ kind, mounts }: FileSystem, outcomes: ReadonlyMap<string, Outcome<Space | null>>): Answer[] {
  const answers = mounts
    .map((mount): Answer => ({
      kind,
      mount,
      name: showPath(mount.mountpoint),
      outcome: outcomes.get(mount.mountpoint) ?? { state: 'pending' },
    }))
    .filter(({ outcome }) => outcome.value !== null);
  return [...answers.filter(({ outcome }) => outcome.state !== 'unmeasured'), ...answers].slice(0, 1);
}

/** The mount point of a PersistentVolume changes with its pod, so its claim stands in its place. None until that is known. */
function nameVolume(answer: Answer, volume: string | null, claimOf: (volume: string) => string | undefined): Answer[] {
  const claim = volume === null ? undefined : claimOf(volume);
  if (claim !== undefined) return [{ ...answer, name: `volume ${claim}`, volume }];
  return volume === null || answer.outcome.state === 'unmeasured' ? [answer] : [];
}

/** A volume has its own name until the Kubernetes API tells its claim. The identity keeps its conditions across that change. */
function withIdentity(measurements: Measurement[], { volume }: Answer): Measurement[] {
  return volume ? measurements.map((measurement) => ({ ...measurement, identity: volume })) : measurements;
}

function reportOf({ kind, mount, name, outcome }: Answer, canFillUp: boolean): SourceReport[] {
  const { state, reason, isTimeout, durationMs } = outcome;
  const report = { kind: 'mount', name, state, reason, isTimeout, durationMs } as const;
  if (state === 'unmeasured') return [{ ...report, name: collapse(showPath(mount.mountpoint)) }];
  if (state !== 'ok' || (kind !== 'remote' && canFillUp)) return [report];
  const why =
    kind === 'remote'
      ? 'it answers; space is only measured on local file systems, and on those in STARLING_REMOTE_MOUNTS'
      : 'it is read-only, so it cannot fill up';
  return [{ ...report, state: 'unmeasured', reason: why }];
}

/** The volumes of pods and containers come and go, and are all closed for the same reason, so they are one entry. */
function collapse(mountpoint: string): string {
  return mountpoint.replace(/(\/(?:kubelet|docker|containers|containerd|lxd|incus))\/.*/, '$1/*');
}

function measurementsOf({ kind, mount, name, outcome }: Answer, position: number, canFillUp: boolean): Measurement[] {
  const { thousandth, tenthOfMegabyte, whole } = rounding;
  const attributes = { 'system.filesystem.mountpoint': name };
  const { value: space, reason } = outcome;
  const rank: Rank = position < maxLeading.utilization ? 'machine' : 'detail';
  const rankOfDetails: Rank = kind === 'memory' ? 'local' : position < maxLeading.details ? 'machine' : 'detail';
  const readOnly = {
    metric: gauge('starling.filesystem.read_only', '', whole, attributes),
    value: mount.isReadOnly === undefined ? undefined : Number(mount.isReadOnly),
    rank: rankOfDetails,
  };
  const utilization = gauge('system.filesystem.utilization', '1', thousandth, attributes);
  const inodes = gauge('starling.filesystem.inode.utilization', '1', thousandth, attributes);
  const free = {
    metric: gauge('system.filesystem.usage', 'By', tenthOfMegabyte, {
      ...attributes,
      'system.filesystem.state': 'free',
    }),
    value: space ? space.available * space.blockBytes : null,
    rank: rankOfDetails,
    reason,
  };
  const withoutShares = [unmeasurable(utilization), unmeasurable(inodes)];
  // The table of mounts tells whether it is read-only even of a mount that this user cannot reach.
  if (outcome.state === 'unmeasured')
    return [...withoutShares, unmeasurable(free.metric), { ...readOnly, rank: 'detail' }];
  if (!canFillUp) return [...withoutShares, free, readOnly];
  const used = space ? space.blocks - space.free : 0;
  return [
    {
      // Like df: without the blocks that are reserved for root.
      metric: utilization,
      value: space ? shareOf(used, used + space.available) : null,
      rank,
      reason,
    },
    free,
    {
      metric: inodes,
      value: space ? shareOf(space.inodes - space.freeInodes, space.inodes) : undefined,
      rank: rankOfDetails,
      reason,
    },
    readOnly,
  ];
}

function forcedReadOnlyOf({ mount, name }: Answer, forcedDevices: ReadonlySet<string>): Measurement {
  const attributes = { 'system.filesystem.mountpoint': name };
  return {
    metric: gauge('starling.filesystem.forced_read_only', '', rounding.whole, attributes),
    value: mount.isReadOnly === undefined ? undefined : Number(forcedDevices.has(mount.device)),
    rank: 'local',
  };
}

/** Undefined for a file system without a fixed size or number of inodes. */
function shareOf(used: number, total: number): number | undefined {
  return total > 0 && used >= 0 && used <= total ? used / total : undefined;
}
