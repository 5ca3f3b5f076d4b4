/** The Grafana dashboard against one scrape of /metrics/network, which is the scrape that the manual begins with. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

interface Dashboard {
  readonly panels: readonly {
    readonly targets?: readonly { readonly expr: string; readonly legendFormat?: string }[];
  }[];
  readonly templating: { readonly list: readonly { readonly query: string }[] };
}

const matchesOf = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, match = '']) => match);

/** Returns the labels in matchers, in lists such as `by (a, b)`, in legends, and in `label_values`. */
function labelsIn(query: string): string[] {
  const lists = matchesOf(query, /\b(?:by|on|group_left) \(([^)]*)\)/g).flatMap((list) => list.split(', '));
  return [
    ...lists,
    ...[/(\w+)(?:=~?|!=)"/g, /\{\{(\w+)\}\}/g, /, (\w+)\)$/g].flatMap((form) => matchesOf(query, form)),
  ];
}

it('every query of the dashboard names metrics and labels that /metrics/network has', async () => {
  const fleet = await Fleet.start({
    machines: hosts(3, (number) => ({ services: [nginx], settings: { STARLING_LABELS: `zone=zone-${number}` } })),
    policy: { checks: { blog: { url: 'https://host-2:80/' }, shop: { url: 'http://host-3/' } } },
    warmUp: '3m',
  });
  fleet.machine('host-2').service('nginx').certificate = { notBeforeMs: 0, notAfterMs: Date.UTC(2030) };
  // The labels of an incident exist only while a cause has a victim.
  fleet.machine('host-3').cutPower();
  await fleet.run('2m');
  const scrape = [...(fleet.machine('host-1').node.metricsPort?.streamedExposition?.pieces('') ?? [])].join('');
  const labelsOf = (metric: string): string[] =>
    scrape.split('\n').flatMap((line) => (line.startsWith(`${metric}{`) ? matchesOf(line, /[{,](\w+)="/g) : []));

  const file = new URL('../../charts/starling/dashboards/starling.json', import.meta.url);
  const { panels, templating } = JSON.parse(readFileSync(file, 'utf8')) as Dashboard;
  const queries = [
    ...panels.flatMap(({ targets = [] }) => targets.map(({ expr, legendFormat = '' }) => `${legendFormat} ${expr}`)),
    ...templating.list.map(({ query }) => query),
  ];
  const unknown = queries.flatMap((query) => {
    const metrics = matchesOf(query, /\b((?:starling|system)_\w+)\{(?!\{)/g);
    // Prometheus adds the label `job`.
    const known = ['job', ...metrics.flatMap(labelsOf)];
    return [
      ...metrics.filter((metric) => !new RegExp(`^${metric}[{ ]`, 'm').test(scrape)),
      ...labelsIn(query).flatMap((label) => (known.includes(label) ? [] : `${label} of ${metrics.join()}`)),
    ];
  });
  expect(queries.length).toBeGreaterThan(30);
  expect([...new Set(unknown)]).toEqual([]);
});
