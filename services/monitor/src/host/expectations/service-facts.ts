/**
 * Adds the facts `service`, `unit`, `port`, `ended`, `ending` and `signal`, and a title, to every finding about a port or a
 * unit, from any feature, and names the service in its statement. The absence of a machine gets the fact `services`.
 */
import { printable } from '@starling/contract';
import { factsOf, type Finding, isServiceName } from '@starling/monitor/api';
import { parseSubject, type Subject } from '../../core/causes/subject.ts';
import { type FinderView, withStatement } from '../../core/findings/finder.ts';
import { isAbsence, isLateness, kindOf } from '../../core/findings/finding-kinds.ts';
import { isContainerRuntime } from '../../machine/port-owners.ts';
import { isContainerUnit, serviceNameOf } from '../../machine/unit-names.ts';
import { isEndingUnknown } from '../../records/earlier-texts.ts';
import { endingsKind } from './endings.ts';
import { portUnitsKind } from './evidence.ts';
import { expectationsKind } from './record.ts';
import { statementOfService } from './service-statement.ts';

const maxLostServices = 8;
/** Programs that nearly every machine runs for itself. */
const systemProgram = /^(?:ssh|systemd|starling|chrony|ntp|dhc|avahi|rpc|cups)/;

export function withServiceFacts(findings: readonly Finding[], view: FinderView): Finding[] {
  return findings.map((finding) => {
    const subject = parseSubject(finding.about ?? '');
    if (isAbsence(finding) && !isLateness(finding)) return withLostServices(finding, view);
    if ((subject.type !== 'port' && subject.type !== 'unit') || subject.name === '') return finding;
    const ending = view
      .record(endingsKind, subject.node)
      ?.find(({ type, name }) => type === subject.type && name === subject.name);
    const ended = kindOf(finding.cause).ended ?? ending?.ended;
    const names =
      subject.type === 'unit'
        ? { service: serviceNameOf(subject.name), unit: subject.name }
        : factsOfPort(subject, ending?.owner ?? '', view);
    const evidence = {
      ...names,
      ...(ended !== undefined && { ended }),
      ...(isEndingUnknown(finding) && { ending: 'unknown' }),
      ...(wasKilled(subject, view) && { signal: 'SIGKILL' }),
      ...finding.evidence,
    };
    const title = titleOf({ ...finding, evidence }, view);
    const known = { ...finding, evidence, ...(title !== null && { title }) };
    return withStatement(known, statementOfService(known, subject.name));
  });
}

/** Returns null unless the finding is about a service with a name. A unit without a port may be a job, which is never down. */
function titleOf(finding: Finding, { record }: FinderView): string | null {
  const { cause, name, node } = finding;
  const { service = '', unit, port, ended } = factsOf(finding);
  const { serviceState } = kindOf(cause);
  const isServer =
    port !== undefined ||
    isContainerUnit(String(unit)) ||
    record(portUnitsKind, node)?.some((other) => other.unit === unit) === true;
  if (serviceState === undefined || !isServer || !isServiceName(String(service))) return null;
  return printable(`${service} on ${name} ${ended === 'on-request' ? 'was stopped' : serviceState}`);
}

/** Endings are kept for ports, so a unit counts as killed if the service behind one of its ports was killed. */
function wasKilled({ type, node, name }: Subject, { record }: FinderView): boolean {
  const ports =
    type === 'port'
      ? [name]
      : (record(portUnitsKind, node) ?? []).flatMap(({ unit, port }) => (unit === name ? port : []));
  return record(endingsKind, node)?.some((ending) => ending.wasKilled === true && ports.includes(ending.name)) === true;
}

function withLostServices(finding: Finding, { record }: FinderView): Finding {
  const ports = record(expectationsKind, finding.node)?.expectations.filter(
    ({ kind, state }) => kind === 'port' && state !== 'stopped',
  );
  const names = [...new Set(ports?.map(({ owner }) => owner))].filter(
    (owner) => isServiceName(owner) && !systemProgram.test(owner),
  );
  if (names.length === 0) return finding;
  const more = names.length > maxLostServices ? ` and ${names.length - maxLostServices} more` : '';
  const services = printable(`${names.sort().slice(0, maxLostServices).join(', ')}${more}`);
  return { ...finding, evidence: { ...finding.evidence, services } };
}

function factsOfPort({ node, name }: Subject, lastOwner: string, { record }: FinderView): Finding['evidence'] {
  const unit = record(portUnitsKind, node)?.find(({ port }) => port === name)?.unit;
  const expected = record(expectationsKind, node)?.expectations.find(
    (expectation) => expectation.kind === 'port' && expectation.name === name,
  );
  // A container runtime listens on behalf of unrelated services, so the port's owner is the better name.
  const service = unit === undefined || isContainerRuntime(unit) ? (expected?.owner ?? lastOwner) : serviceNameOf(unit);
  return {
    port: Number.parseInt(name, 10),
    ...(unit !== undefined && { unit }),
    ...(service !== '' && { service }),
  };
}
