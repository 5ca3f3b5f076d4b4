/**
 * What the graph of what needs what learns from a machine's expectations (PROTOCOL 4.23): the unit behind each port, and the
 * faults that are still within their grace period. A closed port is harmless during a restart, but not while a check fails
 * because of the port. So the node publishes the suspicion at once, and the suspicion is shown only while it has a victim.
 */
import type { NodeId } from '@starling/gossip/format';
import { happened } from '@starling/monitor/api';
import { kindNumbers } from '../../manifest.ts';
import { type GraphSource, subjectId } from '../../core/causes/subject.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { containerStatesKind } from '../../records/container-states.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { servedPortsKind } from '../../records/served-ports.ts';
import { endingsKind } from './endings.ts';
import { type Expectation, expectationsKind, maxNameBytes } from './record.ts';
import { statementOfRule } from '../../core/rules/findings.ts';

/** A cause's index is its number on the wire, so add new causes at the end. */
const suspectedCauses = [
  'port-closed',
  'port-gone',
  'port-stalled',
  'unit-failed',
  'mount-missing',
  'route-missing',
  'dns-failing',
] as const;

export interface Suspicion {
  /** The default rule that will fire if the fault lasts. */
  readonly cause: (typeof suspectedCauses)[number];
  /** The port, unit, mount point or address family. Empty for DNS. */
  readonly name: string;
  /** The text for the placeholder `{reason}` of the rule. */
  readonly reason: string;
  /** When the fault was first seen, as Unix time by the node's clock. */
  readonly sinceMs: number;
  /** True if the node cannot ask systemd how the service of a closed port has ended. */
  readonly isEndingUnknown?: boolean;
}

export interface PortUnit {
  readonly port: string;
  readonly unit: string;
}

const maxSuspicions = 8;
const suspicionField = field.object<Omit<Suspicion, 'isEndingUnknown'>>({
  cause: field.oneOf(suspectedCauses),
  name: field.text(maxNameBytes),
  reason: field.text(96),
  sinceMs: field.time,
});

/**
 * @clause 4.23
 * The record is urgent.
 * @see Suspicion
 */
export const suspicionsKind: RecordKind<readonly Suspicion[]> = {
  name: 'suspicions',
  number: kindNumbers.suspicions,
  priority: 'essential',
  shrinks: firstItems('some possible causes'),
  isEmpty: isEmptyList,
  showsFault: (suspicions) => suspicions.length > 0,
  summary:
    'Closed ports and other faults of the machine that may be harmless, as evidence for the cause of an incident.',
  examples: [
    [],
    [{ cause: 'port-closed', name: '6379', reason: 'has stopped listening', sinceMs: 1_800_000_000_000 }],
    [{ cause: 'port-closed', name: '80', reason: '', sinceMs: 1_800_000_000_000, isEndingUnknown: true }],
  ],
  ...codecOf(
    field.extendedList<Suspicion, 'isEndingUnknown'>(suspicionField, maxSuspicions, {
      isEndingUnknown: [field.boolean, false],
    }),
  ),
  // Release 0.10.0 accepts no larger record. The short name of a port leaves room for the addition.
  maxBytes: field.list(suspicionField, maxSuspicions).maxBytes,
};

export const maxPortUnits = 32;

/**
 * @clause 4.23
 */
export const portUnitsKind: RecordKind<readonly PortUnit[]> = {
  name: 'port-units',
  number: kindNumbers['port-units'],
  priority: 'essential',
  shrinks: firstItems('the units behind some ports'),
  isEmpty: isEmptyList,
  summary: 'The systemd unit or the container behind each expected port.',
  examples: [[], [{ port: '6379', unit: 'redis-server.service' }]],
  ...codecOf(field.list(field.object({ port: field.text(9), unit: field.text(48) }), maxPortUnits)),
};

/** A requested stop can explain other findings for this time, or for its grace if the grace is longer. */
const stopEvidenceMs = 3_600_000;

/** @param graceMs how long a requested stop counts as planned */
export function suspicionFindings(view: FinderView, graceMs: number): FindingDraft[] {
  return view.nodes.flatMap(({ id, state, conditions = [] }) => {
    if (state !== 'alive') return [];
    const stops = requestedStops(id, view, graceMs);
    const suspicions = [...(view.record(suspicionsKind, id) ?? []), ...startsOfStalls(id, conditions, view)];
    const faults = suspicions.flatMap((suspicion) => draftOf(id, suspicion, view) ?? []);
    return [...stops, ...faults.filter(({ about }) => !stops.some((stop) => stop.about === about))];
  });
}

