/**
 * Collects the functions that decide how findings end. They lie apart from the table of kinds, because the web UI loads that
 * table for its words, and these functions would add the codecs of records to the download.
 */
import { expectationEnds } from '../../host/expectations/outcome.ts';
import { dependencyEnds } from '../../traffic/dependencies/outcome.ts';
import { examinationEnds } from '../../traffic/examination/outcome.ts';
import { requestEnds } from '../../traffic/requests/outcome.ts';
import type { KindEnd } from './problem.ts';

export const kindEnds: ReadonlyMap<string, KindEnd> = new Map(
  [expectationEnds, dependencyEnds, examinationEnds, requestEnds].flatMap((ends) => Object.entries(ends)),
);
