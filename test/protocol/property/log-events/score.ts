/** Judges what a node would publish about a record of a log, if that record were new and repeated. */
import { byImportance, compare, tallyOf } from '../../../../services/monitor/src/traffic/examination/log-patterns.ts';

export interface LogEvent {
  readonly format: string;
  /** One record, which may have several lines. */
  readonly text: string;
  readonly isError: boolean;
  /** The words that explain the fault. */
  readonly mustContain?: readonly string[];
  /** The private details. */
  readonly mustNotContain?: readonly string[];
}

export interface Verdict {
  /** The lines that would be published. A message shows the first line. */
  readonly quotations: readonly string[];
  /** True if the record has the level of an error or a warning. A record without a level counts only while it is new. */
  readonly countsAsError: boolean;
  readonly passedDetails: readonly string[];
  readonly missingWords: readonly string[];
}

/** A node gets the lines of a container from its engine or through pod-logs.ts, and so never sees these envelopes. */
function withoutRuntimeEnvelope(text: string): string {
  return text
    .replace(/^\d{4}-\S+ std(?:out|err) F /gm, '')
    .replace(/^\{"log":.*"stream":.*\}$/gm, (line) => (JSON.parse(line) as { log: string }).log.trimEnd());
}

export async function judgeEvent({ text, mustContain = [], mustNotContain = [] }: LogEvent): Promise<Verdict> {
  const before = await tallyOf({ text: '', spanMs: 600_000 }, 100);
  const now = await tallyOf({ text: `${withoutRuntimeEnvelope(text)}\n`.repeat(3), spanMs: 60_000 }, 100);
  const found = byImportance(compare(before, now).fresh).slice(0, 3);
  const quotations = found.map(({ quotation }) => quotation);
  // A quotation has only single quotation marks, so that it cannot close its own.
  const isInFirst = (words: string): boolean => quotations[0]?.includes(words.replace(/["`]/g, "'")) === true;
  return {
    quotations,
    countsAsError: found.some(({ level }) => level !== 'none'),
    passedDetails: mustNotContain.filter((detail) => quotations.some((quotation) => quotation.includes(detail))),
    missingWords: mustContain.filter((words) => !isInFirst(words)),
  };
}

export interface Score {
  readonly details: number;
  readonly passedDetails: number;
  readonly errors: number;
  readonly explained: number;
  readonly harmless: number;
  readonly harmlessAsErrors: number;
  /** The harmless records without a level, which would be quoted if a service had never logged them before a fault. */
  readonly harmlessIfNew: number;
  /** One line for each event that misses its expectation. */
  readonly misses: readonly string[];
}

export async function scoreEvents(events: readonly LogEvent[]): Promise<Score> {
  const judged = await Promise.all(events.map(async (event) => ({ ...event, ...(await judgeEvent(event)) })));
  const errors = judged.filter(({ isError }) => isError);
  const harmless = judged.filter(({ isError }) => !isError);
  const misses = judged.flatMap(
    ({ format, isError, quotations, countsAsError, passedDetails, missingWords }, index) => {
      const faults = [
        ...passedDetails.map((detail) => `passes ${JSON.stringify(detail)}`),
        ...(isError ? missingWords.map((words) => `lacks ${JSON.stringify(words)}`) : []),
        ...(isError && quotations.length === 0 ? ['is not found'] : []),
        ...(!isError && quotations.length > 0 ? [countsAsError ? 'counts as an error' : 'counts if it is new'] : []),
      ];
      return faults.length === 0 ? [] : `${index} (${format}) ${faults.join(', ')}: ${quotations.join(' ¦ ')}`;
    },
  );
  return {
    details: events.flatMap(({ mustNotContain = [] }) => mustNotContain).length,
    passedDetails: judged.flatMap(({ passedDetails }) => passedDetails).length,
    errors: errors.length,
    explained: errors.filter(({ quotations, missingWords }) => quotations.length > 0 && missingWords.length === 0)
      .length,
    harmless: harmless.length,
    harmlessAsErrors: harmless.filter(({ countsAsError }) => countsAsError).length,
    harmlessIfNew: harmless.filter(({ countsAsError, quotations }) => !countsAsError && quotations.length > 0).length,
    misses,
  };
}
