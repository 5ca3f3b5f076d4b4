/** `starling changes` lists the journals of the machines, and `starling mark` adds a change to them. */
import { csvCell, listOf, parseTimeAgo, printable, printableJson } from '@starling/contract';
import { type Change, type ChangesResponse, ownerOfName, packagesOf } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags, requestIdFlag } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { findTeam, teamFlags } from '../team-filter.ts';
import { jsonFlag, printResult, timeOf } from '../../terminal.ts';
import { readSince } from '../../time-flags.ts';
import { commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const changesCommand = defineCommand({
  name: 'changes',
  group: 'Every day',
  rank: 5,
  summary: 'list upgrades, restarts, rollouts and reboots',
  details: 'The list includes the machines that are missing.',
  examples: ['changes', 'changes db-1 --since 7d'],
  arguments: { node: { help: 'the name of one node, or the beginning of its id' } },
  flags: {
    ...queryFlags,
    since: { value: 'duration', default: '24h', help: 'how far back to look, or a time such as 05:30 or yesterday' },
    ...teamFlags,
    ...jsonFlag,
    csv: { help: 'print CSV' },
  },
  async run({ node, since, json, csv, namespace, selector, ...target }): Promise<number> {
    if (json && csv) throw new UsageError('Choose either --json or --csv.');
    // Unlike the other commands, this command has always accepted an empty period.
    const from = parseTimeAgo(since) === 0 ? '0s' : readSince(since, Number.POSITIVE_INFINITY);
    const api = await MonitorClient.open(target);
    const team = await findTeam(api, { namespace, selector });
    const all = await api.ask('listChanges', { from, node });
    const isOwn = ({ subject }: Change): boolean => {
      const owner = ownerOfName(subject);
      return team === null || (owner !== null && team.isOwn(owner));
    };
    const answer = { ...all, changes: all.changes.filter(isOwn) };
    printResult(json, answer, csv ? changesCsv(answer) : formatChanges(answer));
    if (answer.omitted > 0)
      process.stderr.write(`${answer.omitted} older changes are left out, because a journal or the answer is full.\n`);
    if (answer.withoutJournal.length > 0)
      process.stderr.write(
        `The changes of ${printable(listOf(answer.withoutJournal))} are unknown: STARLING_CHANGES is false there, or the node runs with telemetry only.\n`,
      );
    return commandExitCodes.done;
  },
});

export const markCommand = defineCommand({
  name: 'mark',
  group: 'Every day',
  summary: 'record a change, such as a deployment',
  details: 'A mark applies to the whole network unless --node names a machine.',
  examples: ['mark "deploy 42"', 'mark "new pg_hba.conf" --node db-1'],
  arguments: { text: { help: 'a text in quotes that says what was changed', required: true, isText: true } },
  flags: {
    ...queryFlags,
    node: { value: 'name', help: 'the machine that was changed' },
    ...requestIdFlag,
    ...jsonFlag,
  },
  async run({ text, node, json, 'request-id': requestId, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.add('addMark', { text, node }, requestId);
    const lines = answer.changes.map(
      ({ subject, name, time }) =>
        `Marked "${subject}" for ${name || 'the whole network'} at ${timeOf(time, answer.asOf.time)}.`,
    );
    process.stdout.write(`${json ? printableJson(answer) : lines.map(printable).join('\n')}\n`);
    return commandExitCodes.done;
  },
});

/** Oldest first, so that the newest change is above the prompt. */
export function formatChanges({ asOf, changes }: ChangesResponse): string {
  if (changes.length === 0) return 'No changes in this period.\n';
  const rows = changes.map((change) => [timeOf(change.time, asOf.time), change.name || '(all)', withVersion(change)]);
  return formatTable(rows.map((cells) => cells.map(printable)));
}

function withVersion({ type, text, subject, detail }: Change): string {
  const hasVersion = (type === 'upgraded' || type === 'installed') && detail !== '';
  return hasVersion ? `${text} (${packagesOf(subject)[0] ?? ''} ${detail})` : text;
}

function changesCsv({ changes }: ChangesResponse): string {
  const rows = changes.map(({ time, name, type, subject, detail, text }) =>
    [time, ...[name, type, subject, detail, text].map(csvCell)].join(','),
  );
  return `${['time,node,type,subject,detail,text', ...rows].join('\n')}\n`;
}
