/** A measured program. It joins Starling's network, or serves its registry as the README of prom-client shows. */
import { createServer } from 'node:http';
import { gzipSync } from 'node:zlib';
import { Gauge, Registry } from 'prom-client';
import type { Network } from '../../../services/network/src/library/api.ts';
import { addRequestHistogram } from '../../../services/network/src/snapshots/registry.fixture.ts';
import { joinNetwork } from '../peers/starling.mjs';
import { type GaugeSeries, planSeries } from './series.ts';

export interface ProgramOptions {
  readonly contender: string;
  readonly trial: 'live' | 'scraped';
  readonly series: number;
  readonly installation: string;
  readonly folder: string;
  readonly host: string;
  readonly pagePort: number;
}

const requests = { earlier: 20_000, each: 100, intervalMs: 5_000 };

const options = JSON.parse(process.argv[2] ?? '') as ProgramOptions;
const { gauges, routes } = planSeries(options.series);
const registry = new Registry();
if (routes > 0) {
  const observe = addRequestHistogram(registry, routes, Math.random);
  observe(requests.earlier);
  setInterval(() => observe(requests.each), requests.intervalMs);
}

if (options.contender === 'starling') {
  const network: Network = await joinNetwork(options);
  // Starling reads a registry only at the pace of a scrape, so a live number needs `metric`.
  if (options.trial === 'live')
    for (const { name, labels, read } of gauges) network.metric(name, { type: 'gauge', attributes: labels }, read);
  else register(gauges);
  if (registry.getMetricsAsArray().length > 0) network.metricsFrom(registry);
} else {
  register(gauges);
  servePage(options.contender === 'prometheus-gzip');
}

function register(all: readonly GaugeSeries[]): void {
  for (const [name, series] of Map.groupBy(all, (gauge) => gauge.name))
    new Gauge({
      name,
      help: 'A number of the benchmark',
      labelNames: Object.keys(series[0]?.labels ?? {}),
      registers: [registry],
      collect() {
        for (const { labels, read } of series) this.set(labels, read());
      },
    });
}

function servePage(isCompressed: boolean): void {
  // By default, Node.js would close the connection between two scrapes.
  createServer({ keepAliveTimeout: 60_000 }, async (_, response) => {
    const page = await registry.metrics();
    response.setHeader('content-type', registry.contentType);
    if (isCompressed) response.setHeader('content-encoding', 'gzip');
    response.end(isCompressed ? gzipSync(page) : page);
  }).listen(options.pagePort, options.host);
}
