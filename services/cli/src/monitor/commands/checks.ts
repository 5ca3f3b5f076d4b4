/** `starling checks`: the state of each check of the policy. */
import { setTimeout as delay } from 'node:timers/promises';
import { csvCell, describePlace, listOf, printable } from '@starling/contract';
import type { CheckInfo, ChecksResponse } from '@starling/monitor/api';
import { suggestName } from '@starling/runtime';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { commandName } from '../../installation.ts';
import { formatTable } from '../../table.ts';
import { coloured } from '../colours.ts';
import { jsonFlag, printResult, timeOf } from '../../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

const verdictOrder: readonly string[] = ['down', 'unknown', 'starting', 'unreliable', 'slow', 'partial', 'up'];
const spans = ['day', 'month', 'year'] as const;
/** The command waits this long for the first results of a new check, and asks once a second. */
const maxWaitSeconds = 30;
/** The symbols for the digits of a strip. */
const stripSymbols = ' .#+';

export const checks = defineCommand({
  name: 'checks',
  group: 'Every day',
  rank: 4,
  summary: 'show whether the checked services are up, and from where',
  details: 'The exit code is 3 if a check is down or unknown. The command waits for the first results of a new check.',
  examples: ['checks', 'checks shop', 'checks --csv'],
  arguments: { name: { help: 'the name of one check, to see the last day from each machine' } },
  flags: { ...queryFlags, ...jsonFlag, csv: { help: 'print CSV, with availability and duration' } },
  async run({ name, json, csv, ...target }): Promise<number> {
    if (json && csv) throw new UsageError('Choose either --json or --csv.');
    const api = await MonitorClient.open(target);
    const ask = (): Promise<ChecksResponse> => api.ask('listChecks');
    const isAwaited = (check: CheckInfo): boolean =>
      check.verdict === 'starting' && check.entrance === undefined && check.name === (name ?? check.name);
    let all = await ask();
    for (let second = 0; second < maxWaitSeconds && all.checks.some(isAwaited); second++)
      all = await delay(1_000).then(ask);
    const { unwatched, ...rest } = all;
    const isNamed = (check: CheckInfo): boolean =>
      [check.name, ...(check.entrance?.formerNames ?? [])].includes(name ?? '');
    const answer = name === undefined ? all : { ...rest, checks: all.checks.filter(isNamed) };
    if (name !== undefined && answer.checks.length === 0) {
      const site = unwatched?.sites.find((candidate) => candidate.name === name);
      if (site !== undefined) throw new CommandError(printable(`The site ${name} is not watched: ${site.reason}.`));
      const names = all.checks.map((check) => check.name);
      const limit = all.unlisted === undefined ? '' : ` ${all.unlisted.text}`;
      throw new CommandError(printable(`The policy has no check ${name}${suggestName(name, names) || '.'}${limit}`));
    }
    printResult(
      json,
      answer,
      csv ? checksCsv(answer) : formatChecks(answer, name !== undefined) + formatUnwatched(answer),
    );
    const isWell = answer.checks.every(
      // Nobody has asked for an entrance, so it counts only if it would notify.
      ({ state, entrance }) =>
        entrance ? state !== 'down' || !entrance.isNotifying : state === 'up' || state === 'partial',
    );
    return isWell ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

/** The worst checks come first. */
export function formatChecks({ asOf, checks: list, unlisted }: ChecksResponse, showsPlaces: boolean): string {
  if (list.length === 0) return `There are no checks. Add some to a policy, and run "${commandName()} apply <file>".\n`;
  const sorted = [...list].sort((a, b) => verdictOrder.indexOf(a.verdict) - verdictOrder.indexOf(b.verdict));
  const describe = (check: CheckInfo): string =>
    `${coloured(check.verdict, printable(describeCheck(check, asOf.time)))}\n${showsPlaces ? formatPlaces(check) : ''}`;
  const limit = unlisted === undefined || showsPlaces ? '' : `\n${printable(unlisted.text)}\n`;
  return sorted.map(describe).join('') + formatRequests(sorted) + formatHistories(sorted) + limit;
}

/** Lists each site that is declared and not watched, with the reason. */
export function formatUnwatched({ unwatched }: ChecksResponse): string {
  if (unwatched === undefined) return '';
  const rows = unwatched.sites.map(({ name, declaredBy, machine, reason }) =>
    [name, machine === null ? declaredBy : `${declaredBy} on ${machine}`, reason].map(printable),
  );
  const rest = unwatched.omitted === 0 ? '' : `... and ${unwatched.omitted} more\n`;
  return `\n${formatTable([['NOT WATCHED', 'DECLARED BY', 'REASON'], ...rows])}${rest}`;
}

/** The figures cover the last five minutes that each router has published. */
function formatRequests(list: readonly CheckInfo[]): string {
  const percent = (share: number | null): string => (share === null ? '' : `${Number((100 * share).toFixed(1))} %`);
  const rows = list.flatMap(({ name, requests }) => {
    if (requests === undefined) return [];
    const { perMinute, failedRatio, slowRatio, meanSeconds, sharedWith, time } = requests;
    const figures = [perMinute.toFixed(perMinute < 10 ? 1 : 0), percent(failedRatio), percent(slowRatio)];
    return [[name, ...figures, describeDuration(meanSeconds), timeOf(time, time), listOf(sharedWith)].map(printable)];
  });
  const header = ['REAL REQUESTS', 'A MINUTE', 'FAILED', 'SLOW', 'MEAN', '5 MIN UNTIL', 'COUNTED WITH'];
  return rows.length === 0 ? '' : `\n${formatTable([header, ...rows])}`;
}

function formatHistories(list: readonly CheckInfo[]): string {
  const rows = list.flatMap(({ name, history }) => {
    if (history === undefined || history.year.availability === null) return [];
    const cells = spans.map((span) => {
      const { availability, durationSeconds } = history[span];
      // Round down, so that a check with an outage never shows 100 %.
      const percent = availability === null ? '' : `${Math.floor(1e4 * availability + 1e-6) / 100} %`;
      return [percent, describeDuration(durationSeconds)].filter((text) => text !== '').join(', ');
    });
    return [[printable(name), ...cells, describeObserved(history.year.observedSeconds)]];
  });
  return rows.length === 0 ? '' : `\n${formatTable([['AVAILABILITY', 'DAY', 'MONTH', 'YEAR', 'OBSERVED'], ...rows])}`;
}

function describeObserved(seconds: number): string {
  if (seconds >= 2 * 86_400) return `${Math.floor(seconds / 86_400)} days`;
  return seconds >= 7_200 ? `${Math.floor(seconds / 3_600)} h` : `${Math.ceil(seconds / 60)} min`;
}

export function checksCsv({ checks: list }: ChecksResponse): string {
  const columns = spans.flatMap((span) => [
    `${span}_availability`,
    `${span}_duration_seconds`,
    `${span}_observed_seconds`,
  ]);
  const rows = list.map((check) => {
    const texts = [check.name, check.url, check.verdict, check.since ?? '', check.reason ?? ''].map(csvCell);
    const totals = spans.map((span) => check.history?.[span]);
    const figures = totals.flatMap((one) => [one?.availability, one?.durationSeconds, one?.observedSeconds]);
    return [...texts, check.durationSeconds, ...figures];
  });
  const header = ['name', 'url', 'verdict', 'since', 'reason', 'duration_seconds', ...columns];
  return [header, ...rows].map((cells) => `${cells.join(',')}\n`).join('');
}

/** Such as `shop: down from 3 of 3 machines since 14:02 UTC: connection refused`. */
function describeCheck(check: CheckInfo, now: string): string {
  const { name, state, summary, since, reason, durationSeconds, certificate } = check;
  const start = since === null || check.verdict === 'up' ? '' : ` since ${timeOf(since, now)}`;
  const detail =
    reason === null
      ? state === 'up' && durationSeconds !== null
        ? `, ${describeDuration(durationSeconds)}`
        : ''
      : `: ${reason}`;
  const isValid = certificate !== null && certificate.notAfter > now;
  const expiry = isValid
    ? `; certificate ${certificate.isExpiring ? 'expires on' : 'valid until'} ${certificate.notAfter.slice(0, 10)}`
    : '';
  const note = check.entrance?.note === undefined ? '' : `; ${check.entrance.note}`;
  const cluster = check.kubernetesCluster ?? '';
  const place =
    cluster === '' || name.endsWith(`@${cluster}`) ? '' : ` (${describePlace({ type: 'cluster', name: cluster })})`;
  return `${name}${place}: ${summary}${start}${detail}${expiry}${note}`;
}

function formatPlaces({ url, places, omittedPlaces, entrance }: CheckInfo): string {
  const rows = places.map(({ name, zone, state, reason, durationSeconds, strip }) =>
    [
      name,
      zone ?? '',
      state,
      `|${Array.from(strip, (digit) => stripSymbols[Number(digit)] ?? ' ').join('')}|`,
      reason ?? describeDuration(durationSeconds),
    ].map(printable),
  );
  const header = ['MACHINE', 'ZONE', 'STATE', 'LAST 24 HOURS (. passed, # failed, + both)', 'RESULT'];
  const rest = omittedPlaces > 0 ? `and ${omittedPlaces} more machines\n` : '';
  const origin = entrance && `, a site of ${entrance.declaredBy}, requested at ${entrance.requestedAt}`;
  return `${printable(url + (origin ?? ''))}\n\n${formatTable([header, ...rows])}${rest}`;
}

function describeDuration(seconds: number | null): string {
  if (seconds === null) return '';
  return `${Math.round(seconds * 1_000)} ms`;
}
