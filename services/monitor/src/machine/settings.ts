/** The settings that decide what the monitor watches on its machine. Several features read each setting. */
import { readBoolean, readDuration, setting } from '@starling/runtime';
import type { Files } from '@starling/telemetry/machine';
import { settingNames } from '../manifest.ts';

export const expectationSettings = {
  expectations: setting(
    settingNames.expectations,
    'true',
    readBoolean,
    'Expects the ports, mounts, default route, DNS and link speeds that have worked on this machine to keep working, and notices systemd units in a restart loop (docs/monitor/machines.md). Every member can read the ports and mount points.',
  ),
} as const;

export const graceSettings = {
  shutdownGraceMs: setting(
    settingNames.shutdownGrace,
    '5m',
    readDuration(1_000, 7 * 86_400_000),
    'How long another node or a service may stay away after a requested stop, as for a reboot, before this node reports it.',
  ),
} as const;

/**
 * Returns true if the node may publish the names of workloads. In a container without the host's files, the node sees the
 * whole machine's memory usage but only its own processes, so it would wrongly name itself as the largest consumer.
 */
export function publishesNames(consumers: 'auto' | 'true' | 'false', { root, host }: Files): boolean {
  return consumers === 'auto' ? root !== '' || host.system.container === null : consumers === 'true';
}

/**
 * Returns whether the node watches the machine's network (ports, routes and DNS) and its devices (mounts and links). In
 * Kubernetes, ports come and go with pods, and each pod has its own route and DNS. So a pod watches only devices, and only
 * if it can see the host's files. The devices of a machine that several nodes share belong to none of them.
 */
export function watchedParts(
  expectations: boolean,
  { root, host: { system } }: Files,
): { readonly network: boolean; readonly devices: boolean } {
  const isOn = expectations && system.type === 'Linux';
  if (system.ownAddress !== undefined) return { network: isOn, devices: false };
  return { network: isOn && system.container !== 'pod', devices: isOn && (system.container !== 'pod' || root !== '') };
}
