/** `starling replace-root`: replaces a root that ends, has ended or is lost. hosts/root-replacement.ts has the method. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { listOf, printable } from '@starling/contract';
import { type Command, defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { gatewayFlags } from '../gateway-client.ts';
import { sshUserFlag } from '../hosts/host-change.ts';
import { networkSettingsError, newNetworkSettings } from '../hosts/invitation.ts';
import type { KeyedNode } from '../hosts/members.ts';
import { oldRootFile, OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import {
  askNetwork,
  describePlan,
  leftOutNamesOf,
  type NetworkAnswer,
  planReplacement,
} from '../hosts/replacement-plan.ts';
import {
  type HostAccess,
  knownHostsOf,
  renewRoot,
  replaceOnHosts,
  type ReplacementResult,
  rootOf,
  type SignPolicy,
} from '../hosts/root-replacement.ts';
import { shortFingerprintOf } from '../hosts/root-steps.ts';
import { readSeedsFlag } from '../hosts/seeds.ts';
import { joinRemotely, requestKeys, sendRootStep } from '../hosts/ssh.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, linePrinter, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

/** An idle node reads its trust directory every 30 s. */
const trustDelayMs = 35_000;

export const replaceRoot = replaceRootCommand();

export function replaceRootCommand(signPolicy?: SignPolicy): Command {
  return defineCommand({
    name: 'replace-root',
    group: 'Configuration',
    summary: 'replace a root that ends, has ended or is lost, on all hosts',
    details:
      'The hosts keep their identities, their history and the policy. A host that ssh does not reach gets an invitation file, and the exit code is then 3. The command first compares the folder with the network, and lists the machines that get the root or are left out. At a terminal, it then asks.',
    examples: [
      'replace-root',
      'replace-root --hosts web-1,web-2,db-1=admin@10.0.0.7 --ssh-user root --seeds web-1,web-2',
    ],
    flags: {
      hosts: {
        value: 'names',
        list: true,
        help: 'hosts that the folder does not know, as NAME or NAME=SSH-DESTINATION; all hosts if the folder is lost',
      },
      without: {
        value: 'names',
        list: true,
        help: 'machines that get no new root, and are forgotten; by name or node id',
      },
      seeds: { value: 'addresses', list: true, help: 'only if the folder is lost: the seeds of the network' },
      cluster: { value: 'name', help: 'only if the folder is lost: the name of the network; by default starling' },
      ...sshUserFlag,
      ...gatewayFlags,
      ...operatorFlags,
      ...jsonFlag,
    },
    async run({ seeds, cluster, 'ssh-user': sshUser, url, from, dir, json, ...typed }): Promise<number> {
      const folder = new OperatorFolder(dir);
      const makeRoot = folder.exists
        ? planRenewal(folder, seeds, cluster)
        : planNewFolder(folder, typed.hosts, seeds, cluster);
      const network = await askNetwork(folder, { url, from, dir: folder.path });
      const plan = planReplacement(knownHostsOf(folder, Date.now()), folder.invitations(), network, typed);
      const hosts = plan.hosts.map((host) => ({
        ...host,
        destination: host.destination ?? (sshUser === undefined ? undefined : `${sshUser}@${host.name}`),
      }));
      process.stderr.write(describePlan({ ...plan, hosts }, network.api !== null));
      await confirm(`Replace the root in ${folder.path}? This cannot be undone.`);
      await makeRoot();
      await dismiss(network, plan.dismissed);
      const fingerprint = shortFingerprintOf(rootOf(folder));
      linePrinter(json)(`${folder.path} has a new root, with the fingerprint ${fingerprint}. Back the folder up.`);
      const outcome = await replaceOnHosts(folder, hosts, sshAccess(json), signPolicy);
      const { running, ...result } = outcome;
      const leftOut = leftOutNamesOf(plan, running);
      const text = describeResult(outcome, folder, fingerprint) + describeLeftOut(leftOut, fingerprint);
      printResult(json, { folder: folder.path, fingerprint, ...result, leftOut }, text);
      return result.invited.length + result.problems.length === 0 ? commandExitCodes.done : commandExitCodes.unhealthy;
    },
  });
}

