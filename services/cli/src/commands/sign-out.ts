/** `starling sign-out`: ends all sessions of the web UI by giving each gateway a new token. */
import { listOf } from '@starling/contract';
import { defineCommand } from '../command.ts';
import { assignFiles, composeOwners, composePageFolder } from '../compose/permissions.ts';
import { composeFolder } from '../hosts/container.ts';
import { type ChangeOutcome, destinationOf, sshUserFlag } from '../hosts/host-change.ts';
import { HostFolder, readIfPresent } from '../hosts/host-folder.ts';
import { OperatorFolder } from '../hosts/operator-folder.ts';
import { readRemoteToken, updateRemotely } from '../hosts/ssh.ts';
import { replaceToken } from '../hosts/token.ts';
import { readSavedGateway, saveGateway } from '../saved-gateway.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes } from '../usage.ts';

const adviceForContainers =
  'With Compose, run "docker compose run --rm admin sign-out" on the host. On Kubernetes, put a new token into the Secret of ui.token.';

export const signOut = defineCommand({
  name: 'sign-out',
  group: 'Messages',
  summary: 'sign everybody out of the web UI',
  details:
    'The gateways of this host and of all invited hosts get new tokens, which ends all sessions and sign-in links within 10 s. Programs then need the new token. The exit code is 3 if a host keeps its token.',
  examples: ['sign-out'],
  flags: {
    ...sshUserFlag,
    dir: { value: 'folder', help: 'the operator\'s folder, or a folder of "join --dir" with a gateway' },
    ...jsonFlag,
  },
  async run({ 'ssh-user': sshUser, dir, json }): Promise<number> {
    const ownName = replaceOwnToken(dir);
    const outcome: ChangeOutcome = { changed: ownName === null ? [] : [ownName], unchanged: [] };
    const folder = new OperatorFolder(dir);
    for (const host of folder.exists ? folder.admittedHosts(Date.now()) : []) {
      if (host.pageKey === null || host.name === ownName) continue;
      try {
        await replaceRemoteToken(folder, host.name, destinationOf(host, sshUser));
        outcome.changed.push(host.name);
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        outcome.unchanged.push({ name: host.name, reason: error.message });
      }
    }
    if (outcome.changed.length + outcome.unchanged.length === 0)
      throw new CommandError(
        `No gateway with a token is known here. Run this command where you ran "init", or as root on a host with --page. ${adviceForContainers}`,
      );
    const lines = [
      ...(outcome.changed.length === 0
        ? []
        : [`All sessions on ${listOf(outcome.changed)} end within 10 s. Programs need the new token.`]),
      ...outcome.unchanged.map(({ name, reason }) => `The sessions on ${name} remain. ${reason}`),
    ];
    printResult(json, outcome, `${lines.join('\n')}\n`);
    return outcome.unchanged.length === 0 ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

/** Returns the name of this host, or null if this user can replace no token here. */
function replaceOwnToken(dir: string | undefined): string | null {
  const isInContainer = dir === undefined && process.env['STARLING_IMAGE'] !== undefined;
  if (dir === undefined && process.getuid?.() !== 0) return null;
  const host = new HostFolder(isInContainer ? composeFolder : dir);
  const oldToken = readIfPresent(host.tokenFile).trim();
  if (!replaceToken(host)) return null;
  updateSavedToken(new OperatorFolder(undefined), oldToken, readIfPresent(host.tokenFile).trim());
  if (isInContainer) assignFiles(host, new HostFolder(composePageFolder), composeOwners);
  return host.variables('node')['STARLING_NAME'] ?? 'this host';
}

/** @throws CommandError */
async function replaceRemoteToken(
  folder: OperatorFolder,
  name: string,
  destination: string | undefined,
): Promise<void> {
  if (destination === undefined)
    throw new CommandError('Its ssh login is not known. Name it with --ssh-user, or run "sign-out" on that host.');
  const oldToken = await readRemoteToken(destination);
  await updateRemotely(destination, JSON.stringify({ name, cluster: folder.network().cluster, replacesToken: true }));
  const token = await readRemoteToken(destination);
  if (token === oldToken)
    throw new CommandError(`${new HostFolder().tokenFile} has not changed. Run "sign-out" as root on that host.`);
  updateSavedToken(folder, oldToken, token);
}

/** The saved gateway gets the new token, so that the operator's commands keep working. @throws CommandError */
function updateSavedToken(folder: OperatorFolder, oldToken: string | undefined, token: string | undefined): void {
  const saved = readSavedGateway(folder);
  if (saved !== null && saved.token === oldToken) saveGateway(folder, { ...saved, token });
}
