/** Extends `starling init` by the receivers, the links of messages, the logs, and the Kubernetes clusters of the chart. */
import { defineCommand } from '../../command.ts';
import {
  describeFolder,
  describeNextStep,
  initDeclaration,
  openFolders,
  planNetwork,
  saveNetwork,
  summarizeFolder,
} from '../../commands/init.ts';
import type { NetworkSettings } from '../../hosts/invitation.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import { isServedDirectly, pageUrlOf, pageUrlVariable, readPageFlag } from '../../hosts/page-address.ts';
import { commandName } from '../../installation.ts';
import { printResult } from '../../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../../usage.ts';
import { refuseExampleTopic } from '../hosts/example-topic.ts';
import {
  addKubernetesCluster,
  type KubernetesCluster,
  readKubernetesCluster,
  updateClusterRoots,
} from '../hosts/kubernetes-clusters.ts';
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
} from '../hosts/receivers.ts';

const { seeds: seedsFlag, cluster: clusterFlag, ...lastFlags } = initDeclaration.flags;

export const init = defineCommand({
  ...initDeclaration,
  details:
    'A second call keeps all keys, and changes only the seeds, the receivers, the links and the logs of later invitations.',
  examples: [...initDeclaration.examples, 'init --seeds web-1,web-2 --notify ntfy:https://ntfy.sh/YOUR-TOPIC'],
  flags: {
    seeds: seedsFlag,
    notify: {
      value: 'addresses',
      list: true,
      help: 'receivers of notifications, which the next three invited hosts send to; "none" removes them',
    },
    'page-url': { value: 'address', help: 'the address at which people open the web UI, for the links in messages' },
    logs: { help: 'let the hosts that you invite quote new error lines of their services, masked, to all members' },
    cluster: clusterFlag,
    kubernetes: {
      value: 'name',
      help: "add the release in kubectl's current namespace as the cluster of this name, and write its chart values",
    },
    ...lastFlags,
  },
  async run({ seeds, notify, logs, 'page-url': pageUrl, cluster, kubernetes, replaces, dir, json }): Promise<number> {
    const start = openFolders(dir, replaces);
    const { folder, old, given } = start;
    const release = kubernetes === undefined ? null : await readKubernetesCluster(kubernetes);
    const network = planNetwork(start, { seeds, cluster: networkNameOf(cluster, given, release) }, (kept) => {
      const settings = logs ? { ...kept, STARLING_LOGS: 'true' } : kept;
      return pageUrl === undefined ? settings : { ...settings, [pageUrlVariable]: readPageFlag(pageUrl) };
    });
    const receivers = chooseReceivers(notify, old ?? folder, given === null);
    if (release !== null && receivers === '')
      throw new UsageError(
        "Only a host outside can report the loss of the cluster. Name the host's receiver with --notify.",
      );
    await saveNetwork(start, network);
    if (notify !== undefined || (old !== null && receivers !== '')) saveReceivers(folder, receivers);
    const policyLines = release === null ? [] : addKubernetesCluster(folder, release);
    const helmCommands = updateClusterRoots(folder);
    const result = {
      ...summarizeFolder(start),
      receivers: receiverNames(receivers),
      senders: invitedSenders(folder, Date.now()),
      pageUrl: pageUrlOf(network) ?? null,
      operatorKeys: folder.network().operatorKeys,
      helmCommands,
    };
    const text = describeFolder(start, {
      settings: describeSettings(folder, receivers, pageUrl !== undefined),
      remarks: policyLines,
      nextSteps: helmCommands.length === 0 ? [describeNextStep(start, dir)] : describeUpgrades(helmCommands, dir),
    });
    printResult(json, result, text);
    return commandExitCodes.done;
  },
});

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

/** Returns the receivers of the flag, or else the receivers that the folder has saved. */
function chooseReceivers(notify: string | undefined, folder: OperatorFolder, isNewNetwork: boolean): string {
  const receivers = notify === undefined ? savedReceivers(folder) : readNotifyFlag(notify);
  if (isNewNetwork) refuseExampleTopic(receivers, '--notify');
  if (notify !== undefined) rejectNewUnusableAddresses(receivers, readReceiversFile(folder), '--notify');
  return receivers;
}

function describeSettings(folder: OperatorFolder, receivers: string, hasNewLinks: boolean): string[] {
  return [
    ...describeNotifications(receivers, invitedSenders(folder, Date.now())),
    ...describeUnusableAddresses(receivers),
    ...(receivers === '' && !hasNewLinks ? [] : [describeLinks(folder)]),
  ];
}

function describeUpgrades(helmCommands: readonly string[], dir: string | undefined): string[] {
  return [
    'Next, invite each host, also if it has joined already, and give each cluster its values:',
    `  ${commandName()} invite NAME --ssh root@HOST --public-sites${dir === undefined ? '' : ` --dir ${dir}`}`,
    ...helmCommands.map((command) => `  ${command}`),
  ];
}

function describePageUrl(pageUrl: string): string {
  const route = isServedDirectly(pageUrl)
    ? 'A host with --page serves it on all its addresses, without TLS, and asks for its token'
    : 'Point a reverse proxy or a tunnel at 127.0.0.1:8080 on a host with --page';
  return `Links: ${pageUrl} on hosts that you invite from now on. ${route}.`;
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
