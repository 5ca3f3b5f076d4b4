/** Turns the losses of all nodes into warnings. */
import { groupBy, listOf } from '@starling/contract';
import { gapReasonOf, placeOfGap } from '@starling/monitor/api';
import { blindSpotsKind } from '@starling/telemetry/records';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { entrancesKind } from '../../records/entrances/record.ts';
import { describeGaps, type Gap } from './gap.ts';
import { blindSpotGaps, siteGaps } from './sources.ts';

/** The losses of each day are a finding of their own, so that an old warning cannot cover a new loss for long. */
export function sightFindings(view: FinderView): FindingDraft[] {
  if (!hasLoss(view)) return [];
  const losses = [...siteGaps(view).gaps, ...blindSpotGaps(view)].filter(({ state }) => state === 'failing');
  const idOf = ({ reason, sinceMs = 0 }: Gap): string =>
    `no-longer-watched:${reason}:${new Date(sinceMs).toISOString().slice(0, 10)}`;
  return [...groupBy(losses, idOf)].map(([id, alike]) => {
    const gaps = describeGaps(alike, view);
    const subjects = listOf(gaps.map((gap) => gap.subject + placeOfGap(gap)));
    const texts = new Set(gaps.map(({ text }) => text));
    const detail = `${subjects} (${texts.size === 1 ? [...texts].join('') : gapReasonOf(alike[0].reason).text})`;
    return {
      subject: { type: 'network', nodes: [], name: 'Starling' },
      cause: 'no-longer-watched',
      id,
      severity: 'warning',
      text: `no longer watches ${detail}`,
      statement: {
        subject: 'Starling',
        present: 'has a new blind spot',
        past: 'had a blind spot',
        end: 'no longer has this blind spot',
        detail: `it no longer watches ${detail}`,
        pastDetail: `it did not watch ${detail}`,
        remark: 'starling doctor has the remedy',
      },
      since: gaps.flatMap(({ since }) => since ?? []).sort()[0],
      evidence: { reason: alike[0].reason, count: alike.length },
    };
  });
}

/** A network without a loss pays only for this test. */
function hasLoss({ nodes, record }: FinderView): boolean {
  return nodes.some(
    ({ id }) =>
      record(blindSpotsKind, id)?.some(({ isLost }) => isLost === true) === true ||
      record(entrancesKind, id)?.notes?.unwatched.some(({ loss }) => loss === 'confirmed') === true,
  );
}
