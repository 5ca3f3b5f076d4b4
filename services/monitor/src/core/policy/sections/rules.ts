/** The section `rules` of the policy, which changes the default rules and adds new rules. */
import { readRule } from '../../rules/rules-file.ts';
import { defaultRules, measures, type Rule } from '../../rules/rules.ts';
import { isServiceRule } from '../../rules/services/question.ts';
import { type DocumentNode, fieldsOf, InvalidValue, itemsOf } from '../document.ts';
import { flag, on, oneOrList, patterns, text } from '../schema-parts.ts';
import type { PolicyReport, PolicySection } from '../section.ts';
import { type NodeSelector, readSelector } from '../selector.ts';

/**
 * One override of a rule in the policy, for the nodes that `on` selects. Several overrides of a rule apply in order.
 */
export interface RuleChange {
  readonly name: string;
  readonly on: NodeSelector;
  /** The fields that this override changes in the rule. They have the same format as in a node's local rules file. */
  readonly change: DocumentNode;
  /** True if the rule has a quantile, a share or a sum after this override. */
  readonly judgesService: boolean;
}

const threshold = (description: string): object => ({ type: ['number', 'string'], description });

const ruleChange = {
  type: 'object',
  additionalProperties: false,
  properties: {
    on,
    enabled: flag('false switches the rule off on the selected nodes.'),
    metric: text('Name of the metric.'),
    quantile: {
      type: 'number',
      exclusiveMinimum: 0,
      exclusiveMaximum: 1,
      description: 'Evaluates this quantile of a histogram for each service, such as 0.99.',
    },
    share: patterns('Evaluates for each service the share of the events with these labels, from 0 to 1.'),
    sum: flag('Evaluates for each service the sum of all selected series.'),
    measure: { enum: measures, description: 'What is compared with the threshold.' },
    above: threshold('The rule fires above this value, such as 0.8 for 80 %.'),
    below: threshold('The rule fires below this value.'),
    critical: {
      anyOf: [{ type: ['number', 'string'] }, { const: false }],
      description: 'Beyond this value, the finding is critical. With false, it never is.',
    },
    over: text('The time that the rule evaluates, such as 5m.'),
    keep: text('How long values must be good before the finding resolves.'),
    where: patterns('Only the series with these attributes.'),
    except: patterns('Not the series with these attributes.'),
    optional: flag('A series may vanish without a finding.'),
    text: text('The sentence of the finding, with placeholders such as {value}.'),
  },
};

const rule = { $ref: '#/definitions/rule' };

export const ruleDefinitions = {
  change: { anyOf: [{ const: false }, ruleChange] },
  rule: oneOrList({ $ref: '#/definitions/change' }),
};

export const rulesSection: PolicySection<readonly RuleChange[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'Changes of the default rules, and new rules. false switches a rule off.',
    properties: Object.fromEntries(Object.keys(defaultRules).map((name) => [name, rule])),
    additionalProperties: rule,
  },
  read(section, report) {
    const changes: RuleChange[] = [];
    report.forEachItem('rule', section, (name, node) => changes.push(...readRuleChanges(name, node, report)));
    return changes;
  },
};

function readRuleChanges(name: string, node: DocumentNode, report: PolicyReport): RuleChange[] {
  if (itemsOf(node).length === 0) throw new InvalidValue('the list is empty', node);
  const changes: RuleChange[] = [];
  // Validate each override of a rule on top of the earlier overrides that apply to all nodes. Leave out earlier
  // overrides that apply only to some nodes, because the rule must also be complete on the other nodes.
  let common: Rule | undefined;
  for (const { on, change } of itemsOf(node).map(splitRuleChange)) {
    const changed = readRule(name, change, report.lineAt, common);
    if (!changed.ok) {
      report.errors.push(`rule ${changed.reason}`);
      return [];
    }
    changes.push({ name, on, change, judgesService: isServiceRule(changed.value?.rule ?? {}) });
    if (Object.keys(on).length === 0) common = changed.value?.rule;
    report.hints.push(...(changed.value?.doubts ?? []).map((doubt) => `rule ${name}: ${doubt}`));
  }
  if (changes.slice(1).some(({ on }) => Object.keys(on).length === 0))
    report.doubts.push(`rule ${name}: an item without "on" overrides the items before it. Put that item first`);
  return changes;
}

/**
 * Splits a rule in the policy into its node selector (`on`) and its ordinary fields. `enabled: false` switches the rule
 * off.
 */
function splitRuleChange(node: DocumentNode): Pick<RuleChange, 'on' | 'change'> {
  if (node.type !== 'object') return { on: {}, change: node };
  const fields = fieldsOf(node);
  const on = readSelector(fields.get('on'));
  const enabled = fields.get('enabled');
  if (enabled !== undefined && enabled.type !== 'boolean')
    throw new InvalidValue('"enabled" must be true or false', enabled);
  if (enabled?.value === false) return { on, change: enabled };
  const ownValues = [fields.get('on'), enabled];
  const children = (node.children ?? []).filter((property) => !ownValues.includes(property.children?.[1]));
  return { on, change: { ...node, children } };
}
