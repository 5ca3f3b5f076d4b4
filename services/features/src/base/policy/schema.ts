/**
 * The JSON Schema of a policy file, for editors. Validation itself is done by policy.ts, and a test keeps the two in
 * line.
 */
import type { checkFields } from '../../checks/definition.js';
import { maxChecks } from '../../checks/record.js';
import { defaultRules, measures } from '../conditions/rules.js';
import { maxHistoryMetrics } from './policy.js';

const scalar = { type: ['string', 'number', 'boolean'] };
const oneOrList = (item: object): object => ({ anyOf: [item, { type: 'array', items: item, minItems: 1 }] });
const patterns = (description: string): object => ({
  type: 'object',
  description,
  minProperties: 1,
  additionalProperties: oneOrList(scalar),
});
const text = (description: string): object => ({ type: 'string', minLength: 1, description });
const flag = (description: string): object => ({ type: 'boolean', description });
const threshold = (description: string): object => ({ type: ['number', 'string'], description });

const on = patterns('Selects nodes by label, such as { "role": "db" }. A * stands for any text.');
const url = {
  type: 'string',
  pattern: '^\\s*([Hh][Tt][Tt][Pp][Ss]?|[Tt][Cc][Pp]|[Tt][Ll][Ss]|[Dd][Nn][Ss]):',
  description: 'What to probe: https://host/path, http://host/path, tcp://host:port, tls://host:port or dns:name.',
};

const checkProperties: Readonly<Record<(typeof checkFields)[number], object>> = {
  url,
  status: {
    ...oneOrList({ type: ['integer', 'string'], minimum: 200, maximum: 599 }),
    description: 'The HTTP statuses that pass. By default 200 to 299.',
  },
  contains: { ...scalar, description: 'Text that the HTTP body, or a DNS record, must contain.' },
  redirects: flag('Follow up to five HTTP redirects. By default false.'),
  timeout: text('The longest duration of a probe that passes, from 10ms to 30s. By default 5s.'),
  every: text('Time between two probes from one place, from 1s to 1h. By default 60s.'),
  on,
  each: flag('Each selected node probes for itself, as for a service on localhost. By default three nodes decide.'),
  machine: { ...scalar, description: 'Name of the node that runs the service, if the URL does not tell.' },
};

const ruleChange = {
  type: 'object',
  additionalProperties: false,
  properties: {
    on,
    enabled: flag('false switches the rule off on the selected nodes.'),
    metric: text('Name of the metric.'),
    measure: { enum: measures, description: 'What is compared with the threshold.' },
    above: threshold('The rule fires above this value, such as 0.8 for 80 %.'),
    below: threshold('The rule fires below this value.'),
    critical: threshold('Beyond this value, the finding is critical.'),
    over: text('The time that the rule evaluates, such as 5m.'),
    keep: text('How long values must be good before the finding resolves.'),
    where: patterns('Only the series with these attributes.'),
    except: patterns('Not the series with these attributes.'),
    optional: flag('A series may vanish without a finding.'),
    text: text('The sentence of the finding, with placeholders such as {value}.'),
  },
};

export function policySchema(): object {
  const rule = { $ref: '#/definitions/rule' };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Starling policy',
    type: 'object',
    additionalProperties: false,
    properties: {
      $schema: { type: 'string' },
      rules: {
        type: ['object', 'null'],
        description: 'Changes of the default rules, and new rules. false switches a rule off.',
        properties: Object.fromEntries(Object.keys(defaultRules).map((name) => [name, rule])),
        additionalProperties: rule,
      },
      checks: {
        type: ['object', 'null'],
        description: 'Services that the nodes probe, by name.',
        maxProperties: maxChecks,
        propertyNames: { pattern: '^[^\\s.:/_-][^\\s:/]{0,62}$' },
        additionalProperties: {
          anyOf: [url, { type: 'object', required: ['url'], additionalProperties: false, properties: checkProperties }],
        },
      },
      history: {
        type: ['array', 'string', 'null'],
        items: { type: 'string' },
        maxItems: maxHistoryMetrics,
        description: 'Names of custom metrics that get a history of a month and a year.',
      },
    },
    definitions: {
      change: { anyOf: [{ const: false }, ruleChange] },
      rule: oneOrList({ $ref: '#/definitions/change' }),
    },
  };
}
