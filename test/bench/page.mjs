/**
 * What the web UI costs in a real browser: bytes until the first screen is drawn, CPU time to open the page of a machine, and
 * CPU time while the first screen or the page of a machine stays open.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { chromium } from 'playwright-core';
import { findBrowser } from '../processes/ui/browser-path.mjs';
import { startStandIn } from '../processes/ui/stand-in.ts';
import { skipPart } from './skip.mjs';

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

export async function measure({ quick }) {
  const executablePath = findBrowser();
  if (executablePath === undefined) return skipPart('no Chromium here; apt-get install chromium');
  const standIn = await startStandIn({ nodes: 6, situation: 'four-faults', seed: 1 });
  const tenNodes = await startStandIn({ nodes: 10, situation: 'healthy', seed: 1 });
  const browser = await chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'],
  });
  try {
    const runs = [];
    for (let i = 0; i < (quick ? 1 : 5); i++) runs.push(await visit(browser, standIn.url));
    const times = runs.map(({ cpuMs }) => cpuMs).sort((a, b) => a - b);
    const [{ files }] = runs;
    return [
      {
        name: 'first load of the page, with the graph',
        value:
          files.reduce((sum, file) => sum + gzipSync(readFileSync(pathOf(`../../ui/dist${file}`))).length, 0) / 1_000,
        unit: 'kB',
        atMost: 295,
        from: `${files.length} files, gzip`,
      },
      {
        name: 'CPU to open the page of a machine for the first time',
        value: times[times.length >> 1],
        unit: 'ms',
        atMost: 200,
        from: `main thread, until its charts are drawn; median of ${times.map(Math.round).join(', ')}`,
      },
      {
        name: 'CPU of an open first screen with ten nodes',
        value: 100 * (await coreShareOf(browser, tenNodes.url, quick ? 500 : 30_000)),
        unit: '%',
        atMost: 10,
        from: 'of a core; all processes of the browser, without a graphics card, while it plays the gossip',
      },
      {
        name: 'CPU of the open page of a machine',
        value: 100 * (await coreShareOf(browser, tenNodes.url, quick ? 500 : 30_000, openMachine)),
        unit: '%',
        atMost: 10,
        from: 'of a core; all processes of the browser, while it verifies each record',
      },
    ];
  } finally {
    await browser.close();
    await standIn.close();
    await tenNodes.close();
  }
}

async function openMachine(page) {
  await page.getByTestId('node-row').first().click();
  await page.locator('[data-verdict=verified]').waitFor();
}

/** Returns the CPU time of the whole browser as a share of the duration, after a warm-up of half that duration. */
async function coreShareOf(browser, url, durationMs, navigate) {
  const session = await browser.newBrowserCDPSession();
  const cpuMs = async () =>
    (await session.send('SystemInfo.getProcessInfo')).processInfo.reduce(
      (sum, { cpuTime }) => sum + 1_000 * cpuTime,
      0,
    );
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(url);
  await page.getByTestId('gossip-graph').waitFor();
  await navigate?.(page);
  await page.waitForTimeout(durationMs / 2);
  const beforeMs = await cpuMs();
  await page.waitForTimeout(durationMs);
  const usedMs = (await cpuMs()) - beforeMs;
  await page.close();
  return usedMs / durationMs;
}

/** With an empty cache. */
async function visit(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' });
  const paths = ['/index.html'];
  page.on('request', (request) => request.url().includes('/assets/') && paths.push(new URL(request.url()).pathname));
  await page.goto(url);
  await page.locator('[data-testid=gossip-graph] canvas').waitFor();
  const files = [...paths];
  const session = await page.context().newCDPSession(page);
  // Unlike the time of day, the time of the thread does not count what else runs on the machine.
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const totalMs = async () =>
    1_000 * (await session.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration').value;
  await page.evaluate(drawn, '.vis-network canvas');
  const beforeMs = await totalMs();
  // Playwright's own clicks and waits search the page, which would count too.
  await page.evaluate(() => globalThis.document.querySelector('[data-testid=node-row]').click());
  await page.evaluate(drawn, '[data-title=Network] canvas');
  const cpuMs = (await totalMs()) - beforeMs;
  await page.close();
  return { files, cpuMs };
}

/** Runs in the page. */
async function drawn(selector) {
  const { document, requestAnimationFrame } = globalThis;
  while (document.querySelector(selector) === null) await new Promise((resolve) => setTimeout(resolve, 20));
  await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
}
