import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { reportedLimits } from '../../services/gossip/src/limits.ts';
import { findingsPage } from './findings.ts';
import { httpApiPage } from './http-api.ts';
import { messagesText } from './messages.ts';
import { alertRules, chartCauses, dashboards } from './monitoring.ts';
import { protocolLimitsPage } from './protocol-limits.ts';
import { recordsPage } from './record-kinds.ts';
import { alerts, metricsPage, rulesPage, settingsPage } from './tables.ts';

const folder = join(import.meta.dirname, '..', '..', 'docs');

it.each<[string, () => string | Promise<string>]>([
  ['reference/settings.md', settingsPage],
  ['reference/metrics.md', metricsPage],
  ['reference/rules.md', rulesPage],
  ['reference/findings.md', findingsPage],
  ['reference/messages.txt', messagesText],
  ['reference/http-api.md', httpApiPage],
  ['../spec/limits.md', protocolLimitsPage],
  ['../spec/records.md', recordsPage],
  ['monitoring/alerts.yaml', alertRules],
  ['../charts/starling/causes.yaml', chartCauses],
  ['../charts/starling/dashboards/starling.json', dashboards.fleet],
  ['../charts/starling/dashboards/starling-internals.json', dashboards.internals],
])('docs/%s is what the code generates', async (name, generate) => {
  const path = join(folder, name);
  const current = await generate();
  if (process.env['STARLING_WRITE_DOCUMENTS'] === '1') writeFileSync(path, current);
  expect(readFileSync(path, 'utf8') === current, 'run npm run docs, and look at what changed').toBe(true);
});

it.each(Object.entries(dashboards))('each panel of the dashboard %s has an id of its own', (_, generate) => {
  const { panels } = JSON.parse(generate()) as { readonly panels: readonly { readonly id?: number }[] };
  expect(new Set(panels.flatMap(({ id }) => id ?? [])).size).toBe(panels.length);
});

describe('docs/reference/alerts.md', () => {
  const runbook = readFileSync(join(folder, 'reference', 'alerts.md'), 'utf8');

  it('has a section for every alert, in order', () => {
    const sections = [...runbook.matchAll(/^#+ (Starling\w+)$/gm)].map(([, name]) => name);
    expect(sections).toEqual(alerts.map(({ alert }) => alert));
  });

  it.each(alerts)('states the severity and the delay of $alert', ({ alert, severity, for: duration }) => {
    const severityText = severity.includes('$labels.severity') ? 'that of the finding' : severity;
    const delayText = duration === '0m' ? 'at once' : `after ${duration.replace(/m$/, ' min')}`;
    expect(runbook).toContain(`## ${alert}\n\nSeverity: ${severityText}. Fires ${delayText}.\n`);
  });

  it('explains only limits that are reported', () => {
    const [, advice = ''] = /^#+ StarlingLimitReached$([^]*?)^#/m.exec(runbook) ?? [];
    const named = [...advice.matchAll(/`((?:max|antiEntropy)[A-Za-z]+)`/g)].map(([, name]) => name);
    expect(named.length).toBeGreaterThan(0);
    expect(named.filter((name) => !(reportedLimits as readonly (string | undefined)[]).includes(name))).toEqual([]);
  });
});
