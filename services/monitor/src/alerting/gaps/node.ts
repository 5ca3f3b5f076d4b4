/**
 * Keeps the one list of what is watched, what is not, and whether messages get out. Without the list, a node that has
 * lost its sight would be as silent as a node that sees no fault.
 *
 * The reading node derives each gap from records, metrics and findings that it already has (sources.ts), and only when
 * somebody asks. A gap has a subject, a named reason, a start and a remedy:
 *
 *     shop.example on web-1: a part of the configuration is closed to Starling. Let the node's user read its files.
 *
 * Only the node that has watched a subject knows that the subject is lost. It marks the gap in its record
 * (services/telemetry/src/records/blind-spots.ts, traffic/entrances/site-losses.ts), and every node makes one warning of the marked gaps that have
 * one reason (findings.ts). A new reason is one row of `gapReasons` in the contract.
 */
import { groupBy } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import { gapReasonOf, countGaps } from '@starling/monitor/api';
import { type SightMemory, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { NoSettings } from '@starling/telemetry/feature';
import type { Provider } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { Coverage, coverageHandlers, type CoverageSources } from './coverage.ts';
import { sightFindings } from './findings.ts';
import type { Gap } from './gap.ts';
import { derived } from '../../platform/derived.ts';

export const sightFile: StateDeclaration<SightMemory> = {
  name: 'sight.json',
  maxBytes: 65_536,
  content: 'sources that this node has watched',
  schema: stored.object({
    watched: stored.list(stored.text),
    spots: stored.list(
      stored.object(
        { what: stored.text, reason: stored.text },
        { reasonName: stored.text, sinceMs: stored.time, isLost: stored.boolean },
      ),
    ),
  }),
};

/** Changes within this time are saved together. */
const saveDelayMs = 30_000;

type OwnNeeds = Needs<'policy' | 'findings' | 'registry' | 'startBlindSpots'> & Pick<CoverageSources, 'countExpected'>;

interface Offers {
  /** Returns the number of gaps that `starling doctor` shows. */
  readonly gapCount: () => number;
}

export const coverageFeature: Provider<NoSettings, OwnNeeds, Offers> = {
  fallbacks: { gapCount: () => 0 },
  async start(context) {
    const { network, policy, findings, countExpected, clock, scheduler, self } = context;
    const state = await context.state(sightFile);
    let isSaveDue = false;
    const onChange = (): void => {
      if (isSaveDue) return;
      isSaveDue = true;
      scheduler.after(saveDelayMs, () => {
        isSaveDue = false;
        return state.save();
      });
    };
    const isAccepted = (reasonName: string): boolean => gapReasonOf(reasonName).class === 'accepted';
    state.track(context.startBlindSpots({ clock, scheduler, onChange, isAccepted }, state.loaded));
    const sources: CoverageSources = {
      network,
      policy,
      findings,
      countExpected,
      authorities: () => self.certificate().authorities ?? [],
    };
    let scraped = { atMs: Number.NEGATIVE_INFINITY, gaps: [] as readonly Gap[] };
    addGapMetrics(context.registry, () => {
      // The metrics of one scrape share one computation.
      const atMs = clock.now().monotonicMs;
      if (atMs - scraped.atMs > 1_000) scraped = { atMs, gaps: new Coverage(sources).gaps(self.id) };
      return scraped.gaps;
    });
    return {
      findings: derived(sightFindings),
      handlers: coverageHandlers(sources),
      offers: { gapCount: () => countGaps(new Coverage(sources).describe()) },
    };
  },
};

export function addGapMetrics(registry: Registry, gaps: () => readonly Gap[]): void {
  const add = (name: string, help: string, isCounted: (gap: Gap) => boolean): void => {
    const read = (): Record<string, number> =>
      Object.fromEntries(
        [...groupBy(gaps().filter(isCounted), ({ reason }) => reason)].map(([reason, { length }]) => [reason, length]),
      );
    addScrapedMetric(registry, { name, help, label: 'reason', read });
  };
  add('starling_gaps', 'What is not watched on this machine, in a cluster or in the network, by reason', () => true);
  add(
    'starling_gaps_failing',
    'The gaps that were watched before, or that keep messages from getting out, by reason',
    ({ state }) => state === 'failing',
  );
}
