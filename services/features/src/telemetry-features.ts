/** The features of a node that only measures and gossips. This file imports no feature of the monitor (node-features.ts). */
import { listFeatures } from './core/feature-list.js';
import { handoverFeature } from './core/replicated/handover.js';
import { membershipFeature } from './members/presence/node.js';
import { revocationsFeature } from './members/revocations/node.js';
import { seedsFeature } from './members/seeds/node.js';
import { tracesFeature } from './members/traces/node.js';

const features = {
  handover: handoverFeature,
  membership: membershipFeature,
  revocations: revocationsFeature,
  seeds: seedsFeature,
  traces: tracesFeature,
};

export const telemetryFeatures = listFeatures(features, async (start, node) => {
  const { questions, nodesWithout, isRevoked, setRevoked, setSeeds, links, retire, retireSelf } = node;
  const noteLapse = (): void => undefined;
  // The node has no state to hand over, but a new peer that asks for a copy must not wait for the timeout.
  await start.handover({ questions });
  await start.membership({ policy: () => null, lastFindings: () => [], links, retire, retireSelf });
  await start.revocations({ noteLapse, nodesWithout, isRevoked, setRevoked });
  await start.seeds({ noteLapse, nodesWithout, setSeeds });
  await start.traces({ nodesWithout });
  return {};
});
