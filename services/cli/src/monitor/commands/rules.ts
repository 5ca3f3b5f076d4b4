/** `starling rules`: the rules of a node, and what each of them matches now. */
import { printable } from '@starling/contract';
import type { RuleInfo, RulesResponse } from '@starling/monitor/api';
import { defineCommand } from '../../command.ts';
import { queryFlags } from '../../gateway-client.ts';
import { jsonFlag, printResult } from '../../terminal.ts';
import { commandExitCodes } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';
import { removeRuleCommand, setRuleCommand } from '../policy/rule-edits.ts';

/** Maximum number of series shown for one rule, without --all. */
const maxShown = 5;

export const rules = defineCommand({
  name: 'rules',
  group: 'Configuration',
  summary: 'show the rules of a node, and what each of them matches now',
  details: 'The node that answers shows every series with its value. Of another node, it knows counts and conditions.',
  examples: ['rules', 'rules node-3', 'rules --from node-3 --all'],
  arguments: { node: { help: 'the name of one node, or the beginning of its id' } },
  flags: {
    ...queryFlags,
    all: { help: `list more than ${maxShown} series of each rule` },
    ...jsonFlag,
  },
  subcommands: [setRuleCommand, removeRuleCommand],
  async run({ node, all, json, ...target }): Promise<number> {
    const api = await MonitorClient.open(target);
    const answer = await api.ask('listRules', { node: node || undefined });
    printResult(json, answer, formatRules(answer, all));
    return answer.detail === 'none' ? commandExitCodes.error : commandExitCodes.done;
  },
});

/** The rules of the file come first. */
export function formatRules(answer: RulesResponse, showsAll: boolean): string {
  const { name, isAlive, detail, error, omitted } = answer;
  if (detail === 'none') return `The rules of ${printable(name)} are unknown: it has not published them.\n`;
  const sorted = [...answer.rules].sort((a, b) => Number(a.isDefault) - Number(b.isDefault));
  const lines = [
    isAlive ? `Rules of ${name}` : `Rules of ${name}, as it last published them: it does not report now`,
    ...(error === null ? [] : [error]),
    '',
    ...sorted.flatMap((rule) => linesOf(rule, showsAll ? rule.matches.length : maxShown)),
    ...(omitted > 0 ? [`and ${omitted} more rules`] : []),
    ...(detail === 'counts' && isAlive ? ['', `For the value of each series, ask that node: --from ${name}`] : []),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function linesOf({ name, definition, series, doubts, matches }: RuleInfo, limit: number): string[] {
  const shown = matches.slice(0, limit).map(({ metric, state, value, text }) => {
    const detail = text ?? value;
    return `  ${state.replace('-', ' ').padEnd(8)}  ${metric}${detail === null ? '' : `: ${detail}`}`;
  });
  return [
    `${name}: ${definition} (${series === 0 ? 'no' : series} series)`,
    ...doubts.map((doubt) => `  doubtful  ${doubt}`),
    ...shown,
    ...(matches.length > limit ? [`  and ${matches.length - limit} more; --all lists them`] : []),
  ];
}
