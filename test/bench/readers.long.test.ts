/** Stalled readers, a large history and silent machines, at a real node and its gateway among 1,000 played machines. */
import { execFile, execFileSync } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { earlyAnswerHeader, type NodesResponse } from '@starling/contract';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { gatewayLimits } from '../../services/gateway/src/gateway-limits.ts';
import { metricsPortLimits } from '../../services/http/src/metrics-port.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../processes/ui/browser.ts';
import { inSite } from './doors/site.mjs';

interface Site {
  readonly node: { readonly pid: number };
  readonly gateway: { readonly pid: number; readonly url: string };
  readonly settings: { readonly STARLING_METRICS_LISTEN: string };
}

const machines = 1_000;
const memoryCap = `--data=${2 ** 30}`;
let site: Site;
let closeSite = (): void => undefined;
let ended: Promise<unknown>;

beforeAll(async () => {
  site = await new Promise<Site>((resolve, reject) => {
    ended = inSite({ machines }, (opened: Site) => {
      resolve(opened);
      return new Promise<void>((close) => (closeSite = close));
    }).catch(reject);
  });
  for (const { pid } of [site.node, site.gateway]) execFileSync('prlimit', [`--pid=${pid}`, memoryCap, '--cpu=180']);
}, 600_000);

afterAll(() => {
  closeSite();
  return ended;
});

/** Runs a command, which is killed after two seconds of CPU time. Rejects unless the exit code is 0. */
async function starling(...args: string[]): Promise<string> {
  const command = [process.execPath, join(import.meta.dirname, '../../services/cli/bin/starling.mjs'), ...args];
  const capped = [memoryCap, '--cpu=2', ...command, '--url', site.gateway.url];
  return (await promisify(execFile)('prlimit', capped, { maxBuffer: 2 ** 24 })).stdout;
}

/** Resolves when the answer has begun. The client never reads that answer. */
async function stall(url: string, headers = ''): Promise<Socket> {
  const { hostname, port, host, pathname } = new URL(url);
  const client = connect(Number(port), hostname).on('error', () => undefined);
  onTestFinished(() => void client.destroy());
  client.write(`GET ${pathname} HTTP/1.1\r\nHost: ${host}\r\n${headers}\r\n`);
  await new Promise((resolve) => client.once('readable', resolve));
  return client;
}

it('starling history draws all machines within its cap on CPU time', async () => {
  expect((await starling('history', '--since', '24h')).match(/^machine-/gm)?.length).toBeGreaterThan(0.98 * machines);
});

it('the list of nodes has the key of every machine', async () => {
  const { keys = {} } = (await (await fetch(`${site.gateway.url}/v1/nodes`)).json()) as NodesResponse;
  expect(Object.values(keys).filter((key) => /^[0-9a-f]{32}$/.test(key ?? ''))).toHaveLength(machines);
});

it.skipIf(browserSkipReason !== '')('the page Metrics draws before silent machines have answered', async () => {
  const browser = await launchBrowser();
  onTestFinished(() => closeBrowser(browser));
  let onDrawn = (): void => undefined;
  const wasDrawn = new Promise<void>((resolve) => (onDrawn = resolve));
  // A request that waits for all machines gets no answer before the chart is drawn.
  const { page, complaints } = await openPage(browser, `${site.gateway.url}/?page=metrics`, {
    before: (tab) =>
      tab.route(/\/v1\/series/, async (route) => {
        if (!(earlyAnswerHeader in route.request().headers())) await wasDrawn;
        await route.continue();
      }),
  });
  await page.locator('[data-line^="machine-"]').first().waitFor();
  await page.getByText('(waiting for an answer)').waitFor();
  onDrawn();
  await page.getByText('(no answer in time)').waitFor();
  expect(complaints).toEqual([]);
});

it('a scrape is answered beside more scrapes that never read than the node has places', async () => {
  const url = `http://${site.settings.STARLING_METRICS_LISTEN}/metrics/network`;
  for (let count = 0; count <= metricsPortLimits.maxExpositions; count++)
    await stall(url, 'X-Prometheus-Scrape-Timeout-Seconds: 60\r\n');
  const answer = await fetch(url, { headers: { 'x-prometheus-scrape-timeout-seconds': '30' } });
  expect((await answer.text()).match(/^system_memory_utilization_ratio\{/gm)).toHaveLength(machines);
});

it('a command is answered beside more clients that never read than the gateway has places', async () => {
  for (let count = 0; count <= gatewayLimits.maxTargetRequests; count++) await stall(`${site.gateway.url}/v1/nodes`);
  expect(await starling('silence', 'real', '--for', '2h')).toContain('real');
  expect(await (await fetch(`${site.gateway.url}/v1/silences`)).json()).toMatchObject({ silences: [{ node: 'real' }] });
});
