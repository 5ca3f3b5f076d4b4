/** `starling checks`: the state of each check of the policy. */
import {
  apiRoutes,
  type CheckInfo,
  type ChecksResponse,
  paths,
  printable,
  printableJson,
  timeOf,
} from '@starling/contract';
import { suggestName } from '@starling/runtime';
import { defineCommand } from '../command.js';
import { fetchFrom, gatewayUrl, queryFlags, queryFor } from '../gateway-client.js';
import { commandName } from '../installation.js';
import { formatTable } from '../table.js';
import { CommandError, commandExitCodes } from '../usage.js';

const stateOrder: readonly CheckInfo['state'][] = ['down', 'unknown', 'partial', 'up'];
/** The symbols for the digits of a strip. */
const stripSymbols = ' .#+';

export const checks = defineCommand({
  name: 'checks',
  group: 'Every day',
  summary: 'show whether the checked services are up, and from where',
  details: 'The exit code is 3 if a check is down or unknown.',
  examples: ['checks', 'checks shop'],
  arguments: { name: { help: 'the name of one check, to see each place with its last day' } },
  flags: { ...queryFlags, json: { help: 'print JSON' } },
  async run({ name, url, dir, from, json }): Promise<number> {
    const path = `${paths.checks}${queryFor(from)}`;
    const all = await fetchFrom<ChecksResponse>(await gatewayUrl(url, dir), path, apiRoutes.listChecks.response);
    const answer = { ...all, checks: all.checks.filter((check) => name === undefined || check.name === name) };
    if (name !== undefined && answer.checks.length === 0) {
      const names = all.checks.map((check) => check.name);
      throw new CommandError(printable(`The policy has no check ${name}${suggestName(name, names) || '.'}`));
    }
    process.stdout.write(json ? `${printableJson(answer)}\n` : formatChecks(answer, name !== undefined));
    const isWell = answer.checks.every(({ state }) => state === 'up' || state === 'partial');
    return isWell ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

/** The worst checks come first. */
export function formatChecks({ asOf, checks: list }: ChecksResponse, showsPlaces: boolean): string {
  if (list.length === 0) return `There are no checks. Add some to a policy, and run "${commandName()} apply <file>".\n`;
  return [...list]
    .sort((a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state))
    .map((check) => `${printable(describeCheck(check, asOf.time))}\n${showsPlaces ? formatPlaces(check) : ''}`)
    .join('');
}

/** Such as `shop: down from 3 of 3 places since 14:02 UTC: connection refused`. */
function describeCheck(check: CheckInfo, now: string): string {
  const { name, state, summary, since, reason, durationSeconds, certificate } = check;
  const start = since === null || state === 'up' ? '' : ` since ${timeOf(since, now)}`;
  const detail = reason === null ? (state === 'up' ? `, ${describeDuration(durationSeconds)}` : '') : `: ${reason}`;
  const isValid = certificate !== null && certificate.notAfter > now;
  const expiry = isValid
    ? `; certificate ${certificate.isExpiring ? 'expires on' : 'valid until'} ${certificate.notAfter.slice(0, 10)}`
    : '';
  return `${name}: ${summary}${start}${detail}${expiry}`;
}

function formatPlaces({ url, places, omittedPlaces }: CheckInfo): string {
  const rows = places.map(({ name, zone, state, reason, durationSeconds, strip }) =>
    [
      name,
      zone ?? '',
      state,
      `|${Array.from(strip, (digit) => stripSymbols[Number(digit)] ?? ' ').join('')}|`,
      reason ?? describeDuration(durationSeconds),
    ].map(printable),
  );
  const header = ['NODE', 'ZONE', 'STATE', 'LAST 24 HOURS (. passed, # failed, + both)', 'RESULT'];
  const rest = omittedPlaces > 0 ? `and ${omittedPlaces} more nodes\n` : '';
  return `${printable(url)}\n\n${formatTable([header, ...rows])}${rest}`;
}

function describeDuration(seconds: number | null): string {
  if (seconds === null) return '';
  return `${Math.round(seconds * 1_000)} ms`;
}
