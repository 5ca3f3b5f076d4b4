/** A machine named web-1 with given files, listening ports and containers, whose entrances a test reads. */
import type { ExpectedPort } from '../../records/entrances/declaration.ts';
import { MachineEntrances } from './machine.ts';
import { sourceSettings } from './node.ts';
import type { Machine } from '../../machine/machine.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { settingsOf, unused } from '../../../../telemetry/src/feature/context.fixture.ts';

export interface MachineParts {
  /** A text that begins with `-> ` is a link. Null stands for a file or folder that is closed to the node. */
  readonly files?: Record<string, string | null>;
  /** The unit that listens at each port, without `.service`. An empty name stands for an unknown owner. */
  readonly ports?: Record<number, string>;
  /** The inodes of the listening sockets. */
  readonly inodes?: readonly string[];
  readonly engine?: object;
  readonly systemd?: object;
  readonly expected?: ReadonlyMap<number, ExpectedPort>;
  /** The value of `STARLING_ENTRANCE_PATHS`. */
  readonly entrancePaths?: Record<string, string>;
  readonly addresses?: readonly string[];
}

export function openMachineEntrances(parts: MachineParts) {
  const { files = {}, ports = {}, engine, systemd, expected, entrancePaths, addresses = ['192.0.2.1'] } = parts;
  const clock = { monotonicMs: 0, wallMs: 0 };
  const below = (folder: string): string[] =>
    Object.keys(files).flatMap((path) =>
      path.startsWith(`${folder}/`) ? (path.slice(folder.length + 1).split('/')[0] ?? []) : [],
    );
  const ownerOf = (unit: string): object =>
    unit === '' ? { owner: 'user root' } : { owner: unit, unit: `${unit}.service` };
  const listeners = (): object[] =>
    Object.entries(ports).map(([name, unit]) => ({
      name,
      port: Number(name),
      inodes: parts.inodes ?? [name],
      isLoopbackOnly: false,
      owner: { origin: 'system', traits: ownerOf(unit) },
    }));
  const machine = {
    engine: engine ?? { containers: [], listed: null },
    systemd,
    read: (path: string) => files[path] ?? '',
    readAsync: async (path: string) => files[path] ?? '',
    isClosed: (path: string) =>
      Object.keys(files).some((key) => files[key] === null && `${path}/`.startsWith(`${key}/`)),
    readLink: (path: string) => /^-> (.*)/.exec(files[path] ?? '')?.[1] ?? '',
    list: (path: string) => [...new Set(below(path))],
    listDirectories: () => [],
    stat: (path: string) => {
      const size = path in files ? (files[path]?.length ?? 1) : below(path).length;
      return size === 0 ? null : { ino: 1, size, mtimeMs: 0 };
    },
    interfaces: () => ({ eth0: addresses.map((address) => ({ address, internal: false })) }),
    inventory: () => ({ ports: async () => listeners() }),
  };
  const context = contextOf({
    self: { name: 'web-1' },
    settings: settingsOf({ settings: sourceSettings }, { consumers: 'true', entrancePaths: entrancePaths ?? null }),
    clock: { now: () => clock },
    // The made-up engine, systemd and listeners have only the fields that the search for entrances reads.
    machine: machine as unknown as Machine,
  });
  const probes = { probe: unused, queryDns: unused };
  const source = new MachineEntrances({ ...context, probes }, (port) => expected?.get(port));
  /** Returns each entrance as `name ports`, and then each site that is not watched as `name: reason`. */
  const scan = async (): Promise<string[]> => {
    await source.refresh();
    const { declarations = [], unwatched = [] } = source.sites() ?? {};
    return [
      ...declarations.map(({ name, ports: { http, https }, isBackendRemoved }) =>
        [name, http, https && `tls:${https}`, isBackendRemoved && 'removed'].filter(Boolean).join(' '),
      ),
      ...unwatched.map(({ name, reason }) => `${name}: ${reason}`),
    ];
  };
  return { source, clock, scan };
}
