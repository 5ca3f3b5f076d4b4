/** Finds the files of each service: the paths that a systemd unit names, and the paths that a container mounts. */
import { posix } from 'node:path';
import { ifUnread } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { purposeOf, serviceNameOf } from '../../machine/unit-names.ts';

/** Times are Unix times. */
export interface ServicePaths {
  readonly unit: string;
  readonly paths: readonly string[];
  /** The paths of the machine's own system among `paths`, such as /etc/localtime, which a container only borrows. */
  readonly borrowedPaths?: readonly string[];
  /** True for a unit that runs once and ends, such as the migration of a database. */
  readonly isJob?: boolean;
  /** The latest attempt to start the service, or 0 if it is unknown. */
  readonly startedAtMs: number;
  /** The latest reload since that start, or 0. */
  readonly reloadedAtMs: number;
}

const maxServices = 128;
const maxPathsOfService = 24;

const pathProperties = [
  'FragmentPath',
  'DropInPaths',
  'EnvironmentFiles',
  'ExecStart',
  'ExecStartPre',
  'WorkingDirectory',
];
const otherProperties = [
  'Id',
  'Type',
  'RemainAfterExit',
  'MainPID',
  'TriggeredBy',
  'ConfigurationDirectory',
  'ExecReload',
  'InactiveExitTimestampMonotonic',
];

/** The folders in which programs keep what they write themselves. */
const dataFolder = /^\/(?:data|dev|proc|run|sys|tmp|var\/(?:backups|cache|lib|lock|log|mail|run|spool|tmp))(?:\/|$)/;
/** A service that names one of these folders, as a backup or a monitor does, does not consist of their files. */
const sharedFolder =
  /^\/(?:|etc|home(?:\/[^/]+)?|root|srv|opt|mnt|media|var(?:\/www)?|(?:usr\/)?(?:local|s?bin|lib)|usr)$/;

/**
 * Returns the services of the machine, or null if systemd does not answer.
 * @param firstUnits the units that come first, and that are included even if they do not run
 */
export async function readServicePaths(
  machine: Machine,
  firstUnits: readonly string[],
): Promise<ServicePaths[] | null> {
  const workloads = machine.inventory().workloads() ?? [];
  const running = workloads.flatMap(({ path, pathName }) => (path.startsWith('/system.slice/') ? pathName : []));
  const units = [...new Set([...firstUnits, ...running])]
    .filter((unit) => unit.endsWith('.service') && purposeOf(unit) === undefined)
    .slice(0, maxServices);
  const output = await machine.systemd.showText(units, [...pathProperties, ...otherProperties]);
  if (output === null) return null;
  const ofUnits: ServicePaths[] = [];
  for (const block of output.split('\n\n')) {
    const service = await readUnit(block, machine);
    if (service !== null) ofUnits.push(service);
  }
  const ofContainers = (machine.engine.listed ?? [])
    .filter(({ unit, isRunning }) => isRunning || firstUnits.includes(unit))
    .map(({ unit, mounts = [] }): ServicePaths => {
      const sources = mounts.flatMap(({ source, target }) => (dataFolder.test(target) ? [] : source));
      const startedAtMs = workloads.find(({ name }) => name === unit)?.createdMs ?? 0;
      const borrowedPaths = mounts.flatMap(({ source, target }) =>
        /^\/(?:etc|usr|lib)\//.test(source) && target.endsWith(source) ? source : [],
      );
      return { unit, paths: usablePaths(sources), borrowedPaths, startedAtMs, reloadedAtMs: 0 };
    });
  const rankOf = ({ unit }: ServicePaths): number => Number(!firstUnits.includes(unit));
  return [...ofUnits, ...ofContainers].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, maxServices);
}

/** Parses the answer of `systemctl show` about one unit. Returns null for a job that a timer starts. */
async function readUnit(block: string, machine: Machine): Promise<ServicePaths | null> {
  const valuesOf = (name: string): string[] =>
    block.split('\n').flatMap((line) => (line.startsWith(`${name}=`) ? line.slice(name.length + 1) : []));
  const [unit] = valuesOf('Id');
  if (unit === undefined || valuesOf('TriggeredBy').join().includes('.timer')) return null;
  const pid = Number(valuesOf('MainPID')[0]);
  // The kernel reads a command line from the memory of its process, and so waits while that process hangs on a dead mount.
  const commandLine = pid > 0 ? ((await machine.readAsync(`/proc/${pid}/cmdline`).catch(ifUnread)) ?? '') : '';
  const words = [...pathProperties.flatMap(valuesOf), commandLine].join(' ').split(/[\s\0=;]+/);
  // Most packages do not name their configuration, and keep it below /etc under the name of their service.
  const name = serviceNameOf(unit).replace(/@.*/, '');
  const folders = [name, name.replace(/(?<=[a-z])[^a-z].*/, ''), `default/${name}`, `sysconfig/${name}`];
  const configuration = [...valuesOf('ConfigurationDirectory').flatMap((value) => value.split(' ')), ...folders];
  const startMs = Number(valuesOf('InactiveExitTimestampMonotonic')[0]) / 1_000;
  return {
    unit,
    // systemd marks an optional working directory with `!` or `-`.
    paths: usablePaths([
      ...configuration.map((folder) => `/etc/${folder}`),
      ...words.map((word) => word.replace(/^[!-]/, '')),
    ]),
    isJob: valuesOf('Type')[0] === 'oneshot' && valuesOf('RemainAfterExit')[0] !== 'yes',
    startedAtMs: startMs > 0 ? machine.clock.now().wallMs - (machine.host.monotonicMs() - startMs) : 0,
    reloadedAtMs: parseStartTime(valuesOf('ExecReload')[0] ?? ''),
  };
}

function usablePaths(words: readonly string[]): string[] {
  const paths = words.flatMap((word) => (word.startsWith('/') ? posix.resolve(word) : []));
  return [...new Set(paths)].filter(isScanned).slice(0, maxPathsOfService);
}

/** Returns false for the data of programs, and for the folders that belong to no single service. */
export function isScanned(path: string): boolean {
  return !dataFolder.test(path) && !sharedFolder.test(path);
}

/** Parses `start_time=[Mon 2026-12-28 12:23:55 UTC]`. systemd prints the time zone of the machine, as Node.js assumes it. */
export function parseStartTime(command: string): number {
  const [, date, time, zone] = /start_time=\[\w+ ([\d-]{10}) ([\d:]{8}) ?([^\]]*)\]/.exec(command) ?? [];
  return Date.parse(`${date}T${time}${zone === 'UTC' ? 'Z' : ''}`) || 0;
}
