/** The features of a node with telemetry only. */
import type { Feature } from './feature/feature.ts';
import { listFeatures } from './feature/feature-list.ts';
import type { Needs } from './feature/needs.ts';
import { announceEphemeral, ephemeralSettings } from './members/ephemeral/node.ts';
import { revocationsFeature } from './members/revocations/node.ts';
import { seedsFeature } from './members/seeds/node.ts';
import { signOutsFeature } from './members/sign-outs/node.ts';
import { tracesFeature } from './traces/node.ts';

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
  const { setRevoked, setSeeds, dependentPeers, retireSelf } = node;
  // A lapse would become a finding, which such a node does not have. The replica logs the lapse.
  const noteLapse = (): void => undefined;
  await start.ephemeral({ retireSelf });
  await start.revocations({ noteLapse, setRevoked });
  await start.seeds({ noteLapse, setSeeds, dependentPeers });
  await start.traces();
  await start.signOuts({ noteLapse });
  return {};
});
