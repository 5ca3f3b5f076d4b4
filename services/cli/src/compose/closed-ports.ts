/** A single Compose host has no peers, so its node listens on the loopback address until the first invitation. */
import { unwatchFile, watchFile } from 'node:fs';
import { editTextFile } from '../edited-file.ts';
import { listenAddressOf, ownAddresses } from '../hosts/addresses.ts';
import { type HostFolder, type HostProgram } from '../hosts/host-folder.ts';
import type { OperatorFolder } from '../hosts/operator-folder.ts';
import { readSettingsIfPresent, updateSettingsFile, type Variables } from '../hosts/settings-file.ts';

export const closedPortSettings = { STARLING_LISTEN: '127.0.0.1:9740', STARLING_API_REMOTE: 'false' } as const;
const watchIntervalMs = 2_000;

/** A running program may read its file at this moment, so the file keeps its group. */
export function storeSettings(host: HostFolder, program: HostProgram, variables: Variables): void {
  const file = host.settingsFile(program);
  editTextFile(file, updateSettingsFile(readSettingsIfPresent(file), variables), { mode: 0o640 });
}

export function hasClosedPorts(host: HostFolder): boolean {
  return host.variables('node')['STARLING_LISTEN'] === closedPortSettings.STARLING_LISTEN;
}

/** Opens the ports of the node if the operator has invited another host. Returns whether the settings have changed. */
export function openPortsIfInvited(host: HostFolder, operator: OperatorFolder): boolean {
  const { STARLING_NAME: name = '' } = host.variables('node');
  if (!hasClosedPorts(host) || operator.invitations().every((invitation) => invitation.name === name)) return false;
  const listen = listenAddressOf({ name, seeds: operator.network().seeds }, ownAddresses());
  storeSettings(host, 'node', { STARLING_LISTEN: listen, STARLING_API_REMOTE: 'true' });
  return true;
}

/**
 * Stops this process cleanly when its ports are to be opened. `invite` runs in another container and cannot restart the
 * node, but Docker restarts a node that has ended.
 */
export function stopWhenPortsOpen(host: HostFolder): void {
  if (!hasClosedPorts(host)) return;
  const file = host.settingsFile('node');
  watchFile(file, { interval: watchIntervalMs, persistent: false }, () => {
    if (hasClosedPorts(host)) return;
    unwatchFile(file);
    process.kill(process.pid, 'SIGTERM');
  });
}
