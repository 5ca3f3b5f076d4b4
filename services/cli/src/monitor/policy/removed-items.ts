/** A policy file replaces the whole policy, except for what a command or a button has added since the last file. */
import { printable } from '@starling/contract';
import type { PolicyResponse } from '@starling/monitor/api';
import {
  additionsIn,
  copyItem,
  includesItem,
  type Item,
  itemsOfPolicy,
  type Policy,
  policyKind,
  readPolicy,
  unpackPolicy,
} from '@starling/monitor/policy';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { verifiedEntries } from '../../signed-entries.ts';
import { CommandError } from '../../usage.ts';
import type { PlannedPolicy } from './applying.ts';

interface FileFlags {
  readonly force: boolean;
  readonly 'dry-run': boolean;
  readonly dir: string | undefined;
}

/**
 * Returns the policy of a file, together with the additions that the file lacks.
 * @param original the file before the edit of this command, whose removal is intended
 * @throws CommandError
 */
export async function planFile(
  file: Policy,
  before: Pick<PolicyResponse, 'entry' | 'text'>,
  flags: FileFlags,
  original: Policy = file,
): Promise<PlannedPolicy> {
  const inForce = await readAdditions(before.entry ?? '', flags);
  const ofFile = [file, original].flatMap(itemsOfPolicy);
  const kept = flags.force ? [] : (inForce?.additions.filter((item) => !includesItem(ofFile, item)) ?? []);
  let policy = file;
  for (const item of kept) {
    const extended = await copyItem(policy, item, inForce?.policy ?? file);
    if (!extended.ok)
      throw new CommandError(
        printable(
          `Nothing was changed, because ${describeItems([item])} was added elsewhere, and does not fit this file: ${extended.reason}. To remove it, use --force.`,
        ),
      );
    policy = extended.value;
  }
  return {
    policy,
    additions: kept,
    hasFewerAdditions: kept.length < (inForce?.additions.length ?? 0),
    keptNotice:
      kept.length === 0
        ? null
        : `The policy keeps ${describeItems(kept)}, which the web UI or a command has added. To apply only the file, use --force.`,
    removalWarning: await describeRemovedItems(before.text, original, policy),
  };
}

/** The operator signs what is kept, so it must come from a verified entry. A dry run signs nothing, and needs no key. */
async function readAdditions(
  entryText: string,
  flags: FileFlags,
): Promise<{ readonly policy: Policy; readonly additions: readonly Item[] } | null> {
  const folder = new OperatorFolder(flags.dir);
  const unverified = flags['dry-run'] ? policyKind.decode(Buffer.from(entryText, 'base64url')) : null;
  const [entry] = folder.exists ? verifiedEntries(policyKind, entryText, folder.network()) : (unverified ?? []);
  const read = await readPolicy((entry && unpackPolicy(entry.value)) ?? '{}');
  if (!read.ok || read.value.errors.length > 0) return null;
  return { policy: read.value, additions: additionsIn(read.value, entry) };
}

/** Returns a warning that names the checks and mutes which the policy in force has and all of `kept` lack, or null. */
export async function describeRemovedItems(textInForce: string | null, ...kept: Policy[]): Promise<string | null> {
  const inForce = await readPolicy(textInForce ?? '{}');
  if (!inForce.ok) return null;
  const keptItems = kept.flatMap(itemsOfPolicy);
  const removed = itemsOfPolicy(inForce.value).filter((item) => item.noun !== 'rule' && !includesItem(keptItems, item));
  if (removed.length === 0) return null;
  return `This file removes ${describeItems(removed)}. "starling policy" prints the policy in force.`;
}

/** Returns words such as `the checks shop and blog, and the mute busy`. */
function describeItems(items: readonly Item[]): string {
  const parts = [...new Set(items.map(({ noun }) => noun))].map((noun) => {
    const names = items.filter((item) => item.noun === noun).map(({ name }) => name);
    return `the ${noun}${names.length === 1 ? '' : 's'} ${new Intl.ListFormat('en-GB').format(names)}`;
  });
  return parts.join(', and ');
}
