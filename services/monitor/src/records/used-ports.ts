/** The record in which a machine lists the ports that it uses, by node and never by address (PROTOCOL 4.24). */
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../manifest.ts';
import { type NodeTag, portField, tagField } from './served-ports.ts';

/**
 * - `working`: the client has used the service in the last minutes.
 * - `idle`: the client no longer uses the service, which is never a fault.
 * - `suspect`: attempts have begun to fail.
 * - `failing`: attempts have kept failing.
 */
const useStates = ['working', 'idle', 'suspect', 'failing'] as const;

export type UseState = (typeof useStates)[number];

/** The edges from the programs of one machine to one port. */
export interface Use {
  /**
   * The server's tag. All servers outside the network with the same port are one entry, in which this field is null,
   * and zero on the wire.
   */
  readonly server: NodeTag | null;
  readonly port: number;
  /** The systemd units that use the port. Empty if the kernel has named none. */
  readonly units: readonly string[];
  readonly state: UseState;
  /** The Unix time of the first failed attempt; 0 unless the state is `suspect` or `failing`. */
  readonly sinceMs: number;
  /** True if the attempts are refused at once, and false if they get no answer. */
  readonly isRefused: boolean;
  /** True if another outside server with the same port works, or if the server has accepted the node's own probe. */
  readonly isPartial: boolean;
  /** True if the client blames the server's closed port or absence, and has not yet had time to notice a return. */
  readonly awaitsServer: boolean;
}

/** The client's end of connections to an unknown server. A member that has the other end answers with a `Match`. */
export interface Hint {
  readonly port: number;
  /** The client's ports of lasting connections. Empty in a hint about short connections. */
  readonly clientPorts: readonly number[];
  /** The number of the client's open connections to that server and port, or of its short connections in 30 s. */
  readonly connections: number;
}

export interface Dependencies {
  /** Failing entries come first, so that they survive if the list is truncated. */
  readonly uses: readonly Use[];
  readonly hints: readonly Hint[];
}

export const dependencyLimits = { uses: 64, unitsPerUse: 3, unitBytes: 48, hints: 8, portsPerHint: 3 } as const;

export function isFailing({ state }: Pick<Use, 'state'>): boolean {
  return state === 'suspect' || state === 'failing';
}

/** The states of a use, the most urgent first. */
export const urgency: readonly UseState[] = ['failing', 'suspect', 'working', 'idle'];

export function byUrgency<Item extends Pick<Use, 'state'>>(uses: readonly Item[]): Item[] {
  return [...uses].sort((a, b) => urgency.indexOf(a.state) - urgency.indexOf(b.state));
}

const outsideTag = '000000000000';

const useField = field.object<Use>({
  server: field.mapped<NodeTag | null, NodeTag>(
    tagField,
    (tag) => tag ?? outsideTag,
    (tag) => (tag === outsideTag ? null : tag),
  ),
  port: portField,
  units: field.list(field.text(dependencyLimits.unitBytes), dependencyLimits.unitsPerUse),
  state: field.oneOf(useStates),
  sinceMs: field.time,
  isRefused: field.boolean,
  isPartial: field.boolean,
  awaitsServer: field.boolean,
});

const hintField = field.object<Hint>({
  port: portField,
  clientPorts: field.list(portField, dependencyLimits.portsPerHint),
  connections: field.integer(65_535),
});

const working = {
  units: [],
  state: 'working',
  sinceMs: 0,
  isRefused: false,
  isPartial: false,
  awaitsServer: false,
} as const;

/**
 * @clause 4.24
 * The kinds 42 and 43 carry the learned edges. They name a node by its _tag_, the first 6 bytes of its id, and must
 * contain no address and no hash of an address.
 * @see Dependencies, Use, useStates, Hint
 */
export const dependenciesKind: RecordKind<Dependencies> = {
  name: 'dependencies',
  number: kindNumbers.dependencies,
  priority: 'essential',
  shrinks: firstItemsOf<Dependencies>('further dependencies', 'uses', 'hints'),
  isEmpty: ({ uses, hints }) => uses.length + hints.length === 0,
  summary: 'The ports that the programs of the machine use, by node id, and whether their attempts fail.',
  // A new edge may lead to the cause for which a message is waiting.
  showsFault: ({ uses }, previous) => uses.some(isFailing) || uses.length > (previous?.uses.length ?? 0),
  examples: [
    { uses: [], hints: [] },
    {
      uses: [
        { ...working, server: '0123456789ab', port: 6_379, state: 'failing', sinceMs: 1_800_000_000_000 },
        { ...working, server: null, port: 5_432, units: ['shop.service'] },
      ],
      hints: [{ port: 5_432, clientPorts: [41_234, 41_240], connections: 2 }],
    },
  ],
  ...codecOf(
    field.object<Dependencies>({
      uses: field.list(useField, dependencyLimits.uses),
      hints: field.list(hintField, dependencyLimits.hints),
    }),
  ),
};
