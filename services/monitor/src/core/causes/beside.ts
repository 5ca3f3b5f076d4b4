/** Explains a fault from beside, by a stronger fault of the same resource, as a full disk explains its own forecast. */
import { type Blame, certainties, doubtOf, doubts, hasKilled } from './evidence.ts';
import { type Fault, isDated } from './fault.ts';
import { anyDiskOf, type SubjectId } from './subject.ts';

/** Two findings about one resource are one fault if the leading finding began within these times around the other. */
const sameFault = { beforeMs: 15 * 60_000, afterMs: 3 * 60_000 } as const;

/**
 * Returns a function that lists the leading fault of a fault's subject, and the faults that cover the fault.
 * @param faults in the order of `compareLeads`
 */
export function explanationsFromBeside(faults: readonly Fault[]): (fault: Fault) => Blame[] {
  const alertingCovers = faults.filter(({ kind, finding }) => finding.isQuiet !== true && kind.covers);
  const coversOf = (fault: Fault): Fault[] => alertingCovers.filter((other) => covers(other, fault));
  const leads = new Map<SubjectId, Fault>();
  // Workloads of the same name in two Kubernetes clusters share their subject, but are not the same thing.
  const placeOf = ({ subject, finding }: Fault): string => subject.id + (finding.owners?.[0]?.cluster ?? '');
  for (const fault of faults) {
    // A critical level, such as a full disk, leads instead of its forecast. A finding about pressure never leads instead of
    // the forecast: its severity swings, and each swing would send a message about a new cause.
    const mayYield = fault.finding.severity === 'warning' || fault.kind.effect === 'impairs';
    const yields = mayYield && coversOf(fault).some((other) => haveOneSubject(other, fault));
    if (!yields && !leads.has(placeOf(fault))) leads.set(placeOf(fault), fault);
  }
  return (fault) => {
    // The killed unit leads, because its finding ends with the outage, whereas a kill is listed for an hour.
    const killed = fault.kind.countsEvents === true ? faults.filter((other) => hasKilled(fault, other)) : [];
    if (killed.length > 0) return killed.map((cause) => ({ cause, doubt: doubts.certain, isRemote: false }));
    const lead = leads.get(placeOf(fault)) ?? fault;
    return [lead, ...coversOf(fault)]
      .filter((other) => (lead !== fault || !haveOneSubject(other, fault)) && isSameFault(other, fault))
      .map((cause) => ({
        cause,
        doubt: haveOneSubject(cause, fault) ? doubts.certain : doubts.probable,
        isRemote: false,
      }));
  };
}

/** Orders faults by how well they lead an incident: the strongest evidence first, and then the oldest. */
export function compareLeads(a: Fault, b: Fault): number {
  const rankOf = (fault: Fault): number =>
    8 * (doubtOf(fault) ?? certainties.length) +
    4 * Number(fault.kind.isSymptom === true) +
    2 * Number(fault.finding.isQuiet === true) +
    Number(fault.finding.severity === 'warning');
  const keyOrder = Number(a.finding.key > b.finding.key) - Number(a.finding.key < b.finding.key);
  return rankOf(a) - rankOf(b) || Number(isDated(b)) - Number(isDated(a)) || a.startMs - b.startMs || keyOrder;
}

function haveOneSubject(a: Fault, b: Fault): boolean {
  return a.subject.id === b.subject.id;
}

function covers(fault: Fault, other: Fault): boolean {
  if (fault.finding.node !== other.finding.node || fault.kind.covers?.includes(other.finding.cause) !== true)
    return false;
  const isShared = isAboutWholeMachine(fault) || anyDiskOf(fault.subject.id) !== undefined;
  return haveOneSubject(fault, other) || (isShared && isAboutWholeMachine(other));
}

/** Returns true for a fault of a machine, or of its memory, its CPUs or all of its disks. */
function isAboutWholeMachine({ subject }: Fault): boolean {
  return subject.name === '';
}

/** A resource's forecast and its level are one fault even if they are hours apart. */
function isSameFault(lead: Fault, other: Fault): boolean {
  const hasForecast = lead.kind.effect === undefined || other.kind.effect === undefined;
  const isCovered = covers(lead, other) || covers(other, lead);
  if ((hasForecast && isCovered && haveOneSubject(lead, other)) || !isDated(lead) || !isDated(other)) return true;
  const leadMs = other.startMs - lead.startMs;
  return leadMs <= sameFault.beforeMs && -leadMs <= sameFault.afterMs;
}
