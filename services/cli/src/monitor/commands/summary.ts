/** `starling summary`: what happened last night, or in any other span of time. */
import { formatLocalPeriod, printable, readSpan } from '@starling/contract';
import {
  describeMessageOf,
  describeSummarySpan,
  type SummaryEntry,
  type SummaryResponse,
  summarySentenceOf,
  titleOfEntry,
} from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { formatTable } from '../../table.ts';
import { coloured } from '../colours.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

const typeWords = { note: 'note', change: 'change', machine: 'machine', gap: 'no data' } as const;

export const summaryCommand = defineCommand({
  name: 'summary',
  group: 'Every day',
  rank: 2,
  summary: 'say what happened last night, or in another span of time',
  details:
    'It lists incidents, changes, machines that came or went, and the times without data. Times are local; TZ chooses another zone. A night lasts from 18:00 to 09:00.',
  examples: ['summary', 'summary weekend', 'summary "friday 22:00 to 6am"', 'summary --since 3d --until yesterday'],
  arguments: { span: { help: 'a span of time, in quotes; "last night" by default' } },
  flags: {
    ...queryFlags,
    since: { value: 'time', help: 'in place of a span: its start, such as 3h, 22:00 or "monday 9am"' },
    until: { value: 'time', help: 'with --since: the end; now by default' },
    ...jsonFlag,
  },
  async run({ span, since, until, json, ...target }): Promise<number> {
    if (span !== undefined && (since ?? until) !== undefined) throw new UsageError('Give either a span or --since.');
    if (since === undefined && until !== undefined) throw new UsageError('--until needs --since.');
    const words = span ?? (since === undefined ? 'last night' : `from ${since} to ${until ?? 'now'}`);
    const nowMs = Date.now();
    const read = readSpan(words, nowMs);
    if (!read.ok) throw new UsageError(`${printable(read.reason)}.`);
    const { fromMs, toMs } = read.value;
    const api = await MonitorClient.open(target);
    // Without an end, the node's clock decides, which may be behind this clock.
    const to = toMs === nowMs ? undefined : new Date(toMs).toISOString();
    const answer = await api.ask('getSummary', { from: new Date(fromMs).toISOString(), to });
    printResult(json, { sentence: summarySentenceOf(answer), ...answer }, formatSummary(answer));
    return commandExitCodes.done;
  },
});

export function formatSummary(answer: SummaryResponse): string {
  const hasGap = answer.entries.some(({ type }) => type === 'gap');
  const notes = [...answer.caveats, ...(hasGap ? ['Another node may know more: ask it with --from.'] : [])];
  return [
    `${summarySentenceOf(answer)}\n${describeSummarySpan(answer)}\n`,
    ...(answer.entries.length === 0 ? [] : [formatTable(answer.entries.map(rowOf))]),
    ...(notes.length === 0 ? [] : [`${notes.map(printable).join('\n')}\n`]),
  ].join('\n');
}

function rowOf(entry: SummaryEntry): string[] {
  const { type, incident } = entry;
  const word = type === 'incident' ? (incident?.severity ?? type) : typeWords[type];
  const details = incident === undefined ? '' : ` [${describeMessageOf(entry)}, ${incident.id}]`;
  return [
    formatLocalPeriod(entry),
    coloured(type === 'gap' ? 'unknown' : word, word),
    printable(titleOfEntry(entry) + details),
  ];
}
