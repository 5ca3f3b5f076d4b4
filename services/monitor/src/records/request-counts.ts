/**
 * The record in which the machine of a router publishes the real requests of its sites (PROTOCOL 4.22), and what other
 * features read from it. The record has only counts and declared names: no path, and no address of a visitor.
 */
import { formatCount, formatMs, groupByEach, printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { CheckInfo } from '@starling/monitor/api';
import { kindNumbers } from '../manifest.ts';
import { maxEntranceNameBytes, maxListedEntrances } from './entrances/record.ts';
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import type { FinderView } from './finder-view.ts';
import { derived } from '../platform/derived.ts';

/** The kinds of bad answers, the gravest first: a status from 500 on, a visitor who stopped waiting, and a slow answer. */
export const signs = ['failed', 'left', 'slow'] as const;
export type Sign = (typeof signs)[number];

/**
 * - `missing`: the reverse proxy has given no counts for two minutes.
 * - `learning`: what is usual is not known yet. Only a plainly bad share opens an alarm.
 * - `calm`: there is no sign of a fault, but the requests are too few or too different to prove that visitors are served.
 * - `usual`: visitors get good answers as before.
 * - `doubtful`: bad answers have become more frequent.
 * - `accepted`: an alarm has ended without a recovery, because it had lasted for a day.
 */
const states = ['missing', 'learning', 'calm', 'usual', 'doubtful', 'accepted'] as const;

export interface Alarm {
  readonly sign: Sign;
  readonly isCritical: boolean;
  /** A Unix time by the node's clock. The two counts begin with the step that ends at this time. */
  readonly sinceMs: number;
  readonly requests: number;
  readonly bad: number;
}

/** The answers that are harm only after a change: a status from 400 to 498, and a status from 300 to 399. */
export const riseSigns = ['rejected', 'redirected'] as const;
export type RiseSign = (typeof riseSigns)[number];
export type RiseShares = Readonly<Record<RiseSign, number>>;

/** A rise that has lasted for this time is `accepted` as the usual share. */
export const riseAcceptedAfterMs = 3_600_000;
const riseStates = ['open', 'ended', 'accepted'] as const;

/** A rise of client errors or redirects. The record has such a rise apart from the `Alarm`. */
export interface Rise extends Omit<Alarm, 'sign' | 'isCritical'> {
  readonly sign: RiseSign;
  readonly state: (typeof riseStates)[number];
  /** The start of the usual answers, as a Unix time by the node's clock. */
  readonly calmSinceMs: number;
  /** The end of the last bad step, as a Unix time by the node's clock. */
  readonly untilMs: number;
}

/** One counter of a reverse proxy. A counter stands for a site, for a backend, or for several sites that share a log. */
export interface CountedRequests {
  /** Such as `shop.example`, the backend `shop`, or `blog.example and shop.example`. */
  readonly name: string;
  /** The entrances and checks whose requests are among the counted requests. */
  readonly sites: readonly string[];
  /** The reverse proxy's unit or container. Empty for a pod, and for a source that the owner has named. */
  readonly unit: string;
  readonly state: (typeof states)[number];
  /** The length of the recent time that the following counts cover. */
  readonly seconds: number;
  readonly requests: number;
  /** The requests with a status from 500 on, and the requests whose visitors stopped waiting. */
  readonly failed: number;
  /** The number of requests whose duration is known. */
  readonly timed: number;
  readonly slow: number;
  /** The mean duration of the requests. */
  readonly meanMs: number;
  /** The duration from which an answer is slow. It is 0 if the reverse proxy tells only a mean, or no duration. */
  readonly slowAfterMs: number;
  /** The usual share of each kind of bad answer. */
  readonly usual: Readonly<Record<Sign, number>>;
  readonly alarm: Alarm | null;
  /** With `servedUntilMs`, the latest span of Unix time before an alarm in which the counter's state was `usual`. */
  readonly servedSinceMs?: number;
  readonly servedUntilMs?: number;
  /** The Unix time at which the last bad step of an open or just ended alarm has ended. The alarm's counts end there too. */
  readonly harmUntilMs?: number;
  /** An open or just ended rise. Stored bundles up to 0.8.0 lack this field and the following fields. */
  readonly rise?: Rise;
  /** The usual shares of client errors and redirects, once the counter has learned both. */
  readonly usualOfRises?: RiseShares;
  /** True for the counter of the answers that a reverse proxy has given by itself. */
  readonly isOfRouter?: boolean;
}

type AddedField = 'servedSinceMs' | 'servedUntilMs' | 'harmUntilMs' | 'rise' | 'usualOfRises' | 'isOfRouter';

export interface RequestCounts {
  /** A Unix time by the node's clock. */
  readonly atMs: number;
  /** The counters with an alarm come first. */
  readonly counters: readonly CountedRequests[];
}

/** A node reads the counters of its routers at this interval. */
export const stepMs = 30_000;
/** The requests of several sites, or of no known site, have a subject whose name is this prefix and their counter's name. */
export const requestSubjectPrefix = 'requests to ';
export const maxListedCounters = 120;
/** A node publishes its counts at least every ten minutes. */
const maxAgeMs = 25 * 60_000;

const nameField = field.text(maxEntranceNameBytes);
const shareField = field.mapped(
  field.integer(10_000),
  (share: number) => share * 10_000,
  (count) => count / 10_000,
);
const alarmField = field.object<Alarm>({
  sign: field.oneOf(signs, 'failed'),
  isCritical: field.boolean,
  sinceMs: field.time,
  requests: field.integer(),
  bad: field.integer(),
});
const riseField = field.object<Rise>({
  sign: field.oneOf(riseSigns, 'rejected'),
  state: field.oneOf(riseStates, 'ended'),
  calmSinceMs: field.time,
  sinceMs: field.time,
  untilMs: field.time,
  requests: field.integer(),
  bad: field.integer(),
});
const riseSharesField = field.object<RiseShares>({ rejected: shareField, redirected: shareField });
const counterField = field.object<Omit<CountedRequests, AddedField>>({
  name: nameField,
  sites: field.list(nameField, maxListedEntrances),
  unit: field.text(140),
  state: field.oneOf(states, 'missing'),
  seconds: field.integer(86_400),
  requests: field.integer(),
  failed: field.integer(),
  timed: field.integer(),
  slow: field.integer(),
  meanMs: field.integer(86_400_000),
  slowAfterMs: field.integer(86_400_000),
  usual: field.object<Record<Sign, number>>({ failed: shareField, left: shareField, slow: shareField }),
  alarm: field.optional(alarmField, null),
});

const countersField = field.extendedList<CountedRequests, AddedField>(
  counterField,
  maxListedCounters,
  {
    servedSinceMs: [field.time, 0],
    servedUntilMs: [field.time, 0],
    harmUntilMs: [field.time, 0],
    rise: [field.optional(riseField, ''), ''],
    usualOfRises: [field.optional(riseSharesField, ''), ''],
    isOfRouter: [field.boolean, false],
  },
  ['rise', 'usualOfRises', 'isOfRouter'],
);

/**
 * @clause 4.22
 * On the wire, the shares in `usual` and `usualOfRises` are in ten-thousandths. `harmUntilMs` stays for 30 minutes
 * after the alarm. A rise is no alarm, and stays for 30 minutes after its end. The `sinceMs` of a rise is the end of
 * its first bad step.
 *
 * Alarms with the same name are one finding. That finding is resolved only if its origins still count, or if another
 * origin has the state `usual` for the name. Open rises with the same name are one finding, which alerts only after a
 * change (4.19) on the path of its sites.
 * @see RequestCounts, CountedRequests, states, signs, Alarm, riseSigns, Rise
 */
export const requestCountsKind: RecordKind<RequestCounts> = {
  name: 'request-counts',
  number: kindNumbers['request-counts'],
  priority: 'essential',
  shrinks: firstItemsOf('the requests of some sites', 'counters'),
  isEmpty: ({ counters }) => counters.length === 0,
  showsFault: ({ counters }, previous) => alarmsIn(counters).length > alarmsIn(previous?.counters ?? []).length,
  summary:
    'The requests, failures and slow answers that the reverse proxies of the machine have counted for each site.',
  examples: [
    { atMs: 0, counters: [] },
    {
      atMs: 1_800_000_150_000,
      counters: [
        {
          name: 'shop.example',
          sites: ['shop.example'],
          unit: 'traefik.service',
          state: 'doubtful',
          seconds: 300,
          requests: 910,
          failed: 84,
          timed: 910,
          slow: 3,
          meanMs: 42,
          slowAfterMs: 1_200,
          usual: { failed: 0.002, left: 0, slow: 0.01 },
          alarm: { sign: 'failed', isCritical: false, sinceMs: 1_800_000_000_000, requests: 455, bad: 83 },
        },
      ],
    },
  ],
  ...codecOf(field.object<RequestCounts>({ atMs: field.time, counters: countersField })),
  maxBytes: 12_000,
};

type View = Pick<FinderView, 'nodes' | 'record' | 'localTime'>;

/** A counter with its node, and with the time of its record by this node's clock. */
export interface PlacedCounter extends CountedRequests {
  readonly node: NodeId;
  readonly atMs: number;
}

export function alarmsIn(counters: readonly CountedRequests[]): readonly CountedRequests[] {
  const count = counters.findIndex(({ alarm }) => alarm === null);
  return count < 0 ? counters : counters.slice(0, count);
}

/** Returns the counters of the nodes that report. */
export function placedCounters(
  { nodes, record, localTime }: View,
  select = (counters: readonly CountedRequests[]): readonly CountedRequests[] => counters,
): PlacedCounter[] {
  return nodes.flatMap(({ id, state }) => {
    const counts = state === 'alive' || state === 'suspect' ? record(requestCountsKind, id) : undefined;
    if (counts === undefined) return [];
    return select(counts.counters).map((counter) => ({ ...counter, node: id, atMs: localTime(id, counts.atMs) }));
  });
}

/** Returns the counters that have present counts, by the name of each of their sites. */
export const countersBySite = derived(
  (view: View & Pick<FinderView, 'isReached'>): ReadonlyMap<string, readonly PlacedCounter[]> =>
    groupByEach(placedCounters(view), ({ state, atMs, sites }) =>
      state === 'missing' || view.isReached(atMs + maxAgeMs + 1) ? [] : sites,
    ),
);

/** Returns the hosts whose routers have served the visitors of each site. A router that has since stopped still counts. */
export function routerHostsBySite(view: View): ReadonlyMap<string, ReadonlySet<NodeId>> {
  const hosts = new Map<string, Set<NodeId>>();
  for (const { node, unit, state, sites } of placedCounters(view))
    for (const site of unit === '' || state === 'learning' ? [] : sites)
      hosts.set(site, (hosts.get(site) ?? new Set<NodeId>()).add(node));
  return hosts;
}

/** Returns true if a router has an alarm about the failing requests of this site alone. */
export function hasFailingRequests(view: View, site: string): boolean {
  return placedCounters(view, alarmsIn).some(
    ({ sites, alarm }) => sites.length === 1 && sites[0] === site && alarm?.sign !== 'slow',
  );
}

/** Returns a text such as `18 %` or `0.2 %`. Only a true 0 or 1 is shown as 0 % or 100 %. */
export function formatShare(share: number): string {
  const percent = 100 * share;
  if (percent > 0 && percent < 0.01) return 'under 0.01 %';
  if (percent >= 10) return `${share < 1 ? Math.min(99, Math.round(percent)) : 100} %`;
  return `${Number(percent.toPrecision(percent < 1 ? 1 : 2))} %`;
}

export function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}

