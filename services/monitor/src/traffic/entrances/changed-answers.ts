/**
 * Turns the outage of an entrance into a warning if its owner may have meant the failure (entrance-past.ts). The warning keeps
 * the id of the outage, so that a maintenance that overruns becomes critical without a "resolved" message in between.
 */
import { timeless } from '@starling/monitor/api';
import type { FindingDraft } from '../../core/findings/finder.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { describeMissingPage } from '../../records/entrances/missing-page.ts';
import { type Entrance, isExcused, isFailing } from '../../records/entrances/record.ts';
import { learningMs, maxMaintenanceMs } from './entrance-past.ts';

const wordings = {
  changed: {
    present: 'answers differently',
    past: 'answered differently',
    remark: `if this answer lasts for ${learningMs / 60_000} min, it becomes the usual answer`,
    end: 'has a steady answer again',
  },
  maintenance: {
    present: 'has announced a maintenance',
    past: 'had announced a maintenance',
    remark: `it counts as down once the announced time or ${maxMaintenanceMs / 60_000} min have passed`,
    end: 'works again',
  },
  removed: {
    present: 'has no backend any more',
    past: 'had no backend',
    remark: `the backend was removed, so the site is no longer watched after ${learningMs / 60_000} min`,
    end: 'works again',
  },
  unseen: {
    present: 'can no longer be reached by Starling',
    past: 'could not be reached by Starling',
    remark: 'Starling requests the backend directly, so visitors may be unaffected',
    end: 'can be reached by Starling again',
  },
} as const;

type Excuse = keyof typeof wordings;

/** Returns the excuse that most failing probers give. One lying prober of a cluster can therefore hide no outage. */
export function excuseOf(statements: Iterable<Pick<Entrance, 'state'>>): Excuse | undefined {
  const failing = [...statements].filter(isFailing);
  const excused = failing.filter(isExcused);
  return 2 * excused.length > failing.length ? (excused[0]?.state as Excuse) : undefined;
}

/** @param reason what the probes get, such as `HTTP status 403` */
export function asChangedAnswer(outage: FindingDraft, name: string, excuse: Excuse, reason: string): FindingDraft {
  const wording = wordings[excuse];
  const { phrases: _, ...draft } = outage;
  const subject = typeof outage.subject === 'string' ? `the site ${name}` : name;
  return {
    ...draft,
    cause: excuse === 'unseen' ? 'check-unseen' : 'check-changed',
    severity: 'warning',
    text: `${subject} ${wording.present}: ${reason}; ${wording.remark}`,
    statement: { subject: outage.statement?.subject ?? subject, ...wording, ...timeless(reason) },
  };
}

/** Returns what a reader of an entrance's state should know beside that state. */
export function noteOf(entrance: AgreedEntrance): string | undefined {
  const excuse = excuseOf(entrance.probers.values());
  return excuse === undefined ? describeMissingPage(entrance) : `it ${wordings[excuse].present}`;
}
