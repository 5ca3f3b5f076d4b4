/** The process of a simulated node: the unchanged core, and the verdicts on credentials that its shell would give. */
import { createEngine, type Engine, type EngineConfig, type Input, seededRandom } from '@starling/gossip';
import { kindRoles } from './bundles.ts';
import { gauges } from './bundles.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { clusterTag, toyCredentialUnder, toyCredentialFacts } from './toy-crypto.ts';

/** The core of another commit, such as an earlier release, and the share of the nodes that run this core. */
export interface OtherCore {
  readonly createEngine: typeof createEngine;
  readonly share: number;
}

export interface WorldOptions {
  readonly otherCore?: OtherCore | undefined;
  readonly seed: number;
  readonly connections: { readonly type: 'ratio'; readonly ratio: number } | { readonly type: 'logarithmic' };
  readonly sampleIntervalMs: number;
  readonly isIdleEnabled?: boolean;
  /** Metrics in each sample. */
  readonly metrics: number;
  /** The values of all metrics stay the same, instead of growing with the time. */
  readonly hasSteadyValues?: boolean;
  /** Length of a tick of virtual time, milliseconds. */
  readonly tickMs: number;
}

/** Seeded by the world, the node and its process number. `others` overrides settings. */
export function createSimulatedEngine(
  node: SimulatedNode,
  options: WorldOptions,
  others: Partial<EngineConfig> = {},
): Engine {
  // Multiples of the golden ratio spread the nodes with the other core evenly over seeds, zones and partitions.
  const { otherCore } = options;
  const isOther = otherCore !== undefined && node.attack === null && (node.index * 0.618_034) % 1 < otherCore.share;
  return (isOther ? otherCore.createEngine : createEngine)({
    clusterTag,
    self: node.key.id,
    incarnation: node.disk.incarnation,
    credential: toyCredentialUnder(node.key, node.roots.signer),
    descriptor: {
      name: `node-${node.index}`,
      version: 'sim',
      labels: node.labels,
      metrics: gauges(options.metrics),
      slowMetrics: [],
    },
    capabilities: node.capabilities,
    kindRoles,
    advertise: node.isAdvertised ? node.address : null,
    sampleIntervalMs: options.sampleIntervalMs,
    isIdleEnabled: options.isIdleEnabled ?? false,
    connections: node.connections ?? options.connections,
    random: seededRandom((options.seed * 7_919 + node.index * 104_729 + node.life) >>> 0),
    ...others,
  });
}

export type CredentialResult = Extract<Input, { type: 'credential-verified' }>['result'];

export function verdictOn(credential: Uint8Array): CredentialResult {
  const facts = toyCredentialFacts(credential);
  return facts === null ? { ok: false, reason: 'untrusted-chain' } : { ok: true, value: facts };
}
