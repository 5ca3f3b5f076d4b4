/** Tells other features when a harmed site was last seen to be good, what declares the site, and which routers its probes pass. */
import { type GraphPart, type PassSeries, type Subject, subjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { lastPassesKind } from './record.ts';
import type { SiteTimelines } from './site-timelines.ts';
import { type CheckPlace, type CheckVerdict, findEntry } from './verdicts.ts';

export function probeHistoryPart(
  verdictOf: (subject: Subject) => CheckVerdict | undefined,
  view: FinderView,
  timelines: SiteTimelines | undefined,
): Pick<GraphPart, 'passesOf' | 'routersOf' | 'declarersOf'> {
  const placesOf = (subject: Subject): readonly CheckPlace[] =>
    (verdictOf(subject)?.places ?? []).filter(({ node }) => subject.node === '' || node.id === subject.node);
  return {
    passesOf: (subject) => {
      const check = verdictOf(subject)?.check;
      const ofProbes = placesOf(subject).flatMap(({ node, state }): PassSeries | [] => {
        const pass = check && state === 'down' && findEntry(view.record(lastPassesKind, node.id) ?? [], check);
        if (!pass) return [];
        const { atMs, firstAtMs = atMs, maxPauseMs = Infinity } = pass;
        return { firstMs: view.localTime(node.id, firstAtMs), lastMs: view.localTime(node.id, atMs), maxPauseMs };
      });
      return timelines?.passesOf(subject.name, ofProbes) ?? ofProbes;
    },
    declarersOf: (subject) => {
      const entrance = verdictOf(subject)?.check.entrance;
      return entrance === undefined ? [] : [entrance.facts.declaredBy];
    },
    routersOf: (subject) => {
      const { probers, isOfCluster } = verdictOf(subject)?.check.entrance ?? {};
      const entrance = isOfCluster === true ? undefined : probers?.get(subject.node);
      return entrance === undefined ? [] : [subjectId('port', subject.node, String(entrance.port))];
    },
  };
}
