/** Follows two pages of the manual, from which this story takes its page of metrics, label, command and rule. */
import { expect } from 'vitest';
import { parse } from 'yaml';
import { sectionOf } from '../support/manual-sections.ts';
import { runCommand } from './rig/command-line.ts';
import { RecordedEngine } from './rig/docker.ts';
import type { Machine } from './rig/machine.ts';
import { story } from './rig/story.ts';

const manual =
  sectionOf('telemetry/own-numbers.md', 'Containers and pods') +
  sectionOf('monitor/rules.md', 'Alert on your own numbers');
const [page = '', compose = '', policy = ''] = Array.from(manual.matchAll(/^```\w+\n(.*?)^```/gms), ([, text]) => text);
const command = /^ {4}starling (history .*)/m.exec(manual)?.[1]?.split(' ') ?? [];

let engine: RecordedEngine;
const prepare = (machine: Machine): void => void (engine = new RecordedEngine(machine, 'deploy'));
const settings = { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' };

story(
  'one label gives a container a chart and an alert, which continue across deployments',
  {
    machines: [
      { name: 'pi', isSender: true },
      { name: 'nas', settings: { ...settings, STARLING_EXPORT_APP_METRICS: 'true' }, prepare },
    ],
  },
  async ({ fleet, starling, expectMessages }) => {
    const firstSeenMs = new Map<string, number>();
    let length = '218';
    // Each container counts two orders a second from its first request.
    engine.pages.set('web:8000/metrics', (container) => {
      if (!firstSeenMs.has(container)) firstSeenMs.set(container, fleet.nowMs);
      return page
        .replace('218', length)
        .replace('5120', String((fleet.nowMs - (firstSeenMs.get(container) ?? 0)) / 500));
    });
    engine.labels.set(
      'web',
      (parse(compose) as { services: { web: { labels: Record<string, string> } } }).services.web.labels,
    );
    engine.labels.set('db', { 'starling.metrics': 'db:9121' });
    await fleet.run('4m');
    // Virtual time stands still during a command, so the command can only ask its own machine.
    expect((await runCommand(fleet.machine('nas'), [...command, 'nas'])).output).toMatch(/^shop\/web .*218/m);
    const chart = (metric: string) =>
      fleet.api('getSeries', { query: { metric, by: 'service', from: '10m', statistic: 'max' }, from: 'pi' });
    const orders = await chart('orders_total');
    expect(orders.lines[0]?.values.at(-2)).toBeCloseTo(2, 1);
    expect(await fleet.machine('nas').node.metricsPort?.registry.metrics()).toMatch(
      /^queue_length\{service="shop\/web",starling_replica="[^"]+"\} 218$/m,
    );
    expect(JSON.stringify(await fleet.api('listNodes'))).not.toContain('queue_length');
    expect((await starling('doctor')).output).toMatch(
      /metrics of shop\/db.*must begin with a port.*Correct the label/s,
    );

    await fleet.api('addMark', { query: { text: 'while the queue is long' } });
    await fleet.apply(parse(policy) as object);
    await expectMessages([/queue_length.*shop\/web.* 218/], '3m');
    const [incident] = (await fleet.api('listWholeIncidents')).incidents;
    const { report } = await fleet.api('getIncidentReport', { params: { id: incident?.id ?? '' } });
    expect(report).toMatchObject({
      rows: [{ name: 'shop/web' }],
      series: [{ metric: 'queue_length', threshold: expect.any(Number) as number }],
      charts: [],
    });
    expect(report.events.filter(({ type }) => type === 'change')).toEqual([]);
    engine.labels.delete('db');
    engine.play(5_000);
    await fleet.run('3m');
    expect(firstSeenMs.size).toBeGreaterThan(2);
    expect(fleet.takeTexts()).toEqual([]);
    expect((await starling('doctor')).output).not.toContain('metrics of');
    const { lines } = await chart('queue_length');
    expect(lines).toMatchObject([{ name: 'shop/web', series: 1 }]);
    expect(lines[0]?.values.slice(-6, -1)).toEqual(Array(5).fill(218));
    length = '3';
    await expectMessages([/^Resolved/], '3m');
  },
);

const placements = { 'on one machine': [3, 0, 0], 'on three machines': [1, 1, 1] };
for (const [placement, counts] of Object.entries(placements)) {
  const lengths = [60, 60, 60];
  const engines: RecordedEngine[] = [];
  const machines = counts.map((count, index) => ({
    name: `host-${index + 1}`,
    isSender: index < 2,
    settings,
    prepare: (machine: Machine): void => {
      const own = new RecordedEngine(machine, 'deploy');
      if (count > 0) own.labels.set('web', { 'starling.metrics': '8000' });
      own.pages.set('web:8000/metrics', () => `queue_length ${lengths[index]}\n`);
      engines[index] = own;
    },
  }));

  story(
    `three replicas ${placement} that report one queue are not added up, and send one message`,
    { machines, policy: parse(policy) as object },
    async ({ fleet, expectMessages }) => {
      for (let running = 1; running < (counts[0] ?? 0); running++) engines[0]?.addReplica('web');
      await fleet.run('3m');
      const lastValues = async (query: Record<string, string>) => {
        const { lines } = await fleet.api('getSeries', { query: { metric: 'queue_length', from: '3m', ...query } });
        return lines.map(({ values }) => values.at(-2));
      };
      expect(await lastValues({ by: 'service' })).toEqual([60]);
      expect(await lastValues({ by: 'machine,labels' })).toEqual([60, 60, 60]);
      expect(await lastValues({ by: 'service', combine: 'sum' })).toEqual([180]);
      expect(fleet.takeTexts()).toEqual([]);

      // The machines scrape at different times.
      const changeLength = async (length: number): Promise<void> => {
        for (const index of lengths.keys()) {
          lengths[index] = length;
          await fleet.run('20s');
        }
      };
      await changeLength(218);
      await expectMessages([/queue_length\{service="shop\/web"\} is \d+/], '2m');
      await changeLength(3);
      await expectMessages([/^Resolved/], '3m');
    },
  );
}
