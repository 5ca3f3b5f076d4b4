/** Edits the policy in force or a policy file, and applies the result. The commands `check`, `mute` and `rules` share this. */
import { accessSync, constants } from 'node:fs';
import { printable } from '@starling/contract';
import { describeReferences, instructionsFor, type PolicyEdit, type PolicyResponse } from '@starling/monitor/api';
import {
  additionsAfterEdit,
  type Item,
  itemsOfPolicy,
  type Policy,
  policyKind,
  readPolicy,
  referencesIn,
  unpackPolicy,
} from '@starling/monitor/policy';
import type { Result } from '@starling/gossip/format';
import { clusterPaths } from '../../cluster/cluster-paths.ts';
import { sendControlRequest } from '../../cluster/control.ts';
import type { Values } from '../../command.ts';
import { editTextFile } from '../../edited-file.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { verifiedEntries } from '../../signed-entries.ts';
import { linePrinter, printResult } from '../../terminal.ts';
import { CommandError, commandExitCodes } from '../../usage.ts';
import type { MonitorClient } from '../monitor-client.ts';
import { applyFlags, applyPolicy, type PlannedPolicy, policyFileError } from './applying.ts';
import { describeDifference } from './difference.ts';
import { readPolicyFile } from './policy-file.ts';
import { planFile } from './removed-items.ts';

export const editFlags = {
  file: { value: 'file', help: 'edit and apply this policy file; by default the policy in force is edited' },
  ...applyFlags,
} as const;

export type EditFlags = Values<Record<never, never>, typeof editFlags>;

/**
 * Returns the exit code.
 * @param printedEdit the same edit as `edit`, which is printed as a command if Helm owns the policy
 * @throws CommandError
 */
export async function editPolicy(
  api: MonitorClient,
  { file, ...flags }: EditFlags,
  edit: (policy: Policy) => Promise<Result<Policy>>,
  printedEdit?: PolicyEdit,
): Promise<number> {
  const before = await api.ask('getPolicy');
  if (file === undefined) await refuseEditOfHelm(before, edit, printedEdit);
  if (before.source === 'file') {
    const nodesFile = file ?? (await demoPolicyFile(api, before));
    if (nodesFile === null) throw policyFileError(before);
    // A dry run with a given file also lists the doubts about that file.
    if (file === undefined || !flags['dry-run']) return editFileOfNodes(nodesFile, flags, edit);
  }
  const folder = new OperatorFolder(flags.dir);
  const original = file === undefined ? await signedPolicy(before, folder) : await readPolicyFile(file);
  const edited = await edit(original);
  if (!edited.ok) throw new CommandError(`Nothing was changed: ${printable(edited.reason)}.`);
  // An edit that cannot be saved must not be applied either.
  if (file !== undefined && !flags['dry-run']) refuseReadOnlyMount(file);
  const planned: PlannedPolicy =
    file === undefined
      ? { policy: edited.value, additions: additionsOfEdit(before.entry, folder, original, edited.value) }
      : await planFile(edited.value, before, flags, original);
  const removalWarning = planned.removalWarning ?? describeBrokenReferences(original, edited.value);
  const exitCode = await applyPolicy({ ...planned, removalWarning }, api, before, flags);
  if (file !== undefined && !flags['dry-run']) editTextFile(file, edited.value.text);
  return exitCode;
}

/** Returns a warning if the edit has removed a check or a rule that other entries name, and otherwise null. */
function describeBrokenReferences(before: Policy, after: Policy, removesNeeds = true): string | null {
  const remaining = new Set(itemsOfPolicy(after).map(({ noun, name }) => `${noun} ${name}`));
  return describeReferences(
    referencesIn(before).filter(({ to }) => !remaining.has(to)),
    removesNeeds,
  );
}