/** Changes nothing, and returns the function that makes the root. @throws CommandError */
function planRenewal(
  folder: OperatorFolder,
  typedSeeds: string | undefined,
  typedCluster: string | undefined,
): () => Promise<void> {
  const { cluster, seeds } = folder.network();
  // The command that has made this folder may be repeated with the same flags.
  const hasOtherSeeds = typedSeeds !== undefined && readSeedsFlag(typedSeeds).join() !== seeds.join();
  if (hasOtherSeeds || (typedCluster ?? cluster) !== cluster)
    throw new UsageError(`--seeds and --cluster are for a lost folder, but ${folder.path} exists.`);
  const oldRoot = folder.file('trust', oldRootFile);
  if (existsSync(oldRoot))
    throw new CommandError(`${oldRoot} exists: finish the last replacement, or delete that file.`);
  return () => renewRoot(folder, Date.now());
}

/** Changes nothing, and returns the function that makes the folder with its root. @throws UsageError */
function planNewFolder(
  folder: OperatorFolder,
  hosts: string | undefined,
  typedSeeds: string | undefined,
  cluster: string = 'starling',
): () => Promise<void> {
  if (hosts === undefined || typedSeeds === undefined)
    throw new UsageError(
      `${folder.path} is not an operator's folder. Name the folder with --dir. If it is lost, name the hosts with --hosts and the seeds with --seeds.`,
    );
  const seeds = readSeedsFlag(typedSeeds);
  const error = networkSettingsError({ cluster, seeds, operatorKeys: [] });
  if (error !== null) throw new UsageError(`Cannot create the folder: ${error}.`);
  return () => folder.create(cluster, seeds, newNetworkSettings);
}

/** Runs while the network still hears these nodes, so that no sender reports them later. */
async function dismiss({ api }: NetworkAnswer, nodes: readonly KeyedNode[]): Promise<void> {
  for (const { id, name } of nodes)
    await api?.ask('forgetNode', { running: 'true' }, id).catch((error: Error) => {
      process.stderr.write(
        `${printable(name)} is not forgotten: ${error.message} Run later: ${commandName()} forget ${id}\n`,
      );
    });
}

function describeLeftOut(names: readonly string[], fingerprint: string): string {
  if (names.length === 0) return '';
  const command = commandName();
  return `Left under the old root: ${listOf(names.map(printable))}. Invite each of your own hosts with "${command} invite", and join with --new-root ${fingerprint}. Remove the others with "${command} forget".\n`;
}

function sshAccess(isJson: boolean): HostAccess {
  return {
    sendStep: sendRootStep,
    requestKeys: async (destination, hasPage) => (await requestKeys(destination, hasPage)).keys,
    join: (destination, invitation) => joinRemotely(destination, invitation, isJson ? process.stderr : process.stdout),
    waitForTrust: async () => {
      linePrinter(isJson)(`Waiting ${trustDelayMs / 1_000} s until all nodes trust the new root.`);
      await sleep(trustDelayMs);
    },
  };
}

function describeResult(result: ReplacementResult, folder: OperatorFolder, fingerprint: string): string {
  const { replaced, invited, problems, isPolicyCarried } = result;
  const lines = replaced.length === 0 ? [] : [`Under the new root: ${listOf(replaced)}.`];
  if (isPolicyCarried)
    lines.push(
      `The new operator key has signed the policy of the hosts. Read it in ${folder.file('carried-policy.yaml')}.`,
    );
  if (problems.length > 0)
    lines.push(
      'Not finished. You can repeat the command, which then makes another root:',
      ...problems.map(({ name, reason }) => `  ${name}: ${reason}`),
    );
  if (invited.length > 0)
    lines.push(
      'These hosts still have the old root, and no host with the new root hears them. Their invitations are lasting secrets:',
      ...invited.map(({ name, file }) => `  ${name}: ${file}`),
      'Move each file to its host, run this command there, and delete the file:',
      `  sudo ${commandName()} join FILE --new-root ${fingerprint}`,
      `With Compose, the command is: docker compose run --rm -T join --new-root ${fingerprint} < FILE`,
    );
  return lines.map((line) => `${line}\n`).join('');
}
