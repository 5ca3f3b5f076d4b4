/** The file in which a node keeps what is usual for each counter of its routers, and its open alarms. */
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { Attribution } from './attribution.ts';
import type { JudgeMemory } from './counter-judge.ts';
import type { ServedSpan } from './served-span.ts';

export interface SavedCounter extends Attribution, ServedSpan {
  readonly key: string;
  readonly unit: string;
  readonly slowAfterMs: number;
  readonly memory: JudgeMemory;
}

const tally = stored.object({ requests: stored.number, bad: stored.number });
const evidence = stored.object(
  {
    score: stored.number,
    isOpen: stored.boolean,
    sinceMs: stored.time,
    run: tally,
    excused: stored.number,
    usual: tally,
  },
  { harm: stored.object({ requests: stored.number, bad: stored.number, untilMs: stored.time }) },
);

export const requestsFile: StateDeclaration<readonly SavedCounter[]> = {
  name: 'requests.json',
  maxBytes: 8 * 1_024 * 1_024,
  content: 'usual answers of the sites of this machine',
  hasMeasurements: true,
  schema: stored.list(
    stored.object(
      {
        key: stored.text,
        name: stored.text,
        sites: stored.list(stored.text),
        unit: stored.text,
        slowAfterMs: stored.number,
        memory: stored.object(
          {
            failed: evidence,
            left: evidence,
            slow: evidence,
            hasLearned: stored.boolean,
            isCritical: stored.boolean,
            goodRate: stored.number,
            countedAtMs: stored.time,
          },
          { rejections: stored.object({ rejected: evidence, redirected: evidence, calmSinceMs: stored.time }) },
        ),
      },
      { isOfRouter: stored.boolean, servedSinceMs: stored.time, servedUntilMs: stored.time },
    ),
  ),
};
