/** `starling join`: turns this machine into a host of the network. */
import { createReadStream } from 'node:fs';
import { text as readAll } from 'node:stream/consumers';
import { listOf } from '@starling/contract';
import { decodeForeignText, readBoolean } from '@starling/runtime';
import { ApiClient } from '../api-client.ts';
import { type Command, defineCommand } from '../command.ts';
import { isFileError } from '../files.ts';
import { ownAddresses } from '../hosts/addresses.ts';
import { applyHostChange, parseHostChange } from '../hosts/host-change.ts';
import { HostFolder, systemDataFolder, systemMetricsFolder } from '../hosts/host-folder.ts';
import { type CheckedInvitation, checkInvitation, installInvitation, prepareKey } from '../hosts/install.ts';
import {
  type Invitation,
  isForProgram,
  typedLabelsError,
  maxInvitationBytes,
  parseInvitation,
} from '../hosts/invitation.ts';
import { openPortOf, pageUrlOf } from '../hosts/page-address.ts';
import { applyRootStep, operatorKeysOf, parseRootStep, type PolicyState, type RootStep } from '../hosts/root-steps.ts';
import { installedWords } from '../hosts/ssh.ts';
import {
  allowLogs,
  checkUnit,
  prepareSystem,
  requireRunnableProgram,
  requireSystemd,
  startUnit,
} from '../hosts/systemd.ts';
import { type Connection, waitForPeer, waitForStart } from '../hosts/wait-for-peer.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, linePrinter, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

type Print = (line: string) => void;

/** The result of `--dir`, which starts no node. */
const installed = { state: 'installed', peers: [] } as const;

const oldKeysNotice =
  'This host keeps its old operator keys, so that the policy stays in force. To remove them, apply the policy from the new folder, and invite this host again.';

/** What a plug-in adds to `join`. */
export interface JoinHooks {
  /** Returns whether the node understands the receivers of `--update`. */
  readonly canNotify: (receivers: string) => boolean;
  /** Runs in each step of `--root-step`, before any file changes. */
  readonly updatePolicy: (host: HostFolder, step: RootStep) => Promise<PolicyState>;
}

export const join = joinCommand();

export function joinCommand(hooks?: JoinHooks): Command {
  return defineCommand({
    name: 'join',
    group: 'Machines',
    rank: 3,
    summary: 'install an invitation on this host, start the node, and wait for a peer',
    details:
      'It can be repeated, and keeps the identity and your own settings. The exit code is 3 if the node runs without a peer.',
    examples: ['join web-3.invitation --labels zone=a', 'join - --dir ./web-3'],
    arguments: { file: { help: 'the file with the invitation, or "-" for standard input' } },
    flags: {
      labels: { value: 'labels', list: true, help: 'labels of this host, such as zone=a,rack=7' },
      dir: { value: 'folder', help: 'only write the files, into this folder; needs neither root nor systemd' },
      'make-keys': {
        value: 'programs',
        help: 'only make the keys of node or node,gateway, as "invite --ssh" requests',
      },
      update: { help: 'only change the settings that "receivers", "page" or "sign-out" sends on standard input' },
      'new-root': {
        value: 'fingerprint',
        help: 'trust the root of the invitation in place of the present roots; "replace-root" prints its fingerprint',
      },
      'root-step': { help: 'only take the step that "replace-root" sends on standard input' },
      ...jsonFlag,
    },
    async run({
      file,
      labels,
      dir,
      'make-keys': programs,
      update,
      'new-root': newRoot,
      'root-step': isRootStep,
      json,
    }): Promise<number> {
      const host = new HostFolder(dir);
      if (isRootStep) return takeRootStep(host, dir === undefined, hooks);
      if (update) return updateSettings(host, dir === undefined, json, hooks);
      if (programs !== undefined && json) throw new UsageError('Choose either --json or --make-keys.');
      if (programs !== undefined) return printNewKeys(host, programs, dir === undefined);
      if (file === undefined)
        throw new UsageError('join needs the file with the invitation, or "-" for standard input.');
      const error = typedLabelsError(labels ?? '');
      if (error !== null) throw new UsageError(`--labels: ${error}.`);
      const given = await readInvitation(file);
      if (dir === undefined) requireNodeHost(given);
      const invitation = checkInvitation(host, { ...given, labels: labels ?? given.labels }, Date.now(), newRoot);
      const print = linePrinter(json);
      if (!invitation.operatorKeys.every((key) => given.operatorKeys.includes(key))) print(oldKeysNotice);
      if (dir !== undefined) joinFolder(host, invitation, dir, print);
      const { state, peers } = dir === undefined ? await joinSystem(host, invitation, print) : installed;
      const tokenFile = host.has('gateway') ? host.tokenFile : null;
      printResult(json, { name: invitation.name, folder: host.path, state, peers, tokenFile }, '');
      return state === 'no-peer' ? commandExitCodes.unhealthy : commandExitCodes.done;
    },
  });
}

/** @throws CommandError unless the invitation is for a node, and systemd can run that node */
function requireNodeHost(invitation: Invitation): void {
  if (isForProgram(invitation))
    throw new CommandError(
      `The invitation is for the program ${invitation.name}, and starts no node. Name the program's folder with --dir.`,
    );
  requireSystemd('join');
}

