/** Keeps the policy in force while `starling replace-root` replaces the operator keys. */
import type { PolicyResponse } from '@starling/monitor/api';
import { additionsIn, includesItem, itemsOfPolicy, policyKind, readPolicy } from '@starling/monitor/policy';
import { writeFileAtomically } from '../../files.ts';
import type { OperatorFolder } from '../../hosts/operator-folder.ts';
import type { ReachedHost } from '../../hosts/root-replacement.ts';
import type { PolicyState, RootStep } from '../../hosts/root-steps.ts';
import { verifiedEntries } from '../../signed-entries.ts';
import type { MonitorClient } from '../monitor-client.ts';
import { signPolicy } from '../policy/applying.ts';

/**
 * Signs the policy of the hosts, unless a key of this folder has signed it already. Without the old public keys, nothing
 * proves the text, so all hosts must have the same one: a single host then cannot have a text of its own signed.
 */
export async function signPolicyOfHosts(folder: OperatorFolder, hosts: readonly ReachedHost[]): Promise<string | null> {
  const policy = hosts[0]?.report.policy ?? null;
  if (policy === null || hosts.some(({ report }) => report.policy?.text !== policy.text)) return null;
  const network = folder.network();
  if (hosts.some(({ report }) => verifiedEntries(policyKind, report.policy?.entry ?? '', network).length > 0))
    return null;
  const read = await readPolicy(policy.text);
  if (!read.ok) return null;
  writeFileAtomically(folder.file('carried-policy.yaml'), policy.text, 0o600);
  const marked = hosts.map(({ report }) =>
    additionsIn(read.value, policyKind.decode(Buffer.from(report.policy?.entry ?? '', 'base64url'))?.[0]),
  );
  const additions = itemsOfPolicy(read.value).filter((item) => marked.every((items) => includesItem(items, item)));
  return signPolicy(read.value, policy.entry, folder, Date.now(), additions);
}

/** Runs on a host: hands the newly signed policy of the last step to the node, and reads the policy in force. */
export async function updatePolicy(node: Pick<MonitorClient, 'ask'>, step: RootStep): Promise<PolicyState> {
  // A node rejects an entry that it has got from a peer already, so only the next answer tells which policy it has.
  if (step.step === 'finish' && step.policyEntry !== null)
    await node.ask('applyPolicy', { entry: step.policyEntry }).catch(() => null);
  const answer = await node.ask('getPolicy').catch(() => null);
  const { source, lapsedSince, text = null, entry = null } = answer ?? {};
  // A policy whose key the owner has removed may be a thief's, so it must not be signed again unread.
  const isSigned = source === 'signed' && lapsedSince === undefined;
  const policy = isSigned && text !== null && entry !== null ? { text, entry } : null;
  return { policy, canDropOtherKeys: step.step === 'finish' && keepsPolicy(answer, step.operatorKeys) };
}

/** Returns true if it is known that the node needs no other operator key for its policy. */
function keepsPolicy(answer: PolicyResponse | null, operatorKeys: readonly string[]): boolean {
  if (answer === null) return false;
  if (answer.lapsedSince !== undefined) return true;
  const entries = policyKind.decode(Buffer.from(answer.entry ?? '', 'base64url')) ?? [];
  return entries.every(({ signer }) => operatorKeys.includes(signer));
}
