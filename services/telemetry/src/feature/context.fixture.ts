/** A whole context for the test of one feature. A test names only the parts that matter to it. */
import { createLog, readTable, type ValidSettingValues } from '@starling/runtime';
import { MemoryHost } from '../machine/memory-host.fixture.ts';
import { MemoryDirectory } from './virtual-time.fixture.ts';
import { BlindSpots } from '../records/blind-spots.ts';
import type { FeatureContext, NoSettings, SettingTable } from './feature.ts';

type Nested = 'self' | 'machine' | 'network';

export type ContextParts<Settings> = Partial<Omit<FeatureContext<Settings>, Nested>> & {
  readonly [Name in Nested]?: Partial<FeatureContext[Name]>;
};

const silentLog = createLog({ level: 'silent', format: 'json' }, { write: () => undefined });

/** Returns the context of a node `self` that has no peers, on an empty machine with the time of `directory`. */
export function contextOf<Settings = NoSettings>(
  parts: ContextParts<Settings> = {},
  directory = new MemoryDirectory(new MemoryHost().time),
): FeatureContext<Settings> {
  const { time, state } = directory;
  const { settings = {} as Settings, self: { id = 'self', name = id } = {}, clock = time } = parts;
  return {
    settings,
    publish: () => undefined,
    blindSpots: new BlindSpots(() => undefined),
    clock,
    scheduler: time.scheduler,
    isIdle: () => false,
    guard: (work) => void work(),
    state,
    random: () => 0.5,
    log: silentLog,
    ...parts,
    self: {
      id,
      name,
      cluster: 'starling',
      version: '1',
      labels: () => ({}),
      sign: () => new Uint8Array(64),
      certificate: () => ({ notBeforeMs: 0, notAfterMs: 8e15 }),
      ...parts.self,
    },
    machine: { ...new MemoryHost(time).open(), ...parts.machine },
    network: {
      asOf: () => ({ node: id, name, time: new Date(clock.now().wallMs).toISOString() }),
      statuses: () => [],
      nodeCount: () => 1,
      node: () => null,
      metrics: () => ({}),
      record: () => undefined,
      onRecord: () => undefined,
      snapshotOf: () => undefined,
      onSnapshot: () => undefined,
      publishesSnapshots: () => false,
      nodesWithoutSnapshots: () => [],
      lostPeersOf: () => [],
      predecessor: () => null,
      ...parts.network,
    },
  };
}

/** Returns the default settings of a feature, with some values replaced. */
export function settingsOf<Table extends SettingTable>(
  { settings }: { readonly settings?: Table },
  values: Partial<ValidSettingValues<Table>> = {},
): ValidSettingValues<Table> {
  return { ...readTable(settings ?? {}, {}, [], /^$/).values, ...values } as ValidSettingValues<Table>;
}

/** Stands for a need that the test does not use. */
export function unused(): never {
  throw new Error('The test does not provide this function.');
}
