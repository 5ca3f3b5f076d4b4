/** Tells the other nodes that this machine comes and goes. A node with telemetry only does so too. */
import { readBoolean, setting } from '@starling/runtime';
import { ephemeralKind } from './record.ts';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';

export const ephemeralSettings = {
  isEphemeral: setting(
    'EPHEMERAL',
    'false',
    readBoolean,
    'For machines that come and go. A clean stop retires this node, and a host may vanish while nothing needs it.',
  ),
} as const;

export function announceEphemeral({
  machine,
  publish,
  retireSelf,
}: Pick<FeatureContext, 'machine' | 'publish'> & Needs<'retireSelf'>): void {
  retireSelf();
  // Kubernetes stops a pod cleanly, so a pod that vanishes is a fault.
  if (machine.host.system.container !== 'pod') publish(ephemeralKind, true);
}
