/** Signs a policy with the operator key, and waits until the nodes confirm it. */
import { helmUpgrade, printable, printableJson } from '@starling/contract';
import { signEntry } from '@starling/gossip/format';
import { helmStepForFile, type PolicyResponse } from '@starling/monitor/api';
import {
  findDoubts,
  type Item,
  maxPackedPolicyBytes,
  packAdditions,
  packPolicy,
  packSuccessor,
  type Policy,
  policyEntryKey,
  policyKind,
} from '@starling/monitor/policy';
import type { Values } from '../../command.ts';
import { gatewayFlags } from '../../gateway-client.ts';
import { OperatorFolder, operatorFlags } from '../../hosts/operator-folder.ts';
import { awaitConfirmations, formatEntry, verifiedEntries } from '../../signed-entries.ts';
import { jsonFlag, linePrinter } from '../../terminal.ts';
import { confirm } from '../../confirm.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';
import type { MonitorClient } from '../monitor-client.ts';
import { describeDifference } from './difference.ts';
import { formatPolicyProgress, isAppliedEverywhere } from './progress.ts';
import { compareZoneRules } from './zone-rules.ts';

export const applyFlags = {
  'dry-run': { help: 'validate the policy and show the difference, but change nothing' },
  force: { help: 'ask no question, and remove what was added elsewhere' },
  ...gatewayFlags,
  ...operatorFlags,
  ...jsonFlag,
} as const;

type ApplyFlags = Values<Record<never, never>, typeof applyFlags>;

export interface PlannedPolicy {
  readonly policy: Policy;
  /** The items that came from a button or a command, which a later file does not remove. */
  readonly additions: readonly Item[];
  /** True if the policy needs a new signature even with an unchanged text, because a file has taken over an addition. */
  readonly hasFewerAdditions?: boolean;
  /** Says which additions the policy keeps although its file lacks them. */
  readonly keptNotice?: string | null;
  /** With this warning, a person at a terminal must confirm. */
  readonly removalWarning?: string | null;
}

/** Prints what can be said about a valid policy without a network. */
export async function reportOffline(policy: Policy, isJson: boolean): Promise<void> {
  const sizeError = sizeErrorOf(policy);
  const doubts = [...findDoubts(policy).map(({ text }) => text), ...policy.hints, ...(sizeError ? [sizeError] : [])];
  printLines(isJson, [
    ...doubts.map((doubt) => `Doubtful: ${doubt}`),
    'The policy is valid. No network is known here, so it was compared with no policy and no node.',
  ]);
  if (isJson) process.stdout.write(`${printableJson({ version: policy.version, doubts, policy: null })}\n`);
}

/**
 * Replaces the policy that `before` describes, and returns the exit code.
 * @throws CommandError
 */
export async function applyPolicy(
  planned: PlannedPolicy,
  api: MonitorClient,
  before: PolicyResponse,
  { 'dry-run': isDryRun, force, dir, json }: ApplyFlags,
): Promise<number> {
  const { policy, additions, keptNotice, removalWarning } = planned;
  const sizeError = sizeErrorOf(policy, additions);
  if (sizeError !== null) throw new CommandError(`${sizeError}. Nothing was changed.`);
  const { nodes } = await api.ask('listNodes');
  const network = { nodes, receivers: await receiverNames(api) };
  const doubts = [...findDoubts(policy, network).map(({ text }) => text), ...policy.hints];
  const difference = before.received === policy.version ? [] : describeDifference(before.text ?? '', policy.text);
  printLines(json, [
    ...(before.received === policy.version ? ['The policy is unchanged.'] : difference),
    ...doubts.map((doubt) => `Doubtful: ${doubt}`),
    ...[keptNotice, removalWarning].filter((line) => typeof line === 'string'),
    ...(isDryRun ? ['The policy is valid. Nothing was changed, because of --dry-run.'] : []),
  ]);
  const formatJson = (inForce: PolicyResponse): string =>
    `${printableJson({ version: policy.version, doubts, difference, policy: inForce })}\n`;
  if (isDryRun) {
    if (json) process.stdout.write(formatJson(before));
    return commandExitCodes.done;
  }
  if (before.source === 'file' || before.origin === 'helm') throw policyFileError(before);
  if (typeof removalWarning === 'string' && !force) await confirm('Apply the policy?');
  const answer = await awaitConfirmations(
    await signAndSend(planned, api, before, new OperatorFolder(dir)),
    () => api.ask('getPolicy'),
    ({ received }) => received === policy.version,
  );
  if (answer.received !== policy.version)
    throw new CommandError(
      'Your policy is not in force: somebody else applied another policy at the same time. Run the command again with --dry-run to see the difference.',
    );
  const zoneDoubts = await compareZoneRules(policy, api);
  doubts.push(...zoneDoubts);
  printLines(
    json,
    zoneDoubts.map((doubt) => `Doubtful: ${doubt}`),
  );
  process.stdout.write(json ? formatJson(answer) : formatPolicyProgress(answer));
  return isAppliedEverywhere(answer) ? commandExitCodes.done : commandExitCodes.unhealthy;
}

