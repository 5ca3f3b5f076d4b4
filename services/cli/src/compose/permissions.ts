/**
 * Gives each container of compose.yaml only its own files. Root owns all settings, so neither program can change what the next
 * setup reads. The node may write only its data, and the web UI gets copies without the node's key and receivers.
 */
import { existsSync, lchownSync, lstatSync, chmodSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readBoolean } from '@starling/runtime';
import { makeFolder, writeFileAtomically } from '../files.ts';
import type { HostFolder } from '../hosts/host-folder.ts';
import { pageUrlVariable } from '../hosts/page-address.ts';
import { updateSettingsFile } from '../hosts/settings-file.ts';

/** Each number is the id of both a user and a group. */
export interface Owners {
  readonly setup: number;
  readonly node: number;
  readonly page: number;
  readonly editor: number;
}

export const composeOwners: Owners = { setup: 0, node: 64_740, page: 64_741, editor: 64_742 };

/** Where the services that run as root mount the volume of the web UI. */
export const composePageFolder = '/page';

/** The gateway finds its nodes by these settings of the node, which hold no secret. */
const sharedVariables = [
  'STARLING_NAME',
  'STARLING_SEEDS',
  'STARLING_API_LISTEN',
  'STARLING_API_PLAINTEXT',
  'STARLING_API_REMOTE',
  pageUrlVariable,
];

export function assignFiles(host: HostFolder, page: HostFolder, owners: Owners): void {
  const readsLogs = readBoolean(host.variables('node')['STARLING_LOGS'] ?? 'false');
  // The proxy of Docker's API passes on logs only while this file exists.
  if (readsLogs.ok && readsLogs.value) writeFileAtomically(host.file('reads-logs'), '', 0o644);
  else rmSync(host.file('reads-logs'), { force: true });
  makeFolder(host.file('data'), 0o700);
  lchownSync(host.file('data'), owners.node, owners.node);
  lchownSync(host.path, owners.setup, owners.setup);
  for (const name of readdirSync(host.path).filter((entry) => entry !== 'data'))
    restrict(host.file(name), owners.setup, ['page', 'gateway.env'].includes(name) ? owners.page : owners.node);
  if (host.has('gateway')) copyPageFiles(host, page, owners.page);
}

/** Lets only the user write, and only the group read. A link is not followed. */
function restrict(path: string, user: number, group: number): void {
  const status = lstatSync(path);
  lchownSync(path, user, group);
  if (status.isFile()) chmodSync(path, 0o640);
  if (!status.isDirectory()) return;
  chmodSync(path, 0o750);
  for (const name of readdirSync(path)) restrict(join(path, name), user, group);
}

function copyPageFiles(host: HostFolder, page: HostFolder, group: number): void {
  const write = (path: string, text: string): void => {
    makeFolder(dirname(path), 0o755);
    writeFileAtomically(path, text, 0o640, group);
  };
  for (const folder of ['page', 'trust']) {
    const names = readdirSync(host.file(folder)).filter((name) => lstatSync(host.file(folder, name)).isFile());
    for (const name of names) write(page.file(folder, name), readFileSync(host.file(folder, name), 'utf8'));
    const copies = existsSync(page.file(folder)) ? readdirSync(page.file(folder)) : [];
    for (const name of copies.filter((copy) => !names.includes(copy))) rmSync(page.file(folder, name));
  }
  const shared = Object.entries(host.variables('node')).filter(([variable]) => sharedVariables.includes(variable));
  write(page.settingsFile('node'), updateSettingsFile('', Object.fromEntries(shared)));
  // A waiting web UI starts as soon as this file exists, so the file comes last.
  write(page.settingsFile('gateway'), readFileSync(host.settingsFile('gateway'), 'utf8'));
}
