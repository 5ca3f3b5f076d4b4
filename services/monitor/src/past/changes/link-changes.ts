/** Turns the swap of a link into an entry of the journal. Only a link to a folder is a release, and so has a way back. */
import { posix } from 'node:path';
import { publicUnitName } from '../../machine/unit-names.ts';
import type { ChangedFile, QuotePath } from './file-changes.ts';
import type { LocalFiles } from './local-files.ts';
import { type JournalEntry, makeChange } from './record.ts';
import type { Swap } from './release-links.ts';
import { fitsTransition, transitionLimits } from './transition.ts';

/** A service that names the link, with the Unix times of its starts, ends and reloads, oldest first. */
export interface LinkUser {
  readonly unit: string;
  readonly timesMs: readonly number[];
}

/** A restart within this time belongs to the deployment that has swapped the link. */
const deploymentMs = 60_000;

export async function describeSwap(
  { path, appliedAtMs, units = [] }: ChangedFile,
  swap: Swap,
  users: readonly LinkUser[],
  files: Pick<LocalFiles, 'resolve'>,
  quote: QuotePath,
): Promise<JournalEntry> {
  const absoluteOf = (target: string): string => posix.resolve(posix.dirname(path), target);
  // A relative target does not show that it lies below a home folder.
  const quoteTarget = (target: string): string =>
    quote(absoluteOf(target)).endsWith('/***') ? quote(absoluteOf(target)) : quote(target);
  const to = quoteTarget(swap.target);
  const restartsMs = users.flatMap(({ timesMs }) => timesMs.find((timeMs) => timeMs >= swap.atMs) ?? []);
  const endMs = appliedAtMs ?? restartsMs.find((timeMs) => timeMs - swap.atMs <= deploymentMs);
  const change = {
    ...makeChange('linked', swap.atMs, quote(path), to),
    ...(endMs !== undefined && { endMs: Math.round(endMs) }),
    ...(units.length > 0 && { units }),
  };
  const former = swap.former?.target ?? '';
  const typeOf = async (target: string): Promise<string | undefined> =>
    target === '' ? undefined : (await files.resolve(absoluteOf(target))).entry?.type;
  const formerType = await typeOf(former);
  const isRelease = ((await typeOf(swap.target)) ?? formerType) === 'folder';
  const restarts = users.flatMap(({ unit, timesMs }) => ((timesMs.at(-1) ?? 0) >= swap.atMs ? unit : []));
  const isWhole = (unit: string): boolean => publicUnitName(unit) === unit && fitsTransition(unit);
  if (!isRelease || change.subject !== path || restarts.length > transitionLimits.units || !restarts.every(isWhole))
    return change;
  const sinceMs = Math.round(formerSinceMs(swap, users));
  return {
    ...change,
    ...(formerType === 'folder' && quoteTarget(former) === former && fitsTransition(former) && { former }),
    transition: { sinceMs, to: fitsTransition(to) ? to : '', fromId: '', toId: '', restarts, compose: [] },
  };
}

/** A service that is restarted for a release has kept running an earlier release until its restart. */
function formerSinceMs({ atMs, former }: Swap, users: readonly LinkUser[]): number {
  if (former === undefined) return atMs;
  const loadsMs = users.map(({ timesMs }) => {
    const isKnown = (timesMs[0] ?? Infinity) < atMs;
    return (isKnown ? timesMs.find((timeMs) => timeMs >= former.atMs) : undefined) ?? former.atMs;
  });
  return Math.min(atMs, Math.max(former.atMs, ...loadsMs));
}
