/** `starling init`: creates the operator's folder. */
import { readRoot } from '../authority/authority.ts';
import { defineCommand } from '../command.ts';
import { refuseExampleTopic } from '../monitor/hosts/example-topic.ts';
import { type NetworkSettings, networkSettingsError, newNetworkSettings, withLogs } from '../hosts/invitation.ts';
import {
  addKubernetesCluster,
  type KubernetesCluster,
  readKubernetesCluster,
  updateClusterRoots,
} from '../monitor/hosts/kubernetes-clusters.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { describePageUrl, pageUrlOf, pageUrlVariable, readPageFlag } from '../hosts/page-address.ts';
import {
  describeUnusableAddresses,
  invitedSenders,
  readNotifyFlag,
  readReceiversFile,
  receiverNames,
  rejectNewUnusableAddresses,
  savedReceivers,
  saveReceivers,
  wantedSenders,
} from '../monitor/hosts/receivers.ts';
import { readSeedsFlag } from '../hosts/seeds.ts';
import { commandName } from '../installation.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

export const init = defineCommand({
  name: 'init',
  group: 'Machines',
  summary: "create the root and the operator key of a network, on the operator's computer",
  details:
    'A second call keeps all keys, and changes only the seeds, the receivers, the links and the logs of later invitations.',
  examples: ['init --seeds web-1:9740,web-2:9740', 'init --seeds web-1,web-2 --notify ntfy:https://ntfy.sh/YOUR-TOPIC'],
  flags: {
    seeds: {
      value: 'addresses',
      list: true,
      help: 'two or three hosts that are usually up, separated by commas; port 9740 by default',
    },
    notify: {
      value: 'addresses',
      list: true,
      help: 'receivers of notifications, which the next three invited hosts send to; "none" removes them',
    },
    'page-url': { value: 'address', help: 'the address at which people open the web UI, for the links in messages' },
    logs: { help: 'let the hosts that you invite quote new error lines of their services, masked, to all members' },
    cluster: { value: 'name', help: 'the name of the network; by default starling' },
    kubernetes: {
      value: 'name',
      help: "add the release in kubectl's current namespace as the cluster of this name, and write its chart values",
    },
    replaces: {
      value: 'folder',
      help: 'the folder of the authority to replace; its name, seeds, roots and revocations stay in force',
    },
    ...operatorFlags,
    ...jsonFlag,
  },
  async run({
    seeds,
    notify,
    logs,
    'page-url': pageUrl,
    cluster: typedName,
    kubernetes,
    replaces,
    dir,
    json,
  }): Promise<number> {
    rejectPod(dir);
    const folder = new OperatorFolder(dir);
    const existing = folder.exists ? folder.network() : null;
    const old = replacedFolder(folder, replaces);
    const given = existing ?? old?.network() ?? null;
    const release = kubernetes === undefined ? null : await readKubernetesCluster(kubernetes);
    const cluster = networkNameOf(typedName, given, release);
    if (given !== null && (cluster ?? given.cluster) !== given.cluster) throw renamingError(folder, old, given);
    const network = planNetwork({ seeds, logs, pageUrl, cluster }, given);
    const receivers = chooseReceivers(notify, old ?? folder, given === null);
    if (release !== null && receivers === '')
      throw new UsageError(
        "Only a host outside can report the loss of the cluster. Name the host's receiver with --notify.",
      );
    await saveNetwork(folder, old, network);
    if (notify !== undefined || (old !== null && receivers !== '')) saveReceivers(folder, receivers);
    const policyLines = release === null ? [] : addKubernetesCluster(folder, release);
    const helmCommands = updateClusterRoots(folder);
    const result = {
      folder: folder.path,
      cluster: network.cluster,
      isNew: existing === null,
      seeds: network.seeds,
      receivers: receiverNames(receivers),
      senders: invitedSenders(folder, Date.now()),
      pageUrl: pageUrlOf(network) ?? null,
      operatorKeys: folder.network().operatorKeys,
      helmCommands,
    };
    const lines = [
      `${folder.path} ${result.isNew ? 'now has' : 'keeps'} the keys of the network ${network.cluster}.`,
      'They admit and revoke hosts. Back the folder up, and keep spare-operator.key elsewhere.',
      '',
      ...describeSettings(folder, receivers, pageUrl !== undefined),
      ...policyLines,
      '',
      ...(helmCommands.length === 0 ? [describeNextStep(folder, old, dir)] : describeUpgrades(helmCommands, dir)),
    ];
    printResult(json, result, `${lines.join('\n')}\n`);
    return commandExitCodes.done;
  },
});

interface NetworkFlags {
  readonly seeds: string | undefined;
  readonly logs: boolean;
  readonly pageUrl: string | undefined;
  readonly cluster: string | undefined;
}

/** The manual defines a shell function `starling` that runs in a pod, where the keys would be lost. */
function rejectPod(dir: string | undefined): void {
  const isPodOfChart = ['KUBERNETES_SERVICE_HOST', 'STARLING_DATA_DIR'].every((variable) => variable in process.env);
  if (dir === undefined && isPodOfChart)
    throw new CommandError(
      'init belongs on your own computer, and this is a pod. Run "unset -f starling" there, and in a checkout: npm pack && npm install --global ./starling-telemetry-*.tgz',
    );
}

