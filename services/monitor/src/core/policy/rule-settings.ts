/** Lists the rules whose thresholds the settings page shows. */
import { groupBy } from '@starling/contract';
import type { RuleSetting } from '@starling/monitor/api';
import { readRule } from '../rules/rules-file.ts';
import { defaultRules, faultMetrics, type Rule } from '../rules/rules.ts';
import type { RuleChange } from './sections/rules.ts';
import { describeSelector } from './selector.ts';

export function ruleSettingsOf(changes: readonly RuleChange[]): RuleSetting[] {
  const byName = groupBy(changes, ({ name }) => name);
  const unchanged = Object.entries(defaultRules).filter(([name, rule]) => !byName.has(name) && hasThreshold(rule));
  return [
    ...[...byName].map(([name, ofRule]) => settingOf(name, ofRule)),
    ...unchanged.map(([name, rule]): RuleSetting => ({
      name,
      isBuiltIn: true,
      state: 'default',
      scope: '',
      ...figuresOf(rule),
    })),
  ];
}

/** Most default rules watch a flag, such as a failed unit, and have no threshold to choose. */
function hasThreshold({ metric, above, below, text }: Rule): boolean {
  return !faultMetrics.has(metric) && (above ?? below) !== 0 && text.includes('{value}');
}

function settingOf(name: string, [first, ...others]: readonly RuleChange[]): RuleSetting {
  const isBuiltIn = Object.hasOwn(defaultRules, name);
  if (first === undefined || others.length > 0) return { name, isBuiltIn, state: 'varied', scope: '' };
  const read = readRule(name, first.change, () => 1);
  const rule = read.ok ? read.value?.rule : undefined;
  const machines = describeSelector(first.on);
  const scope = `${describeSelector(rule?.where ?? {})}${machines === '' ? '' : ` on ${machines}`}`.trim();
  return { name, isBuiltIn, scope, ...(rule === undefined ? { state: 'off' } : { state: 'set', ...figuresOf(rule) }) };
}

function figuresOf(rule: Rule): Partial<RuleSetting> {
  const { metric, quantile, share, sum, measure, above, below, critical, overSeconds = 0 } = rule;
  return {
    metric,
    ...(quantile !== undefined && { quantile }),
    ...(share !== undefined && { share: describeSelector(share) }),
    ...(sum === true && { sum }),
    ...(measure !== undefined && { measure }),
    ...(above !== undefined && { above }),
    ...(below !== undefined && { below }),
    ...(critical !== undefined && { critical }),
    ...(overSeconds > 0 && Number.isFinite(overSeconds) && { overSeconds }),
  };
}
