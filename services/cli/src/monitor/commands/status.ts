/** Extends `starling status` by what needs attention, and by the status of one machine, one service or one team. */
import {
  compareNames,
  describeTelemetryOnly,
  groupBy,
  listOf,
  paths,
  printable,
  printableJson,
} from '@starling/contract';
import {
  countGaps,
  describeAcknowledgement,
  describeAlsoAffected,
  describeGapCount,
  describeOpening,
  describeQuietReason,
  describeSilence,
  explainQuiet,
  type Finding,
  type FindingGroup,
  findingsOwnedBy,
  firstCommandOf,
  groupByIncident,
  headlineOf,
  linesOfRow,
  type MonitorDisagreement,
  type MonitorNodesResponse,
  monitorSchemas,
  namesOfAffected,
  rowsOfIncident,
  sortFindings,
} from '@starling/monitor/api';
import { findingsOf, runningElsewhere, withOtherSides } from '@starling/monitor/cli';
import { defineCommand } from '../../command.ts';
import { explainFallback, formatMembers, formatTcpPeers, maxRows, statusDeclaration } from '../../commands/status.ts';
import { fetchFrom, isHostFolder, queryFlags } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { findTeam, type Team, teamFlags } from '../team-filter.ts';
import { coloured } from '../colours.ts';
import { printResult, timeOf } from '../../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';
import { printStatusOfOne } from '../status-of-one.ts';

const maxLinesOfCause = 5;
const indent = ' '.repeat(12);

export const status = defineCommand({
  ...statusDeclaration,
  details:
    'With a name, it shows one machine or service, who needs it and what it needs. The exit code is 3 if something needs attention, or if the node runs with telemetry only and cannot know; notes leave it at 0.',
  examples: ['status --url http://127.0.0.1:8080', 'status db-1', 'status --namespace shop'],
  arguments: { name: { help: 'the name of a machine, check, job or systemd unit' } },
  flags: { ...queryFlags, ...teamFlags, ...statusDeclaration.flags },
  async run({ name, url, from, all, json, dir, namespace, selector }): Promise<number> {
    if (name !== undefined && (namespace ?? selector) !== undefined)
      throw new UsageError('Give either a name, or --namespace and --selector.');
    const api = await MonitorClient.open({ url, dir, from });
    const team = await findTeam(api, { namespace, selector });
    const answer = await api.ask('listNodes');
    if (from === undefined) await explainFallback(api.url, answer.asOf.time);
    // A node with telemetry only computes no findings, and must not look healthy.
    const own = answer.findings ?? findingsOf(answer);
    const disagreement = await fetchDisagreement(api.url, answer);
    const findings = sortFindings(withOtherSides(own, answer, disagreement));
    if (name !== undefined) return printStatusOfOne({ api, name, all, json }, answer, findings);
    const caveat = answer.asOf.isTelemetryOnly === true ? describeTelemetryOnly(answer.asOf.name) : null;
    if (caveat !== null && team !== null) throw new CommandError(caveat);
    const shown = team === null ? findings : findingsOwnedBy(findings, team.isOwn);
    const hasOnlyNotes = shown.every(({ isQuiet }) => isQuiet === true);
    if (team !== null)
      printResult(
        json,
        { asOf: answer.asOf, findings: shown, workloads: team.workloads },
        formatStatusOfTeam(team, shown, answer.asOf.time),
      );
    else if (json)
      process.stdout.write(
        `${printableJson(disagreement === null ? answer : { ...answer, findings, disagreement })}\n`,
      );
    else {
      const peers = await api.ask('listPeers');
      const rows = all ? answer.nodes.length : maxRows;
      const scope = caveat ?? (hasOnlyNotes ? await fetchScope(api) : null);
      process.stdout.write(formatStatus(answer, findings, rows, disagreement, scope) + formatTcpPeers(peers));
    }
    return hasOnlyNotes && caveat === null ? commandExitCodes.done : commandExitCodes.unhealthy;
  },
});

/** Asks the gateway what the other sides of a partition see, if nodes are absent. */
async function fetchDisagreement(
  gateway: string,
  { counts }: MonitorNodesResponse,
): Promise<MonitorDisagreement | null> {
  if (isHostFolder(gateway) || counts.suspect + counts.failed === 0) return null;
  return fetchFrom<{ disagreement: MonitorDisagreement | null }>(
    gateway,
    paths.disagreement,
    monitorSchemas.disagreementResponse,
  ).then(
    ({ disagreement }) => disagreement,
    () => null,
  );
}

/** Returns the line that says what a green answer covers, or null if the node does not tell. */
async function fetchScope(api: MonitorClient): Promise<string | null> {
  const coverage = await api.ask('getCoverage').catch(() => null);
  if (coverage === null) return null;
  const count = countGaps(coverage);
  const { senders, text } = coverage.messages;
  const notice = senders === 0 ? ` ${printable(text).replace(/^no /, 'No ')}.` : '';
  return `Watched: ${coverage.watched.join(', ')}. ${count === 0 ? '' : '"starling doctor" lists '}${describeGapCount(count, coverage.isStarting)}.${notice}`;
}