function joinFolder(host: HostFolder, invitation: CheckedInvitation, dir: string, print: Print): void {
  const hadJoined = host.has('node');
  const hasChanged = installInvitation(host, invitation, { group: null, defaults: {}, onNotice: print });
  const nextStep = isForProgram(invitation)
    ? 'Pass this folder to startNetwork as the option dir.'
    : `Run: ${commandName()} node --dir ${dir}`;
  print(`${host.path} has the files of ${invitation.name}. ${nextStep}`);
  if (hadJoined && hasChanged) print('If it runs already, restart it: its settings may have changed.');
  if (host.has('gateway'))
    print(`For the page: ${commandName()} gateway --dir ${dir}\nIts token is in ${host.tokenFile}.`);
}

async function joinSystem(host: HostFolder, invitation: CheckedInvitation, print: Print): Promise<Connection> {
  const defaults = { STARLING_DATA_DIR: systemDataFolder, STARLING_TEXTFILES: systemMetricsFolder };
  const group = prepareSystem();
  requireRunnableProgram();
  const hasChanged = installInvitation(host, invitation, { group, defaults, onNotice: print });
  const logs = readBoolean(host.variables('node')['STARLING_LOGS'] ?? 'false');
  const hasNewGroups = allowLogs(logs.ok && logs.value);
  print(`${invitation.name} ${installedWords}`);
  startUnit('node', hasChanged || hasNewGroups);
  if (host.has('gateway')) startUnit('gateway', hasChanged);
  const connection = await waitForPeer(host, () => checkUnit('node'), print);
  if (host.has('gateway')) {
    checkUnit('gateway');
    const { STARLING_GATEWAY_LISTEN: address = '127.0.0.1:8080', STARLING_GATEWAY_TARGETS: targets = '' } =
      host.settings('gateway');
    const port = openPortOf(address);
    const place =
      port === undefined
        ? `http://${address} on ${invitation.name}`
        : `${pageUrlOf(invitation) ?? `http://${invitation.name}:${port}/`} (TCP port ${port} is open, without TLS)`;
    print(`The web UI is at ${place}. Its token is in ${host.tokenFile}.`);
    const others = targets
      .split(',')
      .slice(1)
      .map((target) => target.replace(/.*=https:\/\//, ''));
    if (others.length > 0)
      print(`If this node fails, the page asks ${listOf(others)}. Firewalls must let that pass (TCP).`);
  }
  return connection;
}

async function updateSettings(
  host: HostFolder,
  isSystem: boolean,
  isJson: boolean,
  hooks?: JoinHooks,
): Promise<number> {
  const change = parseHostChange(await readAll(process.stdin), hooks?.canNotify);
  if (isSystem) requireSystemd('join');
  const changed = applyHostChange(host, change);
  if (isSystem) for (const program of changed) startUnit(program, true);
  // The next sender may restart only when this sender works again.
  if (isSystem && changed.includes('node')) await waitForStart(host, () => checkUnit('node'), linePrinter(true));
  const advice = isSystem || changed.length === 0 ? '' : `Restart the ${listOf(changed)}.\n`;
  printResult(isJson, { name: change.name, changed }, advice);
  return commandExitCodes.done;
}

async function takeRootStep(host: HostFolder, isSystem: boolean, hooks?: JoinHooks): Promise<number> {
  const step = parseRootStep(await readAll(process.stdin));
  if (isSystem) requireSystemd('join');
  const keysBefore = operatorKeysOf(host).join();
  const report = await applyRootStep(
    host,
    step,
    new ApiClient(host.path),
    hooks && (() => hooks.updatePolicy(host, step)),
  );
  if (isSystem && report.operatorKeys.join() !== keysBefore) {
    startUnit('node', true);
    await waitForStart(host, () => checkUnit('node'), linePrinter(true));
  }
  process.stdout.write(`report ${JSON.stringify(report)}\n`);
  return commandExitCodes.done;
}

function printNewKeys(host: HostFolder, programs: string, isSystem: boolean): number {
  if (programs !== 'node' && programs !== 'node,gateway')
    throw new UsageError('--make-keys takes node or node,gateway.');
  if (isSystem) requireSystemd('join');
  process.stdout.write(`key ${prepareKey(host, 'node')}\n`);
  if (programs === 'node') return commandExitCodes.done;
  process.stdout.write(`key ${prepareKey(host, 'gateway')}\n`);
  // `invite` chooses the default address of the web UI by these addresses.
  for (const address of ownAddresses()) process.stdout.write(`address ${address}\n`);
  return commandExitCodes.done;
}

async function readInvitation(file: string): Promise<Invitation> {
  const source = file === '-' ? 'The standard input' : file;
  let bytes = Buffer.alloc(0);
  try {
    for await (const part of file === '-' ? process.stdin : createReadStream(file)) {
      bytes = Buffer.concat([bytes, part as Buffer]);
      if (bytes.length > maxInvitationBytes) throw new CommandError(`${source} is too large to be an invitation.`);
    }
  } catch (error) {
    if (error instanceof CommandError) throw error;
    // Such a long name is probably the content of the file.
    const name = file.length > 255 ? 'The file' : source;
    const { code } = error as NodeJS.ErrnoException;
    throw new CommandError(
      isFileError(error) && code === 'ENOENT' ? `${name} does not exist.` : `${name} cannot be read (${code}).`,
    );
  }
  return parseInvitation(decodeForeignText(bytes), source);
}
