/** Stores the timelines of sites and hands them on, so that a restarted or new node shows the same last hour as its peers. */
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { SiteTimelines, SpansBySite } from './site-timelines.ts';
import { quorumOf } from './slot-merge.ts';
import { maxSpans, type RequestHarm, type Span } from './timeline.ts';

interface StoredSpan extends Omit<Span, 'harms'> {
  readonly harms: Readonly<Record<string, RequestHarm>>;
}

interface StoredTimeline {
  readonly name: string;
  readonly spans: readonly StoredSpan[];
}

/** This size holds an outage of each of 2,000 sites. Beyond this size, the longest timelines are left out. */
const maxTimelineBytes = 1_000_000;
const share = { type: 'number', minimum: 0, maximum: 1 } as const;
const spanSchema = stored.object({
  fromMs: stored.time,
  untilMs: stored.time,
  probedShare: stored.orNull(share),
  harms: stored.map(stored.object({ share, isSlow: stored.boolean, isShared: stored.boolean })),
});

export const timelinesFile: StateDeclaration<SpansBySite, readonly StoredTimeline[]> = {
  name: 'site-timelines.json',
  maxBytes: 2 ** 20,
  content: 'timelines of sites',
  hasMeasurements: true,
  schema: stored.list(stored.object({ name: stored.text, spans: stored.list(spanSchema) })),
  toStored: (timelines) => {
    let bytes = 0;
    return [...timelines]
      .map(([name, spans]) => ({ name, spans: spans.map(toStoredSpan) }))
      .sort((a, b) => a.spans.length - b.spans.length)
      .filter((timeline) => (bytes += Buffer.byteLength(JSON.stringify(timeline))) <= maxTimelineBytes);
  },
  fromStored: (timelines) => new Map(timelines.map(({ name, spans }) => [name, spans.slice(-maxSpans).map(toSpan)])),
};

function toStoredSpan({ fromMs, untilMs, probedShare, harms }: Span): StoredSpan {
  return {
    fromMs: Math.max(0, Math.round(fromMs)),
    untilMs: Math.max(0, Math.round(untilMs)),
    probedShare,
    harms: Object.fromEntries(harms),
  };
}

function toSpan(span: StoredSpan): Span {
  return { ...span, harms: new Map(Object.entries(span.harms)) };
}

export async function keepTimelines(
  context: FeatureContext & Needs<'handOver'>,
  timelines: SiteTimelines,
): Promise<void> {
  const current = (): SpansBySite => timelines.allSpans;
  const adopt = (copies: readonly SpansBySite[]): void =>
    timelines.adopt(copies, context.clock.now().wallMs, quorumOf(context.network));
  const state = await context.state(timelinesFile);
  if (state.loaded !== null) adopt([state.loaded]);
  state.track(current);
  context.handOver(timelinesFile, { current, adopt, isMergedAfterSplit: true });
}
