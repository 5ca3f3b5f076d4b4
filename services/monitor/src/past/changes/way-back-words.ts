/** The two forms of a way back: a return to a state that worked, and the list of the earlier states. */
import type { Change } from '@starling/monitor/api';
import type { PlacedChange } from './change-types.ts';
import type { GoodProbes } from './good-probes.ts';
import type { ShellText } from './shell-command.ts';

export type WayBack = NonNullable<Change['wayBack']>;

/** Some changes are dated in whole seconds. */
const toleranceMs = 1_000;

export function returnOf(
  text: string,
  command: ShellText | undefined,
  notes: readonly string[] = [],
): WayBack | undefined {
  const note = notes.filter((sentence) => sentence !== '').join(' ');
  return command && { text, command: command.text, ...(note !== '' && { note }) };
}

/** @param changes the changes of the thing whose history the command lists, oldest first */
export function historyOf(
  text: string,
  command: ShellText | undefined,
  changes: readonly PlacedChange[],
  probes: GoodProbes,
  remark = '',
): WayBack | undefined {
  const wayBack = returnOf(text, command, [describeLastGoodProbe(probes, changes), remark]);
  return wayBack && { ...wayBack, isHistory: true };
}

/** A history lists a bad release from the start of its rollout, although the earlier release may still have answered probes. */
function describeLastGoodProbe({ lastMs, areOfRequests }: GoodProbes, changes: readonly PlacedChange[]): string {
  if (lastMs === undefined) return 'No probe shows which state worked.';
  const running = changes.find(
    ({ atMs, endMs = atMs }) => atMs - toleranceMs <= lastMs && lastMs <= endMs + toleranceMs,
  );
  const during = running === undefined ? '' : `, during the change of ${timeOf(running.atMs)}`;
  const what = areOfRequests ? 'Requests last got their usual answers' : 'The last good probe was';
  return `${what} at ${timeOf(lastMs)}${during}.`;
}

function timeOf(unixMs: number): string {
  return `${new Date(unixMs).toISOString().slice(11, 19)} UTC`;
}
