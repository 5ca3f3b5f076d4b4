/** Says what an incident has to do with the open faults below it that are not its cause. */
import { describeFinding, type Finding } from '@starling/monitor/api';
import type { Blames, Dismissal } from './blame.ts';
import { type Fault, isSuspicion } from './fault.ts';
import { outlived } from './objections.ts';

/** The findings behind the sentences in the two fields of these names. */
export type Mentions = Readonly<Record<'alsoOpen' | 'possiblyRelated', readonly Finding[]>>;

export interface GroupedFinding extends Finding {
  /** `withFaultsOfMostMachines` uses and removes this member, so that no listed finding has it. */
  readonly mentioned?: Mentions;
}

type OtherFaults = Pick<GroupedFinding, 'alsoOpen' | 'possiblyRelated' | 'notBlamed' | 'mentioned'>;

const maxInMessage = 3;
const maxNotBlamed = 8;

/** Returns the fields of the finding that leads an incident. Each field names another incident once, newest first. */
export function otherFaultsOf(lead: Fault, victims: readonly Fault[], { causes, dismissed }: Blames): OtherFaults {
  const byIncident = (dismissals: readonly Dismissal[]): Map<Fault, Dismissal> => {
    const first = new Map<Fault, Dismissal>();
    for (const dismissal of dismissals) {
      const root = causes.get(dismissal.cause)?.cause ?? dismissal.cause;
      // A suspicion is not open yet.
      if (root !== lead && !isSuspicion(root) && !first.has(root)) first.set(root, dismissal);
    }
    return first;
  };
  const own = dismissed.get(lead) ?? [];
  const survived = byIncident(lead.kind.isHarm === true ? own.filter(({ objection }) => objection === outlived) : []);
  const related = byIncident(own.filter(({ objection }) => objection.leavesDoubt === true));
  const alsoOpen = mentionedAmong([...survived.keys()]);
  const possiblyRelated = mentionedAmong([...related.keys()].filter((root) => !survived.has(root)));
  const all = byIncident([lead, ...victims].flatMap((fault) => dismissed.get(fault) ?? []));
  const notBlamed = [...all].slice(0, maxNotBlamed).map(([{ finding }, { objection }]) => ({
    key: finding.key,
    sentence: finding.sentence,
    rule: objection.name,
    reason: objection.verdict,
  }));
  return {
    ...(alsoOpen.length > 0 && { alsoOpen: alsoOpen.map((other) => describeFinding(other)) }),
    ...(possiblyRelated.length > 0 && { possiblyRelated: possiblyRelated.map((other) => describeFinding(other)) }),
    ...(notBlamed.length > 0 && { notBlamed }),
    ...(alsoOpen.length + possiblyRelated.length > 0 && { mentioned: { alsoOpen, possiblyRelated } }),
  };
}

function mentionedAmong(faults: readonly Fault[]): Finding[] {
  return faults.slice(0, maxInMessage).map(({ finding }) => finding);
}
