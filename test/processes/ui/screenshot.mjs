/**
 * Makes the recording and the three pictures of the documents from a demo: `node test/processes/ui/screenshot.mjs`. It
 * needs ffmpeg, two minutes, and a calm machine, whose CPU usage the pictures show. Arguments go to `starling demo`.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { findBrowser } from './browser-path.mjs';

/** Time for the rates, the connections and the charts to arrive. */
const settleMs = 4_000;
const url = 'http://127.0.0.1:8161';
const root = join(import.meta.dirname, '..', '..', '..');
const program = join(root, 'services', 'cli', 'bin', 'starling.mjs');
const folder = mkdtempSync(join(tmpdir(), 'starling-screenshot-'));
const env = { ...process.env, STARLING_TEST_FOLDER: folder };
const run = promisify(execFile);
const controlDemo = (...args) => run(process.execPath, [program, 'demo', ...args], { env });

const browser = await chromium.launch({ executablePath: findBrowser(), args: ['--no-sandbox', '--disable-gpu'] });
const page = await browser.newPage({ deviceScaleFactor: 1.25 });
page.setDefaultTimeout(120_000);
const demo = spawn(process.execPath, [program, 'demo', '--port', '8161', ...process.argv.slice(2)], { env });
let terminal = '';
demo.stdout.on('data', (text) => (terminal += text));
try {
  await waitForText('Open http');
  await showNetwork();
  await waitForText('The nodes are ready');
  await showIncident();
} finally {
  demo.kill('SIGINT');
  await Promise.all([once(demo, 'exit'), browser.close()]);
  rmSync(folder, { recursive: true });
}

async function waitForText(text) {
  while (!terminal.includes(text)) await once(demo.stdout, 'data');
}

/** Records the live graph while node-7 dies and node-11 joins. The start of the new node's process is left out. */
async function showNetwork() {
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto(url);
  await page.getByRole('link', { name: 'Network', exact: true }).click();
  await page.getByTestId('arrivals').waitFor();
  await page.getByRole('button', { name: /^Pause/ }).click();
  await save('ui-network.png', 900);
  await page.getByRole('button', { name: /^Resume/ }).click();
  await page.setViewportSize({ width: 1280, height: 760 });
  await page.mouse.move(0, 0);
  await page.waitForTimeout(1_000);
  const death = await record('death', async () => {
    await page.waitForTimeout(settleMs);
    await controlDemo('kill', 'node-7');
    await page.locator('[data-machine=node-7] .failed').first().waitFor();
    await page.waitForTimeout(settleMs);
  });
  await controlDemo('add');
  await page.locator('[data-machine=node-11]').waitFor({ state: 'attached' });
  const arrival = await record('arrival', () => page.waitForTimeout(2 * settleMs));
  await Promise.all([controlDemo('start', 'node-7'), writeRecording([...death, ...arrival])]);
}

async function showIncident() {
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.goto(url);
  await page.getByText(/^([4-9]) of \1 work$/).waitFor();
  await controlDemo('hang', 'database');
  await page.locator('[data-cause=service-waiting] .victim strong').nth(1).waitFor();
  await page.locator('[data-box][data-mark=cause]').waitFor();
  await save('screenshot.png', 900);
  await page.getByRole('link', { name: 'Report' }).first().click();
  await save('ui-incident.png', 740);
}

/** Saves the frames that the browser draws during `action`, and returns their entries for ffmpeg's format `concat`. */
async function record(name, action) {
  const session = await page.context().newCDPSession(page);
  const times = [];
  session.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    writeFileSync(join(folder, `${name}-${times.length}.png`), Buffer.from(data, 'base64'));
    times.push(metadata.timestamp);
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined);
  });
  await session.send('Page.startScreencast', { format: 'png', maxWidth: 1280 });
  await action();
  await session.detach();
  return times.slice(1).map((time, i) => `file ${name}-${i}.png\nduration ${Math.max(0.01, time - times[i])}\n`);
}

async function writeRecording(frames) {
  const list = join(folder, 'frames.txt');
  writeFileSync(list, frames.join(''));
  const filter = 'fps=10,split[a][b];[a]palettegen=96[p];[b][p]paletteuse=dither=none';
  const path = join(root, 'docs', 'recording.gif');
  await run('ffmpeg', ['-v', 'error', '-y', '-f', 'concat', '-i', list, '-vf', filter, path]);
  process.stdout.write(`${path}\n`);
}

async function save(name, height) {
  const path = join(root, 'docs', name);
  await page.setViewportSize({ width: 1440, height });
  await page.mouse.move(0, 0);
  await page.waitForTimeout(settleMs);
  await page.screenshot({ path });
  process.stdout.write(`${path}\n`);
}