/** Returns the name that the network must have, if the user or the cluster has chosen a name. @throws CommandError */
function networkNameOf(
  typedName: string | undefined,
  given: NetworkSettings | null,
  release: KubernetesCluster | null,
): string | undefined {
  if (release === null) return typedName;
  const wanted = given?.cluster ?? typedName ?? release.networkName;
  if (wanted === release.networkName) return typedName ?? wanted;
  throw new CommandError(
    `The release belongs to the network ${release.networkName}, and not to ${wanted}. All members need one name, which the chart value networkName sets.`,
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

/** Returns the given settings with the changes of the flags, and without the operator keys. @throws UsageError */
function planNetwork({ seeds, logs, pageUrl, cluster }: NetworkFlags, given: NetworkSettings | null): NetworkSettings {
  if (seeds === undefined && given === null)
    throw new UsageError('init needs --seeds, such as --seeds web-1:9740,web-2:9740.');
  const kept = given === null ? newNetworkSettings : given.settings;
  const settings = logs ? withLogs(kept) : kept;
  const network = {
    cluster: cluster ?? given?.cluster ?? 'starling',
    seeds: seeds === undefined ? (given?.seeds ?? []) : readSeedsFlag(seeds),
    operatorKeys: [],
    settings: pageUrl === undefined ? settings : { ...settings, [pageUrlVariable]: readPageFlag(pageUrl) },
    defaultPageUrl: given?.defaultPageUrl,
  };
  const error = networkSettingsError(network);
  if (error !== null) throw new UsageError(`Cannot create the network: ${error}.`);
  return network;
}

/** Returns the receivers of the flag, or else the receivers that the folder has saved. */
function chooseReceivers(notify: string | undefined, folder: OperatorFolder, isNewNetwork: boolean): string {
  const receivers = notify === undefined ? savedReceivers(folder) : readNotifyFlag(notify);
  if (isNewNetwork) refuseExampleTopic(receivers, '--notify');
  if (notify !== undefined) rejectNewUnusableAddresses(receivers, readReceiversFile(folder), '--notify');
  return receivers;
}

async function saveNetwork(
  folder: OperatorFolder,
  old: OperatorFolder | null,
  network: NetworkSettings,
): Promise<void> {
  if (old !== null) {
    // The first step of this replacement needs invitations from the old root.
    await readRoot(old.path, null);
    folder.inherit(old);
  }
  if (!folder.exists) await folder.create(network.cluster, network.seeds, network.settings);
  folder.saveNetwork({ ...network, operatorKeys: folder.network().operatorKeys });
}

function describeSettings(folder: OperatorFolder, receivers: string, hasNewLinks: boolean): string[] {
  const { seeds, operatorKeys } = folder.network();
  return [
    `Seeds: ${seeds.join(', ')}`,
    ...describeNotifications(receivers, invitedSenders(folder, Date.now())),
    ...describeUnusableAddresses(receivers),
    ...(receivers === '' && !hasNewLinks ? [] : [describeLinks(folder)]),
    `Operator keys: ${operatorKeys.join(',')}`,
  ];
}

function describeNextStep(folder: OperatorFolder, old: OperatorFolder | null, dir: string | undefined): string {
  return old === null
    ? `Next: ${commandName()} invite NAME --ssh root@HOST${dir === undefined ? '' : ` --dir ${dir}`}`
    : `Next: copy ${folder.file('ca.crt')} to ${old.file('trust', 'new.crt')}, and invite every host from ${old.path}.`;
}

function describeUpgrades(helmCommands: readonly string[], dir: string | undefined): string[] {
  return [
    'Next, invite each host, also if it has joined already, and give each cluster its values:',
    `  ${commandName()} invite NAME --ssh root@HOST --public-sites${dir === undefined ? '' : ` --dir ${dir}`}`,
    ...helmCommands.map((command) => `  ${command}`),
  ];
}

function describeLinks(folder: OperatorFolder): string {
  const { settings, defaultPageUrl } = folder.network();
  const typed = settings?.[pageUrlVariable];
  if (typed !== undefined) return describePageUrl(typed);
  return `Links: ${defaultPageUrl ?? 'to the first host that you invite with --ssh and --page.'}`;
}

/** `init` changes no host, so the lines say which hosts get the receivers, and which hosts keep their old receivers. */
function describeNotifications(receivers: string, senders: readonly string[]): string[] {
  const lacking = wantedSenders - senders.length;
  const nextHosts = lacking === 1 ? 'host that you invite sends' : `${lacking} hosts that you invite send`;
  const summary =
    receivers === ''
      ? 'Notifications: none. To get them, repeat this command with --notify.'
      : `Notifications: ${receiverNames(receivers).join(', ')}.${lacking > 0 ? ` The next ${nextHosts} them.` : ''}`;
  if (senders.length === 0) return [summary];
  const flag = receivers === '' ? ' with --notify none' : '';
  return [
    summary,
    `These senders keep their receivers until you invite them again${flag}: ${senders.join(', ')}.`,
    `To change them now: ${commandName()} receivers ADDRESSES`,
  ];
}
