/** Tells the other nodes that this machine comes and goes. */
import { readBoolean, setting } from '@starling/runtime';
import { ephemeralKind } from './record.ts';
import type { Feature } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';

const settings = {
  isEphemeral: setting(
    'EPHEMERAL',
    'false',
    readBoolean,
    'For machines that come and go. A clean stop retires this node, and a host may vanish while nothing needs it.',
  ),
} as const;

export const ephemeralFeature: Feature<typeof settings, Needs<'retireSelf'>> = {
  settings,
  start: ({ settings: { isEphemeral }, machine, publish, retireSelf }) => {
    if (!isEphemeral) return {};
    retireSelf();
    // Kubernetes stops a pod cleanly, so a pod that vanishes is a fault.
    if (machine.host.system.container !== 'pod') publish(ephemeralKind, true);
    return {};
  },
};
