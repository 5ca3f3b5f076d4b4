/** Takes the screenshots of the README and of the manual, of a made-up shop: `node test/ui/screenshot.mjs`. */
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { runnerImport } from 'vite';
import { findBrowser } from './browser-path.mjs';

/** Time for the rates, the connections and the charts to arrive. */
const settleMs = 4_000;

const browser = await chromium.launch({ executablePath: findBrowser(), args: ['--no-sandbox', '--disable-gpu'] });
try {
  const page = await browser.newPage({ deviceScaleFactor: 1.25 });
  const { startStandIn } = (await runnerImport(join(import.meta.dirname, 'stand-in.ts'))).module;
  const show = async (situation, takePictures) => {
    const standIn = await startStandIn({ nodes: 6, situation, seed: 1 });
    await page.goto(standIn.url);
    await takePictures().finally(() => standIn.close());
  };
  await show('shop-database', async () => {
    await save(page, 'screenshot.png', 840);
    await page.getByRole('link', { name: 'Open incident' }).click();
    await save(page, 'ui-incident.png', 740);
  });
  await show('shop-leak', async () => {
    await page.getByRole('button', { name: 'Gossip' }).click();
    await save(page, 'ui-overview.png', 840);
    await page.locator('[data-cause=running-out] .item').click();
    await save(page, 'ui-machine.png', 720);
  });
} finally {
  await browser.close();
}

async function save(page, name, height) {
  const path = join(import.meta.dirname, '..', '..', 'docs', name);
  await page.setViewportSize({ width: 1440, height });
  await page.mouse.move(0, 0);
  await page.waitForTimeout(settleMs);
  await page.screenshot({ path });
  process.stdout.write(`${path}\n`);
}