export function policyFileError({ asOf, origin, helmRelease, pending }: PolicyResponse): CommandError {
  // Helm reaches no machine outside the release. Such a machine has another policy, or has none.
  if (origin === 'helm' && pending.some(({ reason }) => reason === 'unconfirmed'))
    return new CommandError(
      `The chart value "policy" reaches only the pods. To give all machines one policy, remove that value, and repeat this command:\n\n${helmUpgrade(helmRelease ?? '', '--set', 'policy=null')}`,
    );
  if (origin === 'helm') {
    const { lead, text } = helmStepForFile(helmRelease);
    return new CommandError(`This command cannot change the policy from here. ${lead}\n\n${text}`);
  }
  return new CommandError(
    `${printable(asOf.name)} takes its policy from the file in STARLING_POLICY. Change that file; on Kubernetes, change the chart value "policy".`,
  );
}

async function signAndSend(
  { policy, additions, hasFewerAdditions = false }: PlannedPolicy,
  api: MonitorClient,
  before: PolicyResponse,
  folder: OperatorFolder,
): Promise<PolicyResponse> {
  const [previous] = verifiedEntries(policyKind, before.entry ?? '', folder.network());
  const signer = folder.signer();
  // An unchanged text is signed again if the key has changed, so that the old key can be removed from the nodes.
  const isUnchanged = before.received === policy.version && previous?.signer === signer.id && !hasFewerAdditions;
  // An unchanged entry is sent again, because the node may have failed to save the entry.
  const entry = isUnchanged
    ? formatEntry(policyKind, previous)
    : signPolicy(policy, before.entry, folder, Date.now(), additions);
  return api.ask('applyPolicy', { entry, replaces: before.received ?? '' });
}

/** Returns the signed policy that replaces `entryInForce`, as the API takes it. Its version is at least `minVersion`. */
export function signPolicy(
  policy: Policy,
  entryInForce: string | null,
  folder: OperatorFolder,
  minVersion: number,
  additions: readonly Item[] = [],
): string {
  const network = folder.network();
  // The new entry gets a higher version than the previous entry, so a node must not be able to invent a version.
  const [previous] = verifiedEntries(policyKind, entryInForce ?? '', network);
  const scope = { cluster: network.cluster, kind: policyKind };
  // The ancestors only decide about a warning, so they may name a policy that a removed key has signed.
  const [replaced] = policyKind.decode(Buffer.from(entryInForce ?? '', 'base64url')) ?? [];
  const value = packSuccessor(policy.text, replaced, packAdditions(policy, additions));
  const draft = { key: policyEntryKey, expiresAtMs: null, value };
  return formatEntry(policyKind, signEntry(scope, draft, folder.signer(), { previous, nowMs: minVersion }));
}

export function sizeErrorOf(policy: Policy, additions: readonly Item[] = []): string | null {
  const length = packPolicy(policy.text).length + packAdditions(policy, additions).length;
  return length > maxPackedPolicyBytes
    ? `The policy takes ${length} bytes when compressed, and the limit of a signed policy is ${maxPackedPolicyBytes}. Shorten its comments`
    : null;
}

function printLines(isJson: boolean, lines: readonly string[]): void {
  for (const line of lines) linePrinter(isJson)(printable(line.replaceAll('\t', '  ')));
}

/** Returns undefined if the node cannot list the receivers, as a node with telemetry only cannot. */
async function receiverNames(api: MonitorClient): Promise<string[] | undefined> {
  const answer = await api.ask('listReceivers').catch(() => undefined);
  return answer?.receivers.filter(({ senders }) => senders.length > 0).map(({ name }) => name);
}