/** Adds up what all routers have counted for a site in their last minutes. */
export function reportRequests(site: string, view: FinderView): Pick<CheckInfo, 'requests'> {
  const counters = (countersBySite(view).get(site) ?? []).filter(({ seconds }) => seconds > 0);
  if (counters.length === 0) return {};
  const perMinute = sumOf(counters, ({ requests, seconds }) => (60 * requests) / seconds);
  const count = sumOf(counters, ({ requests }) => requests);
  const timedCount = sumOf(counters, ({ timed }) => timed);
  const failedRatio = count === 0 ? null : sumOf(counters, ({ failed }) => failed) / count;
  const meanMs = timedCount === 0 ? null : sumOf(counters, (one) => one.meanMs * one.timed) / timedCount;
  const slowAfterMs = Math.min(...counters.map((counter) => counter.slowAfterMs));
  const slowRatio = timedCount === 0 || slowAfterMs === 0 ? null : sumOf(counters, ({ slow }) => slow) / timedCount;
  const sharedWith = [...new Set(counters.flatMap(({ sites }) => sites))].filter((other) => other !== site);
  const rate = perMinute < 10 ? String(Number(perMinute.toFixed(1))) : formatCount(Math.round(perMinute));
  const minutes = Math.max(1, ...counters.map(({ seconds }) => Math.round(seconds / 60)));
  const parts = [
    `${rate} ${rate === '1' ? 'request' : 'requests'} a minute${sharedWith.length === 0 ? '' : ' with other sites'}`,
    ...(failedRatio === null ? [] : [`${formatShare(failedRatio)} fail`]),
    ...(meanMs === null ? [] : [`${formatMs(meanMs)} on average`]),
  ];
  return {
    requests: {
      perMinute,
      failedRatio,
      slowRatio,
      slowAfterSeconds: slowAfterMs === 0 ? null : slowAfterMs / 1_000,
      meanSeconds: meanMs === null ? null : meanMs / 1_000,
      sharedWith: sharedWith.map(printable),
      time: new Date(Math.min(...counters.map(({ atMs }) => atMs))).toISOString(),
      text: `last ${minutes} min: ${parts.join(', ')}`,
    },
  };
}
