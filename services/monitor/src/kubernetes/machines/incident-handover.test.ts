import { incidentIdOf } from '@starling/contract';
import { expect, it } from 'vitest';
import { completeFinding } from '../../core/findings/finder.js';
import type { LoggedIncident } from '../../core/incidents/incident.js';
import { incidentsToAdopt, summariesOf } from './incident-handover.js';

const nowMs = 1_800_000_000_000;

function outage(name: string, hoursAgo: number, severity: 'warning' | 'critical' = 'critical'): LoggedIncident {
  const subject = { type: 'network' as const, nodes: [], name };
  const draft = { subject, cause: 'check-down', id: `check:${name}`, severity, text: 'down: HTTP status 502' };
  const finding = completeFinding(draft, { nameOf: String });
  const startMs = nowMs - hoursAgo * 3_600_000;
  const times = { id: incidentIdOf(finding.key, startMs), startMs, lastMs: startMs + 60_000 };
  return { ...times, outcome: 'resolved', source: 'observed', finding, steps: [], toldTitle: `${name} is down` };
}

const shop = summariesOf([outage('shop', 2)]);

it('a node adopts an incident once, and only if two nodes have it or only one other node runs', () => {
  const adopted = incidentsToAdopt([shop, shop, []], [], nowMs);
  expect(adopted).toEqual([{ ...outage('shop', 2), source: 'recorded' }]);
  expect(incidentsToAdopt([shop, shop], adopted, nowMs)).toEqual([]);
  expect(incidentsToAdopt([[...shop, ...shop], []], [], nowMs)).toEqual([]);
  expect(incidentsToAdopt([shop], [], nowMs)).toEqual(adopted);
  expect(incidentsToAdopt([summariesOf([outage('shop', -1)])], [], nowMs)).toEqual([]);
});

it('the summaries of a long log are limited, and warnings push out no outage', () => {
  const warnings = Array.from({ length: 1_100 }, (_, i) => outage(`${'long'.repeat(5)}-${i}`, 1, 'warning'));
  const ended = summariesOf([...warnings, outage('shop', 500), { ...outage('blog', 1), outcome: 'open' }]);
  expect(ended.map(({ name }) => name).filter((name) => !name.startsWith('long'))).toEqual(['shop']);
  expect(ended).toHaveLength(1_000);
});
