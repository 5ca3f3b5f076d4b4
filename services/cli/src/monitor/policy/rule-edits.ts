/** `starling rules set` and `starling rules remove`: edit a rule of the policy, and apply the policy. */
import { patternsOf, printable, readFilter } from '@starling/contract';
import type { RuleFields } from '@starling/monitor/api';
import { removeRule, setRule } from '@starling/monitor/policy';
import { defineCommand } from '../../command.ts';
import { editFlags, editPolicy } from './editing.ts';
import { UsageError } from '../../usage.ts';
import { MonitorClient } from '../monitor-client.ts';

const name = { help: 'the name of the rule', required: true } as const;

export const setRuleCommand = defineCommand({
  name: 'set',
  group: 'Configuration',
  summary: 'change a threshold, or add a rule to the policy',
  details: 'The other fields of the rule stay. A share is a number from 0 to 1.',
  examples: [
    'rules set filesystem-full --above 0.8',
    'rules set db-memory --metric starling.service.memory.usage --where service=shop/db --above 2GB --over 5m',
    'rules set slow --metric http_request_duration_seconds --quantile 0.99 --above 500ms',
  ],
  arguments: { name },
  flags: {
    metric: { value: 'name', help: 'the metric of a new rule' },
    quantile: { value: 'number', help: "evaluate this quantile of each service's histogram, such as 0.99" },
    share: {
      value: 'text',
      list: true,
      help: "evaluate the share of each service's events with these labels, such as status=5*",
    },
    sum: { help: 'evaluate the sum of each service' },
    above: { value: 'threshold', help: 'the rule fires above this number, size or duration' },
    below: { value: 'threshold', help: 'the rule fires below this number, size or duration' },
    critical: { value: 'threshold', help: 'beyond this value, the condition is critical; "none" for never' },
    over: { value: 'duration', help: 'the time whose mean or rate is evaluated' },
    where: { value: 'text', list: true, help: 'only the series with these labels, such as service=shop/*' },
    on: { value: 'text', list: true, help: 'only the machines with these labels, such as role=db or name=db-1' },
    optional: { help: 'report no series that vanishes, and no rule that matches nothing' },
    text: { value: 'text', help: 'the sentence of the condition, with placeholders such as {value}' },
    ...editFlags,
  },
  async run({
    name: ruleName,
    metric,
    quantile,
    share,
    sum,
    above,
    below,
    critical,
    over,
    where,
    on,
    optional,
    text,
    ...flags
  }): Promise<number> {
    const given = Object.entries({
      metric,
      quantile: readNumber(quantile),
      share: readPatterns('share', share),
      sum: sum || undefined,
      where: readPatterns('where', where),
      on: readPatterns('on', on),
      above: readNumber(above),
      below: readNumber(below),
      critical: critical === 'none' ? false : readNumber(critical),
      over,
      optional: optional || undefined,
      text,
    }).filter(([, value]) => value !== undefined);
    if (given.length === 0) throw new UsageError('set needs a field of the rule, such as --above.');
    const fields = Object.fromEntries(given) as RuleFields;
    return editPolicy(await MonitorClient.openAsOperator(flags), flags, (policy) => setRule(policy, ruleName, fields), {
      action: 'set-rule',
      name: ruleName,
      fields,
    });
  },
});

export const removeRuleCommand = defineCommand({
  name: 'remove',
  group: 'Configuration',
  summary: 'remove a rule from the policy, or give a default rule its defaults back',
  arguments: { name },
  flags: editFlags,
  run: async ({ name: ruleName, ...flags }): Promise<number> =>
    editPolicy(await MonitorClient.openAsOperator(flags), flags, (policy) => removeRule(policy, ruleName), {
      action: 'remove-rule',
      name: ruleName,
    }),
});

/** A size or a duration stays a text, which the parser of the policy reads. */
function readNumber(text: string | undefined): number | string | undefined {
  return text === undefined || text.trim() === '' || !Number.isFinite(Number(text)) ? text : Number(text);
}

/** @throws UsageError */
function readPatterns(flag: string, text: string | undefined): RuleFields['where'] {
  if (text === undefined) return undefined;
  const read = readFilter(text);
  if (!read.ok) throw new UsageError(`--${flag}: ${printable(read.reason)}.`);
  return patternsOf(read.value);
}
