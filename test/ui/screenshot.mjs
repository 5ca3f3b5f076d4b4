/**
 * Takes the screenshots of the manual. With an address, it takes docs/screenshot.png for the README, of real nodes:
 *
 *     npm start -- --nodes 6 &
 *     npx starling kill node-6 && npx starling mark "deploy 42" && npx starling kill shop
 *     node test/ui/screenshot.mjs http://127.0.0.1:8080
 *
 * Without an address, it takes the screenshots of docs/start/web-ui.md, of a made-up shop.
 */
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { runnerImport } from 'vite';
import { findBrowser } from './browser-path.mjs';

const [url] = process.argv.slice(2);
/** Time for the rates, the connections and the charts to arrive. */
const settleMs = 4_000;

const browser = await chromium.launch({ executablePath: findBrowser(), args: ['--no-sandbox', '--disable-gpu'] });
try {
  const page = await browser.newPage({ deviceScaleFactor: 1.5 });
  if (url === undefined) await showShop(page);
  else {
    await page.goto(url);
    await page.getByTestId('graph-legend').waitFor();
    await save(page, 'screenshot.png', 720);
  }
} finally {
  await browser.close();
}

async function showShop(page) {
  const { startStandIn } = (await runnerImport(join(import.meta.dirname, 'stand-in.ts'))).module;
  const standIn = await startStandIn({ nodes: 6, situation: 'shop-bad-day', seed: 1 });
  try {
    await page.goto(standIn.url);
    await page.getByTestId('graph-legend').waitFor();
    await save(page, 'ui-overview.png', 880);
    await page.locator('[data-cause=running-out] button').click();
    await save(page, 'ui-machine.png', 640);
    await page.getByRole('link', { name: 'Incidents' }).click();
    await page.getByRole('link', { name: '/srv/data' }).click();
    await save(page, 'ui-incident.png', 560);
  } finally {
    await standIn.close();
  }
}

async function save(page, name, height) {
  const path = join(import.meta.dirname, '..', '..', 'docs', name);
  await page.setViewportSize({ width: 1280, height });
  await page.mouse.move(0, 0);
  await page.waitForTimeout(settleMs);
  await page.screenshot({ path });
  process.stdout.write(`${path}\n`);
}
