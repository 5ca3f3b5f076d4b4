/**
 * Turns the rises of client errors and redirects into findings (rejection-watch.ts). Such a finding sends no message until the
 * feature `changes` has found a fresh change on the site's path. The finding has a subject of its own above its sites, because
 * the probes of these sites still pass, and must not count as proof that the new release works.
 */
import { formatCount, formatRoundSpan, groupBy, inState, timeless } from '@starling/contract';
import { type GraphPart, type Subject, type SubjectId, subjectId } from '../../core/causes/subject.js';
import type { FinderView, FindingDraft } from '../../core/finder.js';
import { quietIf } from '../../core/quiet.js';
import { derived } from '../../records/derived.js';
import { agreedEntrances } from '../../records/entrances/agreed.js';
import {
  formatShare,
  type PlacedCounter,
  placedCounters,
  requestSubjectPrefix,
  type Rise,
  riseAcceptedAfterMs,
  stepMs,
  sumOf,
} from '../../records/request-counts.js';
import { controllerPathOf } from '../entrances/entrance-findings.js';
import { commonFieldsOf, isOnlyShown, maxFindings, subjectsBelow } from './findings.js';

type Risen = PlacedCounter & { readonly rise: Rise };
type Group = readonly [Risen, ...Risen[]];

const subjectPrefix = `rejected ${requestSubjectPrefix}`;

const statuses = { rejected: 'a status of 4xx', redirected: 'a status of 3xx' } as const;

/** Returns the counters with an open rise by their name. */
const riseGroups = derived((view: Pick<FinderView, 'nodes' | 'record' | 'localTime'>): ReadonlyMap<string, Group> => {
  const risen = placedCounters(view, (counters) => counters.filter(({ rise }) => rise?.state === 'open')) as Risen[];
  return groupBy(
    risen.sort((a, b) => a.node.localeCompare(b.node)),
    ({ name }) => name,
  );
});

export function rejectionFindings(view: FinderView): FindingDraft[] {
  return [...riseGroups(view).values()].slice(0, maxFindings).map((group) => findingOf(group, view));
}

function findingOf(group: Group, view: FinderView): FindingDraft {
  const [{ name, rise: first, usualOfRises }] = group;
  const alike = group.filter(({ rise }) => rise.sign === first.sign);
  const requests = sumOf(alike, ({ rise }) => rise.requests);
  const bad = sumOf(alike, ({ rise }) => Math.min(rise.bad, rise.requests));
  const status = statuses[first.sign];
  const share = formatShare(requests === 0 ? 0 : bad / requests);
  const figures = `(${formatCount(bad)} of ${formatCount(requests)}; usually ${formatShare(usualOfRises?.[first.sign] ?? 0)})`;
  const { subject, title, evidence } = commonFieldsOf(group, view);
  return {
    subject,
    id: `rejected-requests:${name}`,
    about: subjectId('check', '', subjectPrefix + name),
    cause: 'requests-rejected',
    severity: 'warning',
    text: `${share} of the requests to ${name} get ${status} ${figures}`,
    statement: {
      subject: title,
      ...inState(first.sign, true),
      ...timeless(`${share} with ${status} ${figures}`),
      remark: `after ${formatRoundSpan(riseAcceptedAfterMs / 1_000)}, this share counts as usual`,
      end: 'get their usual answers again',
    },
    since: new Date(startMsOf(group, view)).toISOString(),
    evidence: { ...evidence, requests, badRequests: bad },
    ...quietIf({ 'no-change-before': true, 'entrances-only-shown': isOnlyShown(group, view) }),
  };
}

function startMsOf(group: Group, view: FinderView): number {
  return Math.min(...group.map(({ node, rise }) => view.localTime(node, rise.sinceMs)));
}

/** Adds the subjects of the rises to the feature's part of the graph. */
export function withRejections(part: GraphPart, view: FinderView): GraphPart {
  const groupOf = ({ type, name }: Subject): Group | undefined =>
    type === 'check' && name.startsWith(subjectPrefix)
      ? riseGroups(view).get(name.slice(subjectPrefix.length))
      : undefined;
  return {
    ...part,
    needsOf: (risen) => {
      const group = groupOf(risen);
      return group === undefined ? (part.needsOf?.(risen) ?? []) : pathOf(group, view).map((subject) => ({ subject }));
    },
    passesOf: (risen) => {
      const group = groupOf(risen);
      if (group === undefined) return [];
      const lastMs = startMsOf(group, view) - stepMs;
      return group.flatMap(({ node, rise }) => {
        const firstMs = view.localTime(node, rise.calmSinceMs);
        return firstMs < lastMs ? { firstMs, lastMs, maxPauseMs: 2 * stepMs, isOfRequests: true } : [];
      });
    },
  };
}

/**
 * A router does not say which site got the router's own answers, so the routes of all its sites lie on the path. A site of a
 * cluster needs only its backend while its probe passes, but a change of its controller can reject visitors too.
 */
function pathOf(group: Group, view: FinderView): SubjectId[] {
  const ofRouter = placedCounters(view).filter(({ node, unit }) =>
    group.some((risen) => risen.isOfRouter === true && risen.node === node && risen.unit === unit),
  );
  const sites = new Set([...group, ...ofRouter].flatMap((counter) => counter.sites));
  const controllers = agreedEntrances(view)
    .shown.filter(({ name, facts }) => facts.controller !== '' && sites.has(name))
    .map(controllerPathOf);
  return [...new Set([...subjectsBelow(group, view), ...controllers, ...subjectsBelow(ofRouter, view)])];
}
