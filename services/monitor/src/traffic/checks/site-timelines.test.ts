import { expect, it } from 'vitest';
import type { FinderView } from '../../core/findings/finder.ts';
import { encodePages } from '../../../../telemetry/src/replicated/handover-payloads.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import type { CountedRequests } from '../../records/request-counts.ts';
import { Availability } from './availability.ts';
import { timelinesFile } from './lasting-timelines.ts';
import { SiteTimelines, type SpansBySite } from './site-timelines.ts';
import type { CheckVerdict } from './verdicts.ts';

const at = (seconds: number): number => Date.UTC(2027, 0, 10, 12) + 1_000 * seconds;
/** A fifth of the requests fail from second 300 to second 450. */
const broken: Partial<CountedRequests> = {
  state: 'doubtful',
  alarm: { sign: 'failed', isCritical: false, sinceMs: at(330), requests: 500, bad: 100 },
  harmUntilMs: at(450),
};

/** The probes of the site `shop` always pass. */
function countedShop(sites = ['shop'], healthyAt = [0, 200]) {
  const availability = new Availability(null);
  const timelines = new SiteTimelines(availability);
  const verdicts = [
    { check: { id: 1, name: 'shop' }, state: 'up', places: [], affected: [] },
  ] as unknown as CheckVerdict[];
  const healthy = {
    name: 'shop',
    sites,
    state: 'usual',
    seconds: 300,
    requests: 900,
    usual: { failed: 0 },
    alarm: null,
  };
  const publish = (seconds: number, byNode: Record<string, Partial<CountedRequests>>): void => {
    const view = {
      asOf: {},
      nodes: Object.keys(byNode).map((id) => ({ id, state: 'alive' })),
      record: (_kind: unknown, id: string) => ({ atMs: at(seconds), counters: [{ ...healthy, ...byNode[id] }] }),
      localTime: (_node: string, timeMs: number) => timeMs,
    };
    timelines.update(verdicts, view as unknown as FinderView, { monotonicMs: 1_000 * seconds, wallMs: at(seconds) });
  };
  for (const seconds of healthyAt) publish(seconds, { a: {} });
  return { availability, timelines, publish };
}

it.each([
  ['its only router', ['shop'], {}, 'partly-failing', 540, 510],
  ['one of two routers', ['shop'], { b: {} }, 'partly-failing', 540, 525],
  ['a counter that it shares', ['blog', 'shop'], {}, 'unknown', 390, 390],
])("a site's failures at %s count from their first step to their last", (_, sites, others, state, observed, up) => {
  const { availability, timelines, publish } = countedShop(sites);
  publish(450, { a: broken, ...others });
  publish(540, { a: { harmUntilMs: at(450) }, ...others });
  expect(timelines.spansOf('shop', at(540)).map((span) => [Date.parse(span.start), span.state])).toEqual([
    [at(0), 'good'],
    [at(300), state],
    [at(450), 'good'],
  ]);
  expect(availability.totalsOf('shop', 'day', at(540))).toMatchObject({
    observedSeconds: observed,
    upSeconds: expect.closeTo(up),
  });
});

it("good counts outlast their router's machine, and a probe that passed beside a broken path proves nothing", () => {
  const { timelines, publish } = countedShop();
  publish(450, { b: broken });
  expect(timelines.passesOf('shop', []).at(-1)).toMatchObject({ lastMs: at(200), isOfRequests: true });
  const probes = { firstMs: at(0), lastMs: at(440), maxPauseMs: 60_000 };
  expect(Math.max(...timelines.passesOf('shop', [probes]).map(({ lastMs }) => lastMs))).toBe(at(300));
});

const throughFile = (spans: SpansBySite): SpansBySite => parseState(timelinesFile, formatState(timelinesFile, spans));

function shopAfterFault(): SiteTimelines {
  const { timelines, publish } = countedShop();
  publish(450, { a: broken });
  publish(540, { a: { harmUntilMs: at(450) } });
  return timelines;
}

it.each([
  ['before', []],
  ['after', [520]],
])(
  'a node that gets copies %s it lists a site shows what two copies confirm, and counts none of it',
  (_, healthyAt) => {
    const old = shopAfterFault();
    const invented = new Map([['shop', [{ fromMs: at(-900), untilMs: at(540), probedShare: 1, harms: new Map() }]]]);
    const { timelines, availability, publish } = countedShop(['shop'], healthyAt);
    timelines.adopt([invented, old.allSpans, old.allSpans].map(throughFile), at(540));
    for (const seconds of [540, 560]) publish(seconds, { b: {} });
    expect(timelines.spansOf('shop', at(560))).toEqual(old.spansOf('shop', at(560)));
    expect(availability.totalsOf('shop', 'day', at(560)).observedSeconds).toBe(560 - (healthyAt[0] ?? 540));
  },
);

it('a copy does not replace what a node has seen itself', () => {
  const timelines = shopAfterFault();
  const before = timelines.spansOf('shop', at(540));
  timelines.adopt([countedShop(['shop'], [0, 270, 540]).timelines.allSpans], at(540));
  expect(timelines.spansOf('shop', at(540))).toEqual(before);
});

it.each([
  { peers: 2, isListed: false, downFrom: 240 },
  { peers: 2, isListed: true, downFrom: 240 },
  { peers: 1, isListed: true, downFrom: 200 },
])('the time off begins at second $downFrom if $peers peers saw the site work after the last save', (given) => {
  const { availability } = countedShop();
  availability.noteOwnSite('shop', at(200));
  const timelines = new SiteTimelines(availability);
  timelines.countTimeOff(at(500), at(510));
  const verdict = { check: { id: 1, name: 'shop' }, state: 'unknown', places: [], affected: [] };
  const list = () =>
    timelines.update([verdict] as never, { asOf: {}, nodes: [], record: () => null } as never, {
      monotonicMs: 0,
      wallMs: at(510),
    });
  if (given.isListed) list();
  const { allSpans } = countedShop(['shop'], [0, 240]).timelines;
  timelines.adopt(Array(given.peers).fill(allSpans), at(510));
  list();
  const down = timelines.spansOf('shop', at(510)).filter(({ state }) => state === 'down');
  expect(down.map(({ start, end }) => [Date.parse(start), Date.parse(end)])).toEqual([[at(given.downFrom), at(500)]]);
});

it('the timelines of many sites are cut to what can be stored and handed on, which is a fault of 2,000 sites', () => {
  const spans = shopAfterFault().allSpans.get('shop') ?? [];
  const all = new Map(Array.from({ length: 5_000 }, (_, i) => [`shop-${i}.example.com`, spans]));
  const text = formatState(timelinesFile, all);
  expect(text.length).toBeLessThan(timelinesFile.maxBytes);
  expect(encodePages(text, true)).not.toBeNull();
  expect(parseState(timelinesFile, text).size).toBeGreaterThanOrEqual(2_000);
});