/** Returns a suspicion for each port with the finding `port-stalled`, which gives that finding its true start. */
function startsOfStalls(node: NodeId, conditions: readonly { readonly id: string }[], view: FinderView): Suspicion[] {
  if (conditions.length === 0) return [];
  return (view.record(servedPortsKind, node)?.stalls ?? [])
    .filter(({ port }) => conditions.some(({ id }) => id === `port-stalled:${port}`))
    .map(({ port, sinceMs }) => ({ cause: 'port-stalled', name: String(port), reason: 'does not answer', sinceMs }));
}

function requestedStops(node: NodeId, view: FinderView, graceMs: number): FindingDraft[] {
  // A container whose successor cannot get its port is no longer away on request.
  const isBlocked = (name: string): boolean =>
    view.record(containerStatesKind, node)?.absences.some(({ unit, takenPort }) => unit === name && takenPort > 0) ===
    true;
  return (view.record(endingsKind, node) ?? []).flatMap(({ type, name, owner, ended, sinceMs }) => {
    if (ended !== 'on-request' || isBlocked(name)) return [];
    if (view.isReached(view.localTime(node, sinceMs) + Math.max(stopEvidenceMs, graceMs))) return [];
    const ageMs = view.ageMs(node, sinceMs);
    const reason = `${owner === '' ? '' : `(${owner}) `}has stopped listening after a requested stop`;
    const draft =
      type === 'port'
        ? draftOf(node, { cause: 'port-closed', name, reason, sinceMs }, view)
        : draftOfStoppedContainer(node, name, sinceMs, view);
    // A time in the far future must not make the grace last for ever.
    return draft === null ? [] : { ...draft, suspicion: Math.abs(ageMs) < graceMs ? 'planned' : 'early' };
  });
}

function draftOfStoppedContainer(node: NodeId, unit: string, sinceMs: number, view: FinderView): FindingDraft {
  return {
    subject: node,
    about: subjectId('unit', node, unit),
    cause: 'container-down',
    id: `container-down:${unit}`,
    severity: 'critical',
    text: `${serviceNameOf(unit)} no longer runs after a requested stop`,
    statement: {
      subject: `${serviceNameOf(unit)} on ${view.nameOf(node)}`,
      ...happened('was stopped'),
      end: 'runs again',
    },
    since: new Date(view.localTime(node, sinceMs)).toISOString(),
  };
}

function draftOf(node: NodeId, suspicion: Suspicion, view: FinderView): FindingDraft | null {
  const { cause, name, reason, sinceMs, isEndingUnknown } = suspicion;
  const { rule, about } = kindOf(cause);
  if (rule === undefined || about === undefined) return null;
  const [type, attribute] = about;
  // The only fault of an open port that a machine suspects is a queue of connections.
  const facts = { value: '1', [attribute ?? 'family']: name, reason, fault: 'does not accept connections' };
  return {
    subject: node,
    about: subjectId(type, node, attribute === undefined ? '' : name),
    cause,
    id: name === '' ? cause : `${cause}:${name}`,
    severity: rule.critical === undefined ? 'warning' : 'critical',
    text: rule.text.replaceAll(/\{(\w+)\}/g, (_match, key) => (key === 'reason' ? reason : name)),
    statement: statementOfRule(cause, view.nameOf(node), facts),
    ...(isEndingUnknown === true && { evidence: { ending: 'unknown' } }),
    since: new Date(view.localTime(node, sinceMs)).toISOString(),
    suspicion: 'early',
  };
}

/** A port needs its unit. A port without a known machine counts as closed only if it is closed wherever it is expected. */
export const portUnitGraph: GraphSource = ({ nodes, record }) => ({
  needsOf: ({ type, node, name }) => {
    if (type !== 'port') return [];
    if (node === '')
      return nodes
        .filter(({ stopReason }) => stopReason !== 'retired')
        .filter(({ id }) => record(expectationsKind, id)?.expectations.some((item) => isPort(item, name)))
        .map(({ id }) => ({ subject: subjectId('port', id, name), pool: 'listeners' }));
    const units = (record(portUnitsKind, node) ?? []).filter(({ port }) => port === name);
    return units.map(({ unit }) => ({ subject: subjectId('unit', node, unit) }));
  },
});

function isPort({ kind, name, state }: Expectation, port: string): boolean {
  return kind === 'port' && name === port && state !== 'retired';
}
