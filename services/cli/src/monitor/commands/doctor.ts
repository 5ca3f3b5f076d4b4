/** `starling doctor`: what is watched, what is not, and whether messages get out. */
import { type EditInstructions, formatTimestamp, groupBy, printable } from '@starling/contract';
import {
  countGaps,
  type CoverageResponse,
  describeGapCount,
  type GapInfo,
  placeOfGap,
  type PolicyPlace,
  stepOfCheck,
  stepsOfGap,
} from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { jsonFlag, printResult, timeOf } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

const headings: ReadonlyMap<string, string> = new Map([
  ['failing', 'Needs attention'],
  ['open', 'Not watched'],
  ['accepted', 'Left out by a setting or by design'],
]);

const maxAdvisedChecks = 5;

export const doctor = defineCommand({
  name: 'doctor',
  group: 'Every day',
  rank: 7,
  summary: 'show what is not watched, and whether messages get out',
  details:
    'The exit code is 3 if something was watched and no longer is, or if messages do not get out. What was never watched is only listed, and so is a node that was switched to telemetry only.',
  examples: ['doctor', 'doctor --all', 'doctor --ignore no-receiver'],
  flags: {
    ...queryFlags,
    ...jsonFlag,
    all: { help: 'also list what is left out by a setting or by design, and all advice' },
    ignore: { value: 'reasons', help: 'reasons that do not count for the exit code, separated by commas' },
  },
  async run({ json, all, ignore, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.ask('getCoverage');
    printResult(json, answer, json ? '' : formatCoverage(answer, await api.ask('getPolicy'), all));
    const ignored = (ignore ?? '').split(',').map((reason) => reason.trim());
    const isFailing = answer.gaps.some(({ state, reason }) => state === 'failing' && !ignored.includes(reason));
    return isFailing ? commandExitCodes.unhealthy : commandExitCodes.done;
  },
});

/** The gaps that have one reason share their remedy. */
function formatCoverage(coverage: CoverageResponse, place: PolicyPlace, showsAll: boolean): string {
  const { asOf, watched, messages, gaps, omitted } = coverage;
  const describe = (gap: GapInfo): string =>
    `  ${gap.subject}${placeOfGap(gap)}${gap.since === null ? '' : `, since ${timeOf(gap.since, asOf.time)}`}: ${gap.text}`;
  const shown = gaps.filter(({ state }) => showsAll || state !== 'accepted');
  const sections = [...groupBy(shown, ({ state }) => state)].flatMap(([state, ofState]) => [
    '',
    headings.get(state) ?? state,
    ...[...groupBy(ofState, ({ reason }) => reason)].flatMap(([reason, alike]) => [
      ...alike.map(describe),
      `    [${reason}] ${alike[0].remedy}`,
      ...linesOfSteps(alike.flatMap((gap) => stepsOfGap(gap, place))),
    ]),
  ]);
  const hint = shown.length < gaps.length ? ' --all lists what a setting or the design leaves out.' : '';
  const lines = [
    `Watched: ${watched.join(', ')}`,
    `Messages: ${messages.text}`,
    `${describeGapCount(countGaps(coverage), coverage.isStarting)}.${hint}`,
    ...sections,
    ...(omitted === 0 ? [] : [`  ... and ${omitted} more`]),
    ...linesOfAdvice(coverage, place, showsAll),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function linesOfAdvice(coverage: CoverageResponse, place: PolicyPlace, showsAll: boolean): string[] {
  // Logs need the owner's consent, so their gap counts as accepted. With --all, the list of gaps has the same advice.
  const logs = showsAll ? undefined : coverage.gaps.find(({ reason }) => reason === 'pod-logs-off');
  const lines = [
    ...(logs === undefined ? [] : [`  ${logs.remedy}`, ...linesOfSteps(stepsOfGap(logs, place))]),
    ...adviceOnChecks(coverage, place, showsAll),
    ...(coverage.endingAuthorities ?? []).map(
      ({ subject, isRoot, end }) =>
        `  The ${isRoot ? 'root' : 'intermediate'} certificate "${subject}" ends at ${formatTimestamp(Date.parse(end) / 1_000)}. Check that something renews it.`,
    ),
  ];
  return lines.length === 0 ? [] : ['', 'Advice', ...lines];
}

function adviceOnChecks({ uncheckedSites }: CoverageResponse, place: PolicyPlace, showsAll: boolean): string[] {
  const shown = showsAll ? uncheckedSites : uncheckedSites.slice(0, maxAdvisedChecks);
  if (shown.length === 0) return [];
  return [
    '  Starling requests each site at its reverse proxy. A check of the public name also finds faults of DNS, a CDN or a firewall.',
    ...linesOfSteps(shown.map((check) => stepOfCheck(check, place))),
    ...(shown.length < uncheckedSites.length
      ? [`  ... and ${uncheckedSites.length - shown.length} more with --all`]
      : []),
  ];
}

/** Steps with one lead stand together, and no step stands twice. */
function linesOfSteps(steps: readonly EditInstructions[]): string[] {
  return [...groupBy(steps, ({ lead }) => lead)].flatMap(([lead, alike]) => [
    `    ${lead}`,
    ...[...new Set(alike.map(({ text }) => text))].flatMap((text) => text.split('\n').map((line) => `      ${line}`)),
  ]);
}