/**
 * The answer in one sentence, what needs attention, and at most `rows` nodes by name. Nodes choose their names, so control
 * characters are replaced.
 */
export function formatStatus(
  answer: MonitorNodesResponse,
  findings: readonly Finding[],
  rows: number,
  disagreement: MonitorDisagreement | null = null,
  scope: string | null = null,
): string {
  const { asOf, nodes } = answer;
  const cutOff = runningElsewhere({ asOf, nodes }, disagreement);
  const attention = attentionLines(findings, asOf.time);
  return [
    `${headlineOf(nodes, findings, (iso) => timeOf(iso, asOf.time))}\n`,
    scope === null ? '' : `${printable(scope)}\n`,
    ...(attention.length === 0 ? [] : ['\n', ...attention]),
    formatMembers(answer, rows, { disagreement, cutOff }),
  ].join('');
}

/** Returns the findings of a team with their causes, and the table of its workloads. */
export function formatStatusOfTeam({ text, workloads }: Team, findings: readonly Finding[], now: string): string {
  const rows = (workloads ?? [])
    .map(({ namespace, name, kind, ready, desired }) => ({ name: `${namespace}/${name}`, kind, ready, desired }))
    .sort(compareNames)
    .map(({ name, kind, ready, desired }) => [name, kind, `${ready} of ${desired}`].map(printable));
  const table = rows.length === 0 ? '' : `\n${formatTable([['WORKLOAD', 'KIND', 'READY PODS'], ...rows])}`;
  return [
    findings.length === 0 ? `No fault is known for ${text}.\n` : `Findings for ${text}:\n\n`,
    ...attentionLines(findings, now),
    workloads === null ? '\nThe node cannot list the workloads, so their state is unknown.\n' : table,
  ].join('');
}

/** Lists each incident once, with its cause first. Lone findings of one kind stand together. */
function attentionLines(findings: readonly Finding[], now: string): string[] {
  const blocks = groupBy(groupByIncident(findings), ({ isQuiet, cause }) => `${isQuiet} ${cause.cause}`);
  return [...blocks.values()].flatMap((incidents) => [
    ...linesOfCause(incidents, now),
    silenceLines(
      incidents.flatMap(({ cause, affected }) => [cause, ...affected]),
      now,
    ),
  ]);
}

/** A line for each different text, so that two full disks of one machine are both named. */
function linesOfCause(incidents: readonly FindingGroup[], now: string): string[] {
  const byText = groupBy(incidents, ({ cause, affected }) =>
    affected.length > 0 || cause.leads ? cause.key : cause.text,
  );
  const groups = [...byText.values()];
  const lines = groups.slice(0, maxLinesOfCause).map(([{ cause, affected, severity, isQuiet }, ...alike]) => {
    const causes = [cause, ...alike.map((incident) => incident.cause)] as const;
    const sentence = describeOpening(causes, now, timeOf);
    // The terminal knows only the name of the finding's own machine.
    const hasCommand =
      !isQuiet && alike.length === 0 && [undefined, '', cause.node].includes(cause.about?.split('/')[1]);
    const firstCommand = hasCommand ? firstCommandOf(cause, { edges: [] }, () => cause.name) : null;
    const details = [
      ...rowsOfIncident(causes, {
        affected: describeAlsoAffected(affected, cause),
        affectedNames: namesOfAffected(affected),
        firstCommand,
      }).flatMap(linesOfRow),
      ...explainQuiet(isQuiet ? causes : []).map(describeQuietReason),
      ...causes
        .slice(0, maxLinesOfCause)
        .map(({ name, acknowledged }) =>
          acknowledged === undefined
            ? ''
            : `${describeAcknowledgement(acknowledged)}${alike.length > 0 ? `: ${name}` : ''}`,
        ),
    ].flatMap((line) => (line === '' ? [] : `${indent}${printable(line)}\n`));
    const level = isQuiet ? 'note' : severity;
    return `  ${coloured(level, level.padEnd(8))}  ${sentence}\n${details.join('')}`;
  });
  const omitted = groups.slice(maxLinesOfCause).flat().length;
  return omitted === 0 ? lines : [...lines, `${indent}... and ${omitted} more like these (--json lists them)\n`];
}

/** A line for each silence that mutes findings of the group. */
function silenceLines(group: readonly Finding[], now: string): string {
  const silences = new Map(group.flatMap(({ silence }) => (silence === undefined ? [] : [[silence.id, silence]])));
  const lines = [...silences.values()].map((covering) => {
    const { id, reason } = covering;
    const names = new Set(group.filter(({ silence }) => silence?.id === id).map(({ name }) => name));
    return printable(
      `${listOf([...names])}: ${describeSilence(covering, (until) => timeOf(until, now))}${reason === '' ? '' : ` (${reason})`}`,
    );
  });
  return lines.map((line) => `${indent}${line}\n`).join('');
}
