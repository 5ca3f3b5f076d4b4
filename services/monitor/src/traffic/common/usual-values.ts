/**
 * Lets what one node has learned about a site or a workload outlast that node's machine. Every node of a cluster notes the
 * values that the other nodes publish, stores these values, and hands them on (handover.ts).
 */
import { machinesKind } from '../../records/kubernetes/machines-record.ts';
import type { RecordKind, StateDeclaration } from '@starling/telemetry/records';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { ofCluster } from '@starling/telemetry/past';

export interface UsualValue<Usual> {
  readonly name: string;
  readonly usual: Usual;
  /** The Unix time at which a node last published the value. */
  readonly atMs: number;
}

export interface UsualSource<Usual, Published> {
  readonly file: StateDeclaration<readonly UsualValue<Usual>[]>;
  readonly kind: RecordKind<Published>;
  readonly valuesOf: (record: Published) => readonly UsualValue<Usual>[];
  /** Orders the copies of a value by how much harm they would excuse. */
  readonly rankOf: (usual: Usual) => number;
}

export const maxUsualValues = 2_000;
const keptMs = 7 * 86_400_000;

/** Resolves to a function that returns what any node of the cluster has learned about a name. */
export async function openUsualValues<Usual, Published>(
  context: FeatureContext & Needs<'handOver'>,
  scope: string,
  { file, kind, valuesOf, rankOf }: UsualSource<Usual, Published>,
): Promise<(name: string) => UsualValue<Usual> | undefined> {
  const { network, clock } = context;
  const byName = new Map<string, UsualValue<Usual>>();
  const isRecent = ({ atMs }: UsualValue<Usual>): boolean => Math.abs(clock.now().wallMs - atMs) < keptMs;
  const current = (): UsualValue<Usual>[] => [...byName.values()].filter(isRecent);
  const note = (news: readonly UsualValue<Usual>[]): void => {
    for (const value of news) if (value.atMs >= (byName.get(value.name)?.atMs ?? 0)) byName.set(value.name, value);
    if (byName.size <= maxUsualValues) return;
    const newestFirst = [...byName.values()].sort((a, b) => b.atMs - a.atMs);
    for (const { name } of newestFirst.slice(maxUsualValues)) byName.delete(name);
  };
  const state = await context.state(file);
  note(state.loaded ?? []);
  state.track(current);
  context.handOver(ofCluster(file, scope), {
    current,
    adopt: (copies) => {
      const confirmed = confirmedEntries(
        copies,
        ({ name }) => name,
        ({ usual }) => rankOf(usual),
      );
      note(confirmed.filter(({ atMs }) => atMs <= clock.now().wallMs));
    },
  });
  network.onRecord(kind, (node, record) => {
    // Another cluster of the network may use the same names.
    if (network.record(machinesKind, node)?.scope !== scope) return;
    const nowMs = Math.round(clock.now().wallMs);
    note(valuesOf(record).map((value) => ({ ...value, atMs: Math.min(value.atMs, nowMs) })));
  });
  return (name) => {
    const value = byName.get(name);
    return value !== undefined && isRecent(value) ? value : undefined;
  };
}
