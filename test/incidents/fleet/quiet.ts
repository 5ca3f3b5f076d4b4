import { eventually } from '../../support/eventually.js';
import { sumOfMetric } from '../../support/exposition.js';
import type { Fleet } from './fleet.js';
import type { Host } from './host.js';

/** A series of the host's own /metrics. A scrape causes no live samples. */
export async function scrape({ address, namespace }: Host, name: string, labels = ''): Promise<number> {
  const read = `fetch("http://${address}:9742/metrics").then((answer) => answer.text()).then(console.log)`;
  return sumOfMetric(await namespace.run(`${process.execPath} -e '${read}'`), name, labels);
}

/** Waits, without reading the API, until every running host publishes at this interval. */
export async function untilInterval(fleet: Fleet, seconds: number): Promise<void> {
  for (const host of fleet.hosts.filter(({ pid }) => pid !== null)) {
    const hasInterval = async () => (await scrape(host, 'starling_sample_interval_seconds')) === seconds;
    await eventually(`${host.name} publishes every ${seconds} s`, hasInterval, 150_000, 3_000);
  }
}
