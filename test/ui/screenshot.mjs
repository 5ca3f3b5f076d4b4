/**
 * Takes the screenshot in the README, docs/screenshot.png, of real nodes:
 *
 *     npm start -- --nodes 8 &
 *     npx starling kill node-7 && npx starling kill shop
 *     node test/ui/screenshot.mjs [url] [light | dark]
 */
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { findBrowser } from './browser-path.mjs';

const [url = 'http://127.0.0.1:8080', colorScheme = 'light'] = process.argv.slice(2);
const path = join(import.meta.dirname, '..', '..', 'docs', 'screenshot.png');
/** Time for the rates and the connections to arrive, milliseconds. */
const settleMs = 8_000;

const browser = await chromium.launch({ executablePath: findBrowser(), args: ['--no-sandbox'] });
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 640 }, deviceScaleFactor: 1.5, colorScheme });
  await page.goto(url);
  await page.getByTestId('graph-legend').waitFor();
  await page.waitForTimeout(settleMs);
  await page.screenshot({ path });
} finally {
  await browser.close();
}
process.stdout.write(`${path}\n`);
