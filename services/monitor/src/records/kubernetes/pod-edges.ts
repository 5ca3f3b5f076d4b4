/** Pod edges records (kind 115): the Services that the workloads of one machine use (PROTOCOL 4.17). */
import type { NodeId } from '@starling/gossip/format';
import { kindNumbers } from '../../manifest.ts';
import type { FinderView } from '../finder-view.ts';
import { codecOf, field, firstItems, type RecordKind } from '@starling/telemetry/records';
import { portField } from '../served-ports.ts';
import { append } from './agreement.ts';
import { derived } from '../../platform/derived.ts';
import { isFailing, type Use } from '../used-ports.ts';

export interface ServiceUse extends Pick<Use, 'port' | 'state' | 'sinceMs' | 'isRefused' | 'awaitsServer'> {
  /** The Service, as `namespace/name`. */
  readonly target: string;
}

/** Short connections that their server has closed first. Each end is named by the Service that its pod is behind. */
export interface ShortCall {
  readonly client: string;
  readonly target: string;
  /** The port at which the server's pod listens. */
  readonly port: number;
}

export interface WorkloadEdges {
  /** The workload, as `namespace/name`. */
  readonly owner: string;
  /** The TCP ports on which its pods listen. Empty if no pod of the workload runs on the machine. */
  readonly ports: readonly number[];
  readonly uses: readonly ServiceUse[];
  /** The short calls that the workload's pods have served. Stored bundles up to 0.4.0 lack these calls. */
  readonly shortCalls?: readonly ShortCall[];
}

export const maxListedPorts = 16;
export const maxListedShortCalls = 16;
/** A workload with more edges, such as an ingress controller, has several entries in the record. */
export const maxListedUses = 32;

/**
 * Splits the workloads into entries, in the order in which a full record keeps them: the entries with a failing edge, the
 * first entry of each other workload, and the rest.
 * @param workloads each with its failing edges first
 */
export function entriesForRecord(workloads: readonly WorkloadEdges[]): WorkloadEdges[] {
  const first: WorkloadEdges[] = [];
  const further: WorkloadEdges[] = [];
  for (const workload of workloads) {
    const { owner, uses } = workload;
    first.push(uses.length > maxListedUses ? { ...workload, uses: uses.slice(0, maxListedUses) } : workload);
    for (let start = maxListedUses; start < uses.length; start += maxListedUses)
      further.push({ owner, ports: [], uses: uses.slice(start, start + maxListedUses) });
  }
  const all = [...first, ...further];
  return [...new Set([...all.filter(({ uses }) => uses.some(isFailing)), ...all])];
}

/** Most callers use Services of their own namespace, so the record omits that namespace. */
function mapTargets(edges: WorkloadEdges, rename: (target: string, prefix: string) => string): WorkloadEdges {
  const prefix = edges.owner.slice(0, edges.owner.indexOf('/') + 1);
  return { ...edges, uses: edges.uses.map((use) => ({ ...use, target: rename(use.target, prefix) })) };
}

const edgesField = field.mapped<WorkloadEdges, WorkloadEdges>(
  field.object<Omit<WorkloadEdges, 'shortCalls'>>({
    owner: field.text(253),
    ports: field.list(portField, maxListedPorts),
    uses: field.list(
      field.object<ServiceUse>({
        target: field.text(127),
        port: portField,
        state: field.oneOf(['working', 'idle', 'suspect', 'failing']),
        sinceMs: field.time,
        isRefused: field.boolean,
        awaitsServer: field.boolean,
      }),
      maxListedUses,
    ),
  }),
  (edges) => mapTargets(edges, (target, prefix) => (target.startsWith(prefix) ? target.slice(prefix.length) : target)),
  (edges) => mapTargets(edges, (target, prefix) => (target.includes('/') ? target : prefix + target)),
);

const shortCallsField = field.list(
  field.object<ShortCall>({ client: field.text(127), target: field.text(127), port: portField }),
  maxListedShortCalls,
);

const exampleUse = { port: 8_080, state: 'working', sinceMs: 0, isRefused: false, awaitsServer: false } as const;

/**
 * @clause 4.17
 * A `target` without a namespace is in the namespace of the workload. The other fields of a use mean the same as in
 * kind 42 (4.24). A workload with more than 32 uses has further entries without ports. The entries with a failing edge
 * come first, so that they survive if the list is truncated.
 *
 * In `shortCalls`, a server that may have been called through any of several Services is named by all of them, as in
 * `db/pg-r or pg-rw`.
 * @see WorkloadEdges, ServiceUse, ShortCall
 */
export const podEdgesKind: RecordKind<readonly WorkloadEdges[]> = {
  name: 'pod-edges',
  number: kindNumbers['pod-edges'],
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: firstItems('some calls of pods'),
  summary: 'The Services that the workloads of a Kubernetes machine use, and whether their attempts fail.',
  showsFault: (workloads) => workloads.some(({ uses }) => uses.some(isFailing)),
  examples: [
    [],
    [
      {
        owner: 'shop/checkout',
        ports: [8_080],
        uses: [
          { ...exampleUse, target: 'shop/pay', state: 'failing', sinceMs: 1_800_000_000_000, isRefused: true },
          { ...exampleUse, target: 'data/queue' },
        ],
      },
    ],
    [
      {
        owner: 'shop/pay',
        ports: [8_080],
        uses: [],
        shortCalls: [{ client: 'shop/proxy', target: 'shop/pay', port: 8_080 }],
      },
    ],
  ],
  ...codecOf(field.extendedList<WorkloadEdges, 'shortCalls'>(edgesField, 512, { shortCalls: [shortCallsField, []] })),
  maxBytes: 12_000,
};

export interface Call extends ServiceUse {
  readonly caller: string;
  readonly node: NodeId;
}

/** The edges of all machines, indexed. */
export interface ApplicationMap {
  readonly byCaller: ReadonlyMap<string, readonly Call[]>;
  readonly byService: ReadonlyMap<string, readonly Call[]>;
  /** The machines on which a workload listens, with its ports there. A lost machine keeps its entries. */
  readonly listeners: ReadonlyMap<string, readonly { readonly node: NodeId; readonly ports: readonly number[] }[]>;
}

export interface MapSource extends Pick<FinderView, 'record'> {
  readonly nodes: readonly Pick<FinderView['nodes'][number], 'id' | 'state' | 'stopReason'>[];
}

/** A node that is absent cannot see attempts, so its edges count as idle. */
export const applicationMapOf = derived((view: MapSource): ApplicationMap => {
  const byCaller = new Map<string, Call[]>();
  const byService = new Map<string, Call[]>();
  const listeners = new Map<string, { node: NodeId; ports: readonly number[] }[]>();
  for (const { id: node, state, stopReason } of view.nodes)
    for (const { owner, ports, uses } of view.record(podEdgesKind, node) ?? []) {
      // The calls of a retired machine stay for the pods' next machine, but that machine's pods serve nobody.
      if (ports.length > 0 && stopReason !== 'retired') append(listeners, owner, { node, ports });
      for (const use of uses) {
        const call: Call = { ...use, caller: owner, node, ...(state === 'failed' && { state: 'idle' }) };
        append(byCaller, owner, call);
        append(byService, use.target, call);
      }
    }
  return { byCaller, byService, listeners };
});