/** @throws CommandError with the command that makes the edit, or with the reason why the nodes would reject the edit */
async function refuseEditOfHelm(
  before: PolicyResponse,
  edit: (policy: Policy) => Promise<Result<Policy>>,
  printedEdit: PolicyEdit | undefined,
): Promise<void> {
  if (before.origin !== 'helm' || printedEdit === undefined) return;
  const original = await readPolicy(before.text ?? '{}');
  const edited = original.ok ? await edit(original.value) : original;
  if (!edited.ok) throw new CommandError(`Nothing was changed: ${printable(edited.reason)}.`);
  const { lead, text } = instructionsFor(printedEdit, before, 'mutes');
  const warning = original.ok ? describeBrokenReferences(original.value, edited.value, false) : null;
  const paragraphs = [
    `This command cannot change the policy from here. ${lead}`,
    text,
    ...(warning === null ? [] : [warning]),
  ];
  throw new CommandError(paragraphs.join('\n\n'));
}

/** Returns the policy file of the demo in this folder, if that demo has given the answer. */
async function demoPolicyFile(api: MonitorClient, { installation }: PolicyResponse): Promise<string | null> {
  if (installation !== 'demo') return null;
  const answer = await sendControlRequest(clusterPaths().control, { command: 'policy-file', node: null }).catch(
    () => null,
  );
  return answer?.ok === true && answer.url === api.url && answer.text !== '' ? answer.text : null;
}

async function editFileOfNodes(
  file: string,
  flags: Pick<EditFlags, 'json' | 'dry-run'>,
  edit: (policy: Policy) => Promise<Result<Policy>>,
): Promise<number> {
  printResult(flags.json, { difference: await editUnsignedFile(file, flags, edit) }, '');
  return commandExitCodes.done;
}

/**
 * Edits a policy file that the nodes read themselves, and prints and returns the difference.
 * @throws CommandError
 */
export async function editUnsignedFile(
  file: string,
  { json, 'dry-run': isDryRun }: Pick<EditFlags, 'json' | 'dry-run'>,
  edit: (policy: Policy) => Promise<Result<Policy>>,
): Promise<string[]> {
  const original = await readPolicyFile(file);
  const edited = await edit(original);
  if (!edited.ok) throw new CommandError(`Nothing was changed: ${printable(edited.reason)}.`);
  if (!isDryRun) editTextFile(file, edited.value.text);
  const difference = describeDifference(original.text, edited.value.text);
  const outcome = isDryRun
    ? 'Nothing was changed, because of --dry-run.'
    : `${file} is changed. It takes effect on each node that reads this file.`;
  const warning = describeBrokenReferences(original, edited.value);
  for (const line of [...difference, ...(warning === null ? [] : [warning]), outcome])
    linePrinter(json)(printable(line));
  return difference;
}

/** A file that lacks only the permission can still be replaced through its folder. @throws CommandError */
function refuseReadOnlyMount(file: string): void {
  try {
    accessSync(file, constants.W_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EROFS') return;
    throw new CommandError(
      `Nothing was changed: ${printable(file)} is on a read-only file system. Leave out --file, or edit the file and apply it.`,
    );
  }
}

/** Returns the items of the edited policy that a later file must not remove. */
export function additionsOfEdit(entry: string | null, folder: OperatorFolder, before: Policy, after: Policy): Item[] {
  return additionsAfterEdit(before, verifiedEntries(policyKind, entry ?? '', folder.network())[0], after);
}

/**
 * The operator signs the edited policy, so its text must come from a verified entry, and not from the node's word.
 * @throws CommandError
 */
export async function signedPolicy(
  answer: Pick<PolicyResponse, 'entry' | 'received'>,
  folder: OperatorFolder,
): Promise<Policy> {
  const [entry] = verifiedEntries(policyKind, answer.entry ?? '', folder.network());
  const text = entry === undefined ? (answer.received === null ? 'checks:\n' : null) : unpackPolicy(entry.value);
  if (text === null)
    throw new CommandError('No key of this folder has signed the policy in force. Name your policy with --file.');
  const policy = await readPolicy(text);
  const error = policy.ok ? policy.value.errors[0] : policy.reason;
  if (policy.ok && error === undefined) return policy.value;
  throw new CommandError(`This release cannot read the policy in force: ${printable(error ?? '')}.`);
}
