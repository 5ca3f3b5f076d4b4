/** The features of a node with telemetry only. */
import type { Feature } from './feature/feature.js';
import { listFeatures } from './feature/feature-list.js';
import type { Needs } from './feature/needs.js';
import { announceEphemeral, ephemeralSettings } from './members/ephemeral/node.js';
import { revocationsFeature } from './members/revocations/node.js';
import { seedsFeature } from './members/seeds/node.js';
import { signOutsFeature } from './members/sign-outs/node.js';
import { tracesFeature } from './traces/node.js';

const ephemeralFeature: Feature<typeof ephemeralSettings, Needs<'retireSelf'>> = {
  settings: ephemeralSettings,
  start: (context) => {
    if (context.settings.isEphemeral) announceEphemeral(context);
    return {};
  },
};

const features = {
  ephemeral: ephemeralFeature,
  revocations: revocationsFeature,
  seeds: seedsFeature,
  signOuts: signOutsFeature,
  traces: tracesFeature,
};

export const telemetryFeatures = listFeatures(features, async (start, node) => {
  const { nodesWithout, setRevoked, setSeeds, dependentPeers, retireSelf } = node;
  // A lapse would become a finding, which such a node does not have. The replica logs the lapse.
  const noteLapse = (): void => undefined;
  await start.ephemeral({ retireSelf });
  await start.revocations({ noteLapse, setRevoked });
  await start.seeds({ noteLapse, setSeeds, dependentPeers });
  await start.traces({ nodesWithout });
  await start.signOuts({ noteLapse });
  return {};
});
