import { expect, it } from 'vitest';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import type { LoggedIncident } from '../../core/incidents/incident.ts';
import { completeFinding } from '../../core/findings/finder.ts';
import { Graph } from '../../core/causes/graph.ts';
import { EvidenceCollector } from './collector.ts';

function collectorOf(count: number, outcome: 'open' | 'resolved') {
  const startMs = 1_800_000_000_000;
  const now = { wallMs: startMs, monotonicMs: 0 };
  const logged = Array.from({ length: count }, (_, i): LoggedIncident => {
    const draft = { subject: 'a', id: `queue:${i}`, cause: 'queue', severity: 'warning', text: 'is long' } as const;
    const finding = completeFinding(draft, { nameOf: String });
    return { id: draft.id, outcome, source: 'observed', startMs, lastMs: startMs, finding, steps: [] };
  });
  const context = {
    ...contextOf({ self: { id: 'a' }, clock: { now: () => now } }),
    loggedIncidents: () => logged,
    lastGraph: () => new Graph({ nodes: [] }, []),
    history: async () => [],
    checkResults: unused,
    siteTimeline: unused,
  };
  const readIds: string[] = [];
  const collector = new EvidenceCollector(
    context,
    { changesOf: ({ id }) => (readIds.push(id), []), messagesOf: () => [] },
    { loaded: null, track: () => undefined, save: async () => undefined },
  );
  const readsWithin = async (seconds: number) => {
    for (let passed = 0; passed < seconds; passed += 10) {
      await collector.tick();
      now.wallMs += 10_000;
      now.monotonicMs += 10_000;
    }
    return readIds.splice(0).sort();
  };
  return { ids: logged.map(({ id }) => id).sort(), readsWithin };
}

it('25 open incidents are each read at their start, and then take turns twice a minute', async () => {
  const { ids, readsWithin } = collectorOf(25, 'open');
  expect(await readsWithin(70)).toEqual(ids);
  expect(await readsWithin(25 * 30)).toEqual(ids);
});

it('an ended incident is read for the last time when its charts are complete', async () => {
  const { ids, readsWithin } = collectorOf(1, 'resolved');
  await readsWithin(240);
  expect(await readsWithin(10)).toEqual(ids);
  expect(await readsWithin(600)).toEqual([]);
});
