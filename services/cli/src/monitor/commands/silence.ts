/** `starling silence`: mutes notifications for a time, and lists and cancels silences. */
import { describePerson, printable } from '@starling/contract';
import type { SilencesResponse } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags, requestIdFlag } from '../../gateway-client.ts';
import { commandName } from '../../installation.ts';
import { findTeam, silenceLabelOf, teamFlags } from '../team-filter.ts';
import { jsonFlag, printResult, timeOf } from '../../terminal.ts';
import { readStart } from '../../time-flags.ts';
import { commandExitCodes, UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

export const silenceCommand = defineCommand({
  name: 'silence',
  group: 'Every day',
  summary: 'stop the messages about a machine or a check for a time',
  details:
    'The web UI and the status still show the findings. What is still wrong at the end is announced. To stop a message for good, use "mute".',
  examples: [
    'silence host-2 --for 2h --reason "new disk"',
    'silence --label zone=b --rule missing --for 30m',
    'silence --namespace shop --for 1h',
    'silence db-1 --start 22:00 --for 1h',
    'silence list',
    'silence cancel 5f0c2a91',
  ],
  arguments: {
    node: { help: 'the name of a node or the beginning of its id; or "list"; or "cancel"' },
    id: { help: 'after "cancel", the id of a silence' },
  },
  flags: {
    for: { value: 'duration', help: 'how long it lasts, such as 30m or 2h; at most 7d' },
    start: {
      value: 'time',
      help: 'when it begins: a delay such as 3h, or a time such as 22:00 or "tomorrow 2am"',
    },
    reason: { value: 'text', help: 'why, for the people who see it' },
    label: { value: 'key=value', help: 'only nodes with this label' },
    ...teamFlags,
    rule: { value: 'name', help: 'only this rule or cause, such as filesystem-full or missing' },
    ...requestIdFlag,
    ...jsonFlag,
    ...queryFlags,
  },
  async run({
    node,
    id,
    url,
    dir,
    from,
    json,
    namespace,
    selector,
    'request-id': requestId,
    ...flags
  }): Promise<number> {
    const teamLabel = silenceLabelOf({ namespace, selector });
    if (teamLabel !== undefined && (node ?? flags.label) !== undefined)
      throw new UsageError('--namespace and --selector go with neither a node, --label, "list" nor "cancel".');
    // With --for, "list" and "cancel" are names of nodes.
    const action = flags.for === undefined && (node === 'list' || node === 'cancel') ? node : 'add';
    const given = Object.entries({
      ...flags,
      label: teamLabel ?? flags.label,
      node: action === 'add' ? node : undefined,
    }).filter((field): field is [string, string] => field[1] !== undefined);
    const fields = Object.fromEntries(given);
    checkUsage(action, id, fields);
    if (fields['start'] !== undefined) fields['start'] = readStart(fields['start'], Date.now());
    const api = await MonitorClient.open({ url, dir, from });
    await findTeam(api, { namespace, selector });
    const operations = { list: 'listSilences', cancel: 'cancelSilence' } as const;
    const answer = await (action === 'add'
      ? api.add('addSilence', fields, requestId)
      : api.ask(operations[action], fields, id));
    printResult(json, answer, formatSilences(action, answer));
    if (fields['start'] !== undefined && !answer.silences.some((silence) => beginsLater(silence, answer.asOf.time)))
      process.stderr.write('The silence has begun already, because its start has passed.\n');
    if (answer.doubt !== undefined) process.stderr.write(`${printable(answer.doubt)}\n`);
    return commandExitCodes.done;
  },
});

/** A silence that begins at once is dated by its signer, whose clock may be a little ahead. */
function beginsLater({ since }: { readonly since: string }, now: string): boolean {
  return Date.parse(since) > Date.parse(now) + 5_000;
}

type Action = 'add' | 'list' | 'cancel';

function checkUsage(action: Action, id: string | undefined, fields: Readonly<Record<string, string>>): void {
  const [flag] = Object.keys(fields);
  if (action === 'cancel' && id === undefined) throw new UsageError('silence cancel needs the id of a silence.');
  if (action !== 'cancel' && id !== undefined)
    throw new UsageError(`Unexpected argument "${id}". Name one node, and put a reason in quotes.`);
  if (action !== 'add' && flag !== undefined) throw new UsageError(`silence ${action} does not take --${flag}.`);
  if (action !== 'add') return;
  if (!fields['node'] && !fields['label'] && !fields['rule'])
    throw new UsageError('silence needs a node, --label or --rule; or "list" or "cancel".');
  // An unset variable of a shell would otherwise widen the silence to all nodes or all rules.
  const empty = ['node', 'label', 'rule'].find((name) => fields[name] === '');
  if (empty !== undefined) throw new UsageError(`The ${empty} is empty. To match any ${empty}, leave it out.`);
  if (fields['for'] === undefined) throw new UsageError('silence needs --for, such as --for 2h.');
}

export function formatSilences(action: Action, { asOf, silences }: SilencesResponse): string {
  if (silences.length === 0) return 'Nothing is silenced.\n';
  const lines = silences.map(({ id, node, label, rule, reason, by, requestedBy, person, since, until, findings }) => {
    const subject = [node, label && `label ${label}`, rule && `rule ${rule}`]
      .filter((part) => part !== null)
      .join(', ');
    const matches = `${findings.length} ${findings.length === 1 ? 'finding' : 'findings'} now`;
    const start = beginsLater({ since }, asOf.time) ? ` from ${timeOf(since, asOf.time)}` : '';
    const details = `${subject}${start} until ${timeOf(until, asOf.time)}${reason === '' ? '' : `: ${reason}`} (${matches})`;
    if (action === 'cancel') return [`Cancelled the silence of ${subject}. What is still wrong is announced.`];
    if (action === 'list')
      return [
        `${id}  ${details}, taken by ${by}${requestedBy === undefined ? '' : ` for ${requestedBy}`}${person === undefined ? '' : `, asked by ${describePerson(person)}`}`,
      ];
    return [`Silenced ${details}.`, `To end it earlier: ${commandName()} silence cancel ${id}`];
  });
  return `${lines.flat().map(printable).join('\n')}\n`;
}
