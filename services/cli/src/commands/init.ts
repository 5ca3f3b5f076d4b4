/** `starling init`: creates the operator's folder. */
import { readRoot } from '../authority/authority.ts';
import { defineCommand } from '../command.ts';
import { type NetworkSettings, networkSettingsError, newNetworkSettings } from '../hosts/invitation.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { readSeedsFlag } from '../hosts/seeds.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

export const initDeclaration = {
  name: 'init',
  group: 'Machines',
  rank: 1,
  summary: "create the root and the operator key of a network, on the operator's computer",
  details: 'A second call keeps all keys, and changes only the seeds of later invitations.',
  examples: ['init --seeds web-1:9740,web-2:9740'],
  flags: {
    seeds: {
      value: 'addresses',
      list: true,
      help: 'two or three hosts that are usually up, separated by commas; port 9740 by default',
    },
    cluster: { value: 'name', help: 'the name of the network; by default starling' },
    replaces: {
      value: 'folder',
      help: 'the folder of the authority to replace; its name, seeds, roots and revocations stay in force',
    },
    ...operatorFlags,
    ...jsonFlag,
  },
} as const;

export const init = defineCommand({
  ...initDeclaration,
  async run({ seeds, cluster, replaces, dir, json }): Promise<number> {
    const start = openFolders(dir, replaces);
    const network = planNetwork(start, { seeds, cluster });
    await saveNetwork(start, network);
    const { operatorKeys } = start.folder.network();
    const text = describeFolder(start, { settings: [], remarks: [], nextSteps: [describeNextStep(start, dir)] });
    printResult(json, { ...summarizeFolder(start), operatorKeys }, text);
    return commandExitCodes.done;
  },
});

/** What `init` finds before it changes anything. */
export interface InitStart {
  readonly folder: OperatorFolder;
  readonly isNew: boolean;
  /** The folder of `--replaces`. */
  readonly old: OperatorFolder | null;
  /** The settings in either folder; null for a new network. */
  readonly given: NetworkSettings | null;
}

type NodeSettings = NetworkSettings['settings'];

/** @throws CommandError */
export function openFolders(dir: string | undefined, replaces: string | undefined): InitStart {
  rejectPod(dir);
  const folder = new OperatorFolder(dir);
  const existing = folder.exists ? folder.network() : null;
  const old = replacedFolder(folder, replaces);
  return { folder, isNew: existing === null, old, given: existing ?? old?.network() ?? null };
}

/** The manual defines a shell function `starling` that runs in a pod, where the keys would be lost. */
function rejectPod(dir: string | undefined): void {
  const isPodOfChart = ['KUBERNETES_SERVICE_HOST', 'STARLING_DATA_DIR'].every((variable) => variable in process.env);
  if (dir === undefined && isPodOfChart)
    throw new CommandError(
      'init belongs on your own computer, and this is a pod. Run "unset -f starling" there, and in a checkout: npm pack && npm install --global ./starling-telemetry-*.tgz',
    );
}

/** @throws CommandError */
function replacedFolder(folder: OperatorFolder, replaces: string | undefined): OperatorFolder | null {
  if (replaces === undefined) return null;
  if (folder.exists) throw new CommandError(`${folder.path} has an authority already. Name a new folder with --dir.`);
  return new OperatorFolder(replaces);
}

function renamingError(folder: OperatorFolder, old: OperatorFolder | null, { cluster }: NetworkSettings): CommandError {
  return new CommandError(
    old === null
      ? `${folder.path} belongs to the network ${cluster}. Name another folder with --dir.`
      : `${old.path} belongs to the network ${cluster}, and a new authority cannot rename it. Omit --cluster.`,
  );
}

/**
 * Returns the given settings with the changes of the flags, and without the operator keys.
 * @param changeSettings returns the further settings of every node
 * @throws CommandError, UsageError
 */
export function planNetwork(
  { folder, old, given }: InitStart,
  { seeds, cluster }: Readonly<Record<'seeds' | 'cluster', string | undefined>>,
  changeSettings: (kept: NodeSettings) => NodeSettings = (kept) => kept,
): NetworkSettings {
  if (given !== null && (cluster ?? given.cluster) !== given.cluster) throw renamingError(folder, old, given);
  const network = {
    cluster: cluster ?? given?.cluster ?? 'starling',
    seeds: chooseSeeds(seeds, given),
    operatorKeys: [],
    settings: changeSettings(given === null ? newNetworkSettings : given.settings),
    defaultPageUrl: given?.defaultPageUrl,
  };
  const error = networkSettingsError(network);
  if (error !== null) throw new UsageError(`Cannot create the network: ${error}.`);
  return network;
}

/** @throws UsageError */
function chooseSeeds(typed: string | undefined, given: NetworkSettings | null): readonly string[] {
  if (typed !== undefined) return readSeedsFlag(typed);
  if (given === null) throw new UsageError('init needs --seeds, such as --seeds web-1:9740,web-2:9740.');
  return given.seeds;
}

export async function saveNetwork({ folder, old }: InitStart, network: NetworkSettings): Promise<void> {
  if (old !== null) {
    // The first step of this replacement needs invitations from the old root.
    await readRoot(old.path, null);
    folder.inherit(old);
  }
  if (!folder.exists) await folder.create(network.cluster, network.seeds, network.settings);
  folder.saveNetwork({ ...network, operatorKeys: folder.network().operatorKeys });
}

/** Returns the first fields of the result for `--json`. */
export function summarizeFolder({ folder, isNew }: InitStart): object {
  const { cluster, seeds } = folder.network();
  return { folder: folder.path, cluster, isNew, seeds };
}

/** Returns the result for people, with further lines before the operator keys, after them, and at the end. */
export function describeFolder(
  { folder, isNew }: InitStart,
  { settings, remarks, nextSteps }: Readonly<Record<'settings' | 'remarks' | 'nextSteps', readonly string[]>>,
): string {
  const { cluster, seeds, operatorKeys } = folder.network();
  const lines = [
    `${folder.path} ${isNew ? 'now has' : 'keeps'} the keys of the network ${cluster}.`,
    'They admit and revoke hosts. Back the folder up, and keep spare-operator.key elsewhere.',
    '',
    `Seeds: ${seeds.join(', ')}`,
    ...settings,
    `Operator keys: ${operatorKeys.join(',')}`,
    ...remarks,
    '',
    ...nextSteps,
  ];
  return `${lines.join('\n')}\n`;
}

export function describeNextStep({ folder, old }: InitStart, dir: string | undefined): string {
  return old === null
    ? `Next: ${commandName()} invite NAME --ssh root@HOST${dir === undefined ? '' : ` --dir ${dir}`}`
    : `Next: copy ${folder.file('ca.crt')} to ${old.file('trust', 'new.crt')}, and invite every host from ${old.path}.`;
}
