/**
 * Lets a rule name the owner of a program's series, by `service`, `starling.replica` or `starling.program`. A series gets only
 * the labels that a rule for its metric names, because the labels of a series are part of the id of its alert.
 */
import { labelsInService, replicaLabel, replicaOfProgram, type ServiceMember } from '@starling/contract';
import { metricId } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import { programLabel } from '@starling/telemetry/records';
import type { Rule, Rules } from '../rules.ts';
import { attributeOf } from '../selection.ts';
import { isServiceRule, seriesNamesOf } from '../services/question.ts';

/** Returns the readings of the metrics that the rules of single series name. */
export function readingsWithOwner<One extends Reading>(
  readings: readonly One[],
  rules: Rules,
  program: ServiceMember,
): One[] {
  const { service, name } = replicaOfProgram(program);
  const owner = Object.entries({ service, [replicaLabel]: name, [programLabel]: program.name });
  const rulesByMetric = Map.groupBy(
    Object.values(rules).filter((rule) => !isServiceRule(rule)),
    ({ metric }) => metric,
  );
  return [...Map.groupBy(readings, ({ metric }) => metric.name)].flatMap(([metricName, ofMetric]) => {
    const keys = rulesByMetric.get(metricName)?.flatMap(labelsNamedBy);
    if (keys === undefined) return [];
    const named = owner.filter(([label]) => keys.some((key) => attributeOf({ [label]: '' }, key) !== undefined));
    return ofMetric.map((reading) => {
      const { metric } = reading;
      // A program's own label `service` keeps its meaning in a rule, unless the rule calls it by its name in the charts.
      const own = keys.includes('exported_service') ? labelsInService(metric.attributes, service) : metric.attributes;
      const attributes = { ...Object.fromEntries(named), ...own };
      return { ...reading, metric: { ...metric, attributes }, identity: metricId(metric) };
    });
  });
}

/** Returns the readings that the rules of whole services name. Their labels are in no id, so they get all labels of their owner. */
export function readingsInService<One extends Reading>(
  readings: readonly One[],
  rules: Rules,
  program: ServiceMember,
): One[] {
  const names = new Set(Object.values(rules).filter(isServiceRule).flatMap(seriesNamesOf));
  const { service, name } = replicaOfProgram(program);
  return readings
    .filter(({ metric }) => names.has(metric.name))
    .map((reading) => {
      const { metric } = reading;
      const attributes = {
        ...labelsInService(metric.attributes, service),
        [replicaLabel]: name,
        [programLabel]: program.name,
      };
      return { ...reading, metric: { ...metric, attributes } };
    });
}

function labelsNamedBy({ where = {}, except = {}, text }: Rule): string[] {
  const placeholders = Array.from(text.matchAll(/\{([\w.]+)\}/g), ([, key = '']) => key);
  return [...Object.keys(where), ...Object.keys(except), ...placeholders];
}
