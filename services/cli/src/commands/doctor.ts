/** `starling doctor`: what is watched, what is not, and whether messages get out. */
import { type CoverageResponse, type GapInfo, groupBy, placeOfGap, printable } from '@starling/contract';
import { ApiClient } from '../api-client.js';
import { defineCommand } from '../command.js';
import { queryFlags } from '../gateway-client.js';
import { jsonFlag, printResult, timeOf } from '../terminal.js';
import { commandExitCodes } from '../usage.js';

const headings: ReadonlyMap<string, string> = new Map([
  ['failing', 'Needs attention'],
  ['open', 'Not watched'],
  ['accepted', 'Left out by a setting or by design'],
]);

export const doctor = defineCommand({
  name: 'doctor',
  group: 'Messages',
  summary: 'show what is watched, what is not, and whether messages get out',
  details:
    'The exit code is 3 if something was watched and no longer is, or if messages do not get out. What was never watched is only listed.',
  examples: ['doctor', 'doctor --json', 'doctor --ignore no-receiver'],
  flags: {
    ...queryFlags,
    ...jsonFlag,
    ignore: { value: 'reasons', help: 'reasons that do not count for the exit code, separated by commas' },
  },
  async run({ json, ignore, ...target }): Promise<number> {
    const api = await ApiClient.open(target);
    const answer = await api.ask('getCoverage');
    printResult(json, answer, formatCoverage(answer));
    const ignored = (ignore ?? '').split(',').map((reason) => reason.trim());
    const isFailing = answer.gaps.some(({ state, reason }) => state === 'failing' && !ignored.includes(reason));
    return isFailing ? commandExitCodes.unhealthy : commandExitCodes.done;
  },
});

/** The gaps that have one reason share their remedy. */
export function formatCoverage({ asOf, watched, messages, gaps, omitted }: CoverageResponse): string {
  const describe = (gap: GapInfo): string =>
    `  ${gap.subject}${placeOfGap(gap)}${gap.since === null ? '' : `, since ${timeOf(gap.since, asOf.time)}`}: ${gap.text}`;
  const sections = [...groupBy(gaps, ({ state }) => state)].flatMap(([state, ofState]) => [
    '',
    headings.get(state) ?? state,
    ...[...groupBy(ofState, ({ reason }) => reason)].flatMap(([reason, alike]) => [
      ...alike.map(describe),
      `    [${reason}] ${alike[0].remedy}`,
    ]),
  ]);
  const lines = [
    `Watched: ${watched.join(', ')}`,
    `Messages: ${messages.text}`,
    ...sections,
    ...(omitted === 0 ? [] : [`  ... and ${omitted} more`]),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}
