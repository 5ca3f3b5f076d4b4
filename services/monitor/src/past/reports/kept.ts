/** What a node keeps beside its incident log for the reports, in the files `reports.json` and `report-notes.json`. */
import { groupBy, type Person } from '@starling/contract';
import type { ExaminedService, ReportChart, ReportEvent } from '@starling/monitor/api';
import { type StateDeclaration, stored } from '@starling/telemetry/records';

export const reportLimits = {
  /** The evidence of this many incidents is kept. Warnings lose their evidence before the critical incidents of the last month. */
  maxIncidents: 500,
  maxLinks: 8,
  /** An incident keeps this many changes and this many messages: the first ones, and the last one. */
  maxEvents: 20,
  maxChartSteps: 120,
  maxNotes: 2_000,
} as const;

/** One service in the chain from the harm to the cause. */
export interface ChainLink {
  /** The subjects of the graph that form the service, such as its port and its unit. */
  readonly subjects: readonly string[];
  readonly name: string;
  readonly place: string;
}

export interface KeptMessage {
  readonly atMs: number;
  readonly type: 'alert' | 'end';
}

/** The Unix times of the last passed probe before an outage, and of the first failed probe. */
export interface Onset {
  readonly passedAtMs: number;
  readonly failedAtMs: number;
}

/** The facts about an incident that the network soon forgets. */
export interface KeptEvidence {
  /** The id of the leading entry in the incident log. */
  readonly id: string;
  readonly startMs: number;
  readonly isCritical: boolean;
  readonly chain: readonly ChainLink[];
  /** The result of the examination that had the most signs of a fault. */
  readonly examined: readonly ExaminedService[];
  /** The changes since the start. The finding itself has the changes before the start. */
  readonly changes: readonly Pick<ReportEvent, 'time' | 'text'>[];
  /** One sentence for each machine of the chain whose scan for changed files has failed. */
  readonly scanGaps?: readonly string[];
  readonly onset?: Onset;
  readonly messages: readonly KeptMessage[];
  readonly charts: readonly ReportChart[];
}

export interface Note {
  /** The id of the incident's leading entry on the node that took the note. */
  readonly incident: string;
  readonly atMs: number;
  readonly text: string;
  /** The certificate that has asked, or the node that took the note. */
  readonly by: string;
  readonly person?: Person;
  /** The id of the node that has signed the note. Unlike `by` and `person`, the id cannot be forged. */
  readonly signer?: string;
  /** The id of the note that this note erases. */
  readonly withdraws?: string;
}

/** Drops the oldest notes of the signer with the most notes, so that one member cannot push out the notes of the others. */
export function fittingNotes(notes: readonly Note[]): readonly Note[] {
  const lists = [...groupBy(notes, ({ signer }) => signer).values()].map((list) => [...list]);
  const dropped = new Set<Note | undefined>();
  for (let excess = notes.length - reportLimits.maxNotes; excess > 0; excess--)
    dropped.add(lists.reduce((longest, list) => (list.length > longest.length ? list : longest)).shift());
  return notes.filter((note) => !dropped.has(note));
}

/** Returns the evidence that a full store drops. A flapping warning must not push out the evidence of last week's outage. */
export function leastNeededEvidence<Evidence extends Pick<KeptEvidence, 'id' | 'startMs' | 'isCritical'>>(
  all: readonly Evidence[],
  activeIds: ReadonlySet<string>,
  nowMs: number,
): Evidence | undefined {
  const monthAgoMs = nowMs - 31 * 86_400_000;
  const rankOf = ({ id, isCritical, startMs }: Evidence): number =>
    activeIds.has(id) ? 2 : Number(isCritical && startMs > monthAgoMs);
  return [...all].sort((a, b) => rankOf(a) - rankOf(b) || a.startMs - b.startMs)[0];
}

const texts = stored.list(stored.text);

export const evidenceFile: StateDeclaration<{ readonly incidents: readonly KeptEvidence[] }> = {
  name: 'reports.json',
  maxBytes: 64 * 2 ** 20,
  content: 'evidence of past incidents',
  schema: stored.object({
    incidents: stored.list(
      stored.object(
        {
          id: stored.text,
          startMs: stored.number,
          isCritical: stored.boolean,
          chain: stored.list(stored.object({ subjects: texts, name: stored.text, place: stored.text })),
          examined: stored.list(
            stored.object({
              about: stored.text,
              service: stored.text,
              machine: stored.text,
              signs: texts,
              lines: texts,
            }),
          ),
          changes: stored.list(stored.object({ time: stored.text, text: stored.text })),
          messages: stored.list(stored.object({ atMs: stored.time, type: stored.text })),
          charts: stored.list(
            stored.object({
              metric: stored.text,
              title: stored.text,
              subject: stored.text,
              name: stored.text,
              unit: stored.text,
              start: stored.text,
              stepSeconds: stored.number,
              values: stored.list(stored.orNull(stored.number)),
            }),
          ),
        },
        { scanGaps: texts, onset: stored.object({ passedAtMs: stored.number, failedAtMs: stored.number }) },
      ),
    ),
  }),
};

export const notesFile: StateDeclaration<{ readonly notes: readonly Note[] }> = {
  name: 'report-notes.json',
  maxBytes: 16 * 2 ** 20,
  content: 'notes on incidents',
  schema: stored.object({
    notes: stored.list(stored.object({ incident: stored.text, atMs: stored.time, text: stored.text, by: stored.text })),
  }),
};
