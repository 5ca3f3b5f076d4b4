/** The section `routes` of the policy, which says which incidents a receiver gets. Other receivers get all incidents. */
import type { Finding } from '@starling/monitor/api';
import { formatDuration, readDuration } from '@starling/runtime';
import type { FaultClass } from '../../findings/finding-kind.ts';
import { maxReceivers, receiverNamePattern } from '../../../records/notification-records.ts';
import { type DocumentNode, InvalidValue, itemsOf, knownFieldsOf, textOf, textsOf } from '../document.ts';
import { rejectOwnerFields } from '../owner-selector.ts';
import type { PolicySection } from '../section.ts';
import { describeSelector, type NodeSelector, readSelector } from '../selector.ts';

/** An incident matches a route if its cause or one of its victims matches every filter. An empty filter matches all. */
export interface Route {
  readonly receiver: string;
  /** The lowest severity of the incident. */
  readonly severity: Finding['severity'];
  readonly on: NodeSelector;
  readonly checks: readonly string[];
  readonly classes: readonly FaultClass[];
  /** How often a critical incident is repeated until somebody acknowledges it; null for never. */
  readonly repeatMs: number | null;
}

const maxRoutesPerReceiver = 16;
const severities = ['warning', 'critical'] as const;
const classes = ['absence', 'network', 'machine', 'service', 'monitoring'] as const satisfies FaultClass[];
const readRepeat = readDuration(60_000, 7 * 86_400_000);

const properties = {
  severity: { enum: severities, description: 'The lowest severity of the incident.' },
  on: {
    type: 'object',
    description: 'Labels of the affected machines, as for a rule. On Kubernetes also `namespace` and `labels.KEY`.',
  },
  check: { type: ['string', 'array'], items: { type: 'string' }, description: 'Names of checks.' },
  class: { anyOf: [{ enum: classes }, { type: 'array', items: { enum: classes } }], description: 'Classes of causes.' },
  repeat: {
    type: 'string',
    description: 'Repeats a critical incident this often until it is acknowledged, such as 30m.',
  },
};
const routeSchema = { type: 'object', additionalProperties: false, properties };

export const routesSection: PolicySection<readonly Route[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'Which incidents a receiver gets, by the name of the receiver. A receiver without a route gets all.',
    maxProperties: maxReceivers,
    additionalProperties: {
      anyOf: [routeSchema, { type: 'array', items: routeSchema, minItems: 1, maxItems: maxRoutesPerReceiver }],
    },
  },
  read(section, report) {
    const routes: Route[][] = [];
    report.forEachItem('route', section, (receiver, node) => {
      if (routes.length === maxReceivers)
        throw new InvalidValue(`routes are limited to ${maxReceivers} receivers`, node);
      if (!receiverNamePattern.test(receiver))
        throw new InvalidValue(
          'a route has the name of a receiver, in lower case, such as "pager". Addresses stay on the senders',
          node,
        );
      const items = itemsOf(node);
      if (items.length === 0 || items.length > maxRoutesPerReceiver)
        throw new InvalidValue(`a receiver has 1 to ${maxRoutesPerReceiver} routes`, node);
      routes.push(items.map((item) => readRoute(receiver, item)));
    });
    return routes.flat();
  },
};

function readRoute(receiver: string, node: DocumentNode): Route {
  rejectOwnerFields(node);
  const fields = knownFieldsOf(node, Object.keys(properties), '{ "severity": "critical" }');
  const named = textsOf(fields, 'severity', severities);
  const repeat = fields.get('repeat');
  const repeatMs = repeat && readRepeat(textOf(repeat) ?? '');
  if (repeat && !repeatMs?.ok)
    throw new InvalidValue('"repeat" must be a duration from 1m to 7d, such as "30m"', repeat);
  return {
    receiver,
    severity: named.length === 0 || named.includes('warning') ? 'warning' : 'critical',
    on: readSelector(fields.get('on')),
    checks: textsOf(fields, 'check'),
    classes: textsOf(fields, 'class', classes),
    repeatMs: repeatMs?.ok ? repeatMs.value : null,
  };
}

/** Returns true if the route selects every critical incident. */
export function isCatchAll({ on, checks, classes }: Route): boolean {
  return Object.keys(on).length + checks.length + classes.length === 0;
}

/** Returns a text such as `critical incidents on role=db, repeated every 30m`. */
export function describeRoute({ severity, on, checks, classes, repeatMs }: Route): string {
  return [
    severity === 'critical' ? 'critical incidents' : 'all incidents',
    Object.keys(on).length === 0 ? '' : ` on ${describeSelector(on)}`,
    checks.length === 0 ? '' : ` with the check ${checks.join(' or ')}`,
    classes.length === 0 ? '' : ` of the class ${classes.join(' or ')}`,
    repeatMs === null ? '' : `, repeated every ${formatDuration(repeatMs)} while critical and not acknowledged`,
  ].join('');
}
