/**
 * Turns the alarms and the rises (rejection-watch.ts) of all routers into findings. The replicas of a router give one finding
 * for a site. A rise sends no message until the feature `changes` has found a fresh change on the site's path.
 */
import { formatCount, formatMs, formatRoundSpan, groupBy } from '@starling/contract';
import { inState, timeless } from '@starling/monitor/api';
import { type GraphPart, type Subject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { derived } from '../../platform/derived.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { isFailing } from '../../records/entrances/record.ts';
import {
  type Alarm,
  countersBySite,
  formatShare,
  type PlacedCounter,
  placedCounters,
  requestSubjectPrefix,
  type Rise,
  riseAcceptedAfterMs,
  riseSigns,
  signs,
  stepMs,
  sumOf,
} from '../../records/request-counts.ts';
import { controllerPathOf } from '../entrances/entrance-findings.ts';

/** A counter with its alarm or its open rise. A counter that has both appears twice. */
type Raised = PlacedCounter & { readonly raised: Alarm | Rise };
type Group = readonly [Raised, ...Raised[]];

const maxFindings = 300;
const gravestFirst = [...signs, ...riseSigns];

const wordings = {
  failed: { cause: 'requests-failing', state: 'failing', end: 'succeed again' },
  left: { cause: 'requests-failing', state: 'going unanswered', end: 'succeed again' },
  slow: { cause: 'requests-slow', state: 'slow', end: 'are fast again' },
  rejected: { cause: 'requests-rejected', state: 'rejected', end: 'get their usual answers again' },
  redirected: { cause: 'requests-rejected', state: 'redirected', end: 'get their usual answers again' },
} as const;

/** Returns the raised counters by the name of their subject, the gravest sign first. */
const raisedGroups = derived((view: FinderView): ReadonlyMap<string, Group> => {
  const all = placedCounters(view, (counters) => counters.filter(({ alarm, rise }) => alarm ?? rise)).flatMap(
    (counter) =>
      [counter.alarm ?? [], counter.rise?.state === 'open' ? counter.rise : []]
        .flat()
        .map((raised) => ({ ...counter, raised })),
  );
  const rankOf = ({ raised }: Raised): number => gravestFirst.indexOf(raised.sign);
  return groupBy(
    all.sort((a, b) => rankOf(a) - rankOf(b) || a.node.localeCompare(b.node)),
    subjectNameOf,
  );
});

function isRise(raised: Alarm | Rise): raised is Rise {
  return 'calmSinceMs' in raised;
}

function subjectNameOf({ name, raised }: Raised): string {
  return `${isRise(raised) ? 'rejected ' : ''}${requestSubjectPrefix}${name}`;
}

export function requestFindings(view: FinderView): FindingDraft[] {
  return [...raisedGroups(view).values()].slice(0, maxFindings).map((group) => findingOf(group, view));
}

function findingOf(group: Group, view: FinderView): FindingDraft {
  const [{ name, unit, raised: first }] = group;
  const alike = group.filter(({ raised }) => raised.sign === first.sign);
  const requests = sumOf(alike, ({ raised }) => raised.requests);
  const bad = sumOf(alike, ({ raised }) => Math.min(raised.bad, raised.requests));
  const nodes = nodesOf(group);
  const sites = sitesOf(group);
  const machine = nodes.length === 1 && unit !== '' ? view.nameOf(nodes.join()) : '';
  const place = machine === '' || name.startsWith(`${machine}:`) ? '' : ` on ${machine}`;
  const { cause, state, end } = wordings[first.sign];
  const { text, detail } = wordsOf(group[0], requests, bad);
  const hasSeveralHosts = new Set(sites.map((site) => site.replace(/[/:@].*/, ''))).size > 1;
  const sharing = hasSeveralHosts ? 'the reverse proxy counts these sites together' : '';
  const acceptance = `after ${formatRoundSpan(riseAcceptedAfterMs / 1_000)}, this share counts as usual`;
  return {
    subject: { type: 'network', nodes, name },
    id: `${isRise(first) ? 'rejected-requests' : 'requests'}:${name}`,
    about: subjectOf(group, view),
    cause,
    severity: group.some(({ raised }) => !isRise(raised) && raised.isCritical) ? 'critical' : 'warning',
    text,
    statement: {
      subject: `${requestSubjectPrefix}${name}${place}`,
      ...inState(state, true),
      ...timeless(detail),
      remark: isRise(first) ? acceptance : sharing,
      end,
    },
    since: new Date(startMsOf(group, view)).toISOString(),
    evidence: {
      counted: name,
      ...(sites.length === 1 && { check: sites.join() }),
      ...(sites.length > 1 && { countedSites: sites.join() }),
      requests,
      badRequests: bad,
    },
    ...quietIf({ 'no-change-before': isRise(first), 'entrances-only-shown': isOnlyShown(group, view) }),
  };
}

function startMsOf(group: Group, view: FinderView): number {
  return Math.min(...group.map(({ node, raised }) => view.localTime(node, raised.sinceMs)));
}

function wordsOf(
  { name, raised, state, usual, usualOfRises, slowAfterMs, meanMs }: Raised,
  requests: number,
  bad: number,
): { text: string; detail: string } {
  const { sign } = raised;
  if (sign === 'slow' && slowAfterMs === 0) {
    const mean = `${formatMs(meanMs)} on average`;
    return { text: `the requests to ${name} take ${mean}`, detail: mean };
  }
  const share = formatShare(requests === 0 ? 0 : bad / requests);
  const usualShare = { ...usualOfRises, ...(state !== 'learning' && usual) }[sign];
  const comparison =
    usualShare === undefined ? 'the usual share is not known yet' : `usually ${formatShare(usualShare)}`;
  const figures = `(${formatCount(bad)} of ${formatCount(requests)}; ${comparison})`;
  const bound = `${slowAfterMs / 1_000} s`;
  const [verb, noun] = {
    failed: ['fail', 'with a server error'],
    left: ['are given up by their visitors', 'given up by their visitors'],
    slow: [`take over ${bound}`, `slower than ${bound}`],
    rejected: ['get a status of 4xx', 'with a status of 4xx'],
    redirected: ['get a status of 3xx', 'with a status of 3xx'],
  }[sign];
  return { text: `${share} of the requests to ${name} ${verb} ${figures}`, detail: `${share} ${noun} ${figures}` };
}

function nodesOf(group: readonly PlacedCounter[]): string[] {
  return [...new Set(group.map(({ node }) => node))].sort();
}

function sitesOf(group: readonly PlacedCounter[]): string[] {
  return [...new Set(group.flatMap(({ sites }) => sites))];
}

/**
 * The requests of one site are about that site's check. Other requests have a subject of their own above their sites. That
 * includes the backends behind one port, so that the warning about one backend does not pass for the cause of another's harm.
 * A rise always has its own subject, because the passing probes of its sites must not count as proof that a release works.
 */
function subjectOf(group: Group, view: FinderView): SubjectId {
  const [site, other] = sitesOf(group);
  const hasNeighbours = countersBySite(view)
    .get(site ?? '')
    ?.some(({ name, sites }) => name !== group[0].name && sites.length === 1);
  const isOfSite = site !== undefined && other === undefined && (hasNeighbours !== true || group[0].name === site);
  if (isOfSite && !isRise(group[0].raised)) return subjectOfSite(site, group, view);
  return subjectId('check', '', subjectNameOf(group[0]));
}

function subjectOfSite(site: string, group: readonly PlacedCounter[], view: FinderView): SubjectId {
  const [node = '', other] = nodesOf(group.filter(({ sites }) => sites.includes(site)));
  const entrance = agreedEntrances(view).shown.find(({ name }) => name === site);
  const isLocal = entrance?.isOfCluster === false && other === undefined && entrance.probers.has(node);
  return subjectId('check', isLocal ? node : '', site);
}

/** `STARLING_ENTRANCES=show` also stops the messages about the requests of the sites that it only shows. */
function isOnlyShown(group: Group, view: FinderView): boolean {
  const [{ node, unit }] = group;
  const entrances = agreedEntrances(view).shown.filter(
    ({ isOfCluster, probers }) => probers.has(node) || (isOfCluster && unit === ''),
  );
  return entrances.length > 0 && !entrances.some(({ isNotifying }) => isNotifying);
}

/** Returns the sites of some counters, or else the units of their routers. */
function subjectsBelow(group: readonly PlacedCounter[], view: FinderView): SubjectId[] {
  const ofSites = sitesOf(group).map((site) => subjectOfSite(site, group, view));
  const routers = group.flatMap(({ node, unit }) => (unit === '' ? [] : subjectId('unit', node, unit)));
  return ofSites.length > 0 ? ofSites : [...new Set(routers)];
}

/**
 * A router does not say which site got the router's own answers, so the routes of all its sites lie on the path of a rise. A
 * site of a cluster needs only its backend while its probe passes, but a change of its controller can reject visitors too.
 */
function pathOfRise(group: Group, view: FinderView): SubjectId[] {
  const ofRouter = placedCounters(view).filter(({ node, unit }) =>
    group.some((risen) => risen.isOfRouter === true && risen.node === node && risen.unit === unit),
  );
  const sites = new Set(sitesOf([...group, ...ofRouter]));
  const controllers = agreedEntrances(view)
    .shown.filter(({ name, facts }) => facts.controller !== '' && sites.has(name))
    .map(controllerPathOf);
  return [...new Set([...subjectsBelow(group, view), ...controllers, ...subjectsBelow(ofRouter, view)])];
}

export function requestGraph(view: FinderView): GraphPart {
  const groupOf = ({ type, name }: Subject): Group | undefined =>
    type === 'check' && name.includes(requestSubjectPrefix) ? raisedGroups(view).get(name) : undefined;
  let failingSites: ReadonlySet<string> | undefined;
  const isProbeFailing = (site: string): boolean =>
    (failingSites ??= new Set(
      agreedEntrances(view).shown.flatMap((one) => ([...one.probers.values()].some(isFailing) ? one.name : [])),
    )).has(site);
  return {
    needsOf: (requests) => {
      const group = groupOf(requests);
      if (group === undefined) return [];
      const below = isRise(group[0].raised) ? pathOfRise(group, view) : subjectsBelow(group, view);
      return below.map((subject) => ({ subject }));
    },
    passesOf: (requests) => {
      const group = groupOf(requests);
      if (group === undefined) return [];
      const lastMs = startMsOf(group, view) - stepMs;
      return group
        .flatMap(({ node, raised }) => (isRise(raised) ? view.localTime(node, raised.calmSinceMs) : []))
        .flatMap((firstMs) =>
          firstMs < lastMs ? { firstMs, lastMs, maxPauseMs: 2 * stepMs, isOfRequests: true } : [],
        );
    },
    servedAtMs: ({ type, node, name }) => {
      if (type !== 'check') return undefined;
      const counters = (countersBySite(view).get(name) ?? []).filter((one) => node === '' || one.node === node);
      if (isProbeFailing(name) || counters.some(({ state }) => state === 'doubtful')) return Number.NEGATIVE_INFINITY;
      const timesMs = counters.flatMap(({ state, atMs }) => (state === 'usual' ? atMs : []));
      return timesMs.length === 0 ? undefined : Math.max(...timesMs);
    },
  };
}
