/** `starling leave`: retires this host, and removes its certificates and its identity. */
import { existsSync, lstatSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiClient } from '../api-client.ts';
import { type Command, defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { isFileError } from '../files.ts';
import { HostFolder, systemDataFolder } from '../hosts/host-folder.ts';
import { removeUnit, requireSystemd } from '../hosts/systemd.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes } from '../usage.ts';

const stepMs = 10_000;
const pollMs = 100;

/** Says what the other hosts lose with this host, which the user must then confirm. Returns null if they lose nothing. */
export type FindCost = (host: HostFolder, name: string, mayHavePeers: boolean) => Promise<string | null>;

export const leave = leaveCommand(async () => null);

export function leaveCommand(findCost: FindCost): Command {
  return defineCommand({
    name: 'leave',
    group: 'Machines',
    summary: 'take this host out of the network for good',
    details:
      'It says farewell to the other nodes, stops node and gateway, and deletes their certificates, the identity and the history. It revokes nothing. For a host that is already dead, use "forget".',
    flags: { dir: { value: 'folder', help: 'the folder of "join --dir"' }, ...jsonFlag },
    async run({ dir, json }): Promise<number> {
      const host = new HostFolder(dir);
      if (dir === undefined) requireSystemd('leave');
      const { STARLING_NAME: name = 'This host', STARLING_DATA_DIR: dataDir = '' } = host.runningSettings();
      if (!host.has('node'))
        throw new CommandError(`This host has not joined: ${host.settingsFile('node')} does not exist.`);
      const answer = await new ApiClient(host.path).ask('listPeers').catch(() => null);
      const cost = await findCost(host, name, (answer?.peers.length ?? 1) > 0);
      if (cost !== null) {
        process.stderr.write(`${cost}\n`);
        await confirm('Leave now?');
      }
      const isRetired = await requestRetirement(dataDir);
      if (dir === undefined) for (const program of ['gateway', 'node'] as const) removeUnit(program);
      // The node writes its files once more while it stops.
      if (!(await waitUntil(() => !isLocked(dataDir))) && answer !== null)
        throw new CommandError('The node is still running. Stop it, and run this command again.');
      removeFiles(host, dataDir);
      const isAnnounced = isRetired && (answer?.peers.length ?? 0) > 0;
      printResult(
        json,
        { name, isAnnounced },
        isAnnounced
          ? `${name} has left, and the other nodes no longer expect it.\n`
          : `${name} has left, but may have reached no other node. If they miss it, run on one of them: starling forget ${name}\n`,
      );
      return commandExitCodes.done;
    },
  });
}

/** Returns whether a running node has confirmed it, by removing the file. */
async function requestRetirement(dataDir: string): Promise<boolean> {
  if (!isLocked(dataDir)) return false;
  const file = join(dataDir, 'retire');
  writeFileSync(file, '', { flag: 'wx' });
  const isConfirmed = await waitUntil(() => !existsSync(file));
  rmSync(file, { force: true });
  return isConfirmed;
}

/** A node keeps a socket in its data directory while it runs. A node that has crashed leaves the socket behind. */
function isLocked(dataDir: string): boolean {
  return existsSync(dataDir) && readdirSync(dataDir, { withFileTypes: true }).some((entry) => entry.isSocket());
}

async function waitUntil(isDone: () => boolean): Promise<boolean> {
  for (const endMs = performance.now() + stepMs; !isDone() && performance.now() < endMs;) await sleep(pollMs);
  return isDone();
}

/** Keeps what the user has written: the settings as *.env.left, and all files that `join` does not know. */
function removeFiles(host: HostFolder, dataDir: string): void {
  const isOwn = [host.file('data'), systemDataFolder].includes(dataDir);
  // With its stored members, the host would expect the old network after it has joined another network.
  const data = isOwn ? [dataDir] : ['identity.key', 'incarnation', 'nodes.json'].map((name) => join(dataDir, name));
  for (const path of [
    ...data,
    host.leafFolder('node'),
    host.leafFolder('gateway'),
    host.file('trust'),
    host.overridesFile,
  ])
    removeTree(path);
  for (const program of ['gateway', 'node'] as const)
    if (host.has(program)) renameSync(host.settingsFile(program), `${host.settingsFile(program)}.left`);
}

/** A mount point cannot be removed, so it is only emptied. The folder lost+found belongs to its file system. */
function removeTree(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return rmSync(path, { force: true });
  for (const name of readdirSync(path)) if (name !== 'lost+found') removeTree(join(path, name));
  try {
    rmdirSync(path);
  } catch (error) {
    if (!isFileError(error) || !['EBUSY', 'ENOTEMPTY'].includes(error.code ?? '')) throw error;
  }
}
