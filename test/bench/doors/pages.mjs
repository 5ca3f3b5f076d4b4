/** The pages of the web UI as doors. The two files pages.ts choose the component of each page. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from 'playwright-core';
import { root } from '../../../scripts/setup.ts';
import { findBrowser } from '../../processes/ui/browser-path.mjs';

const patienceMs = 60_000;

/** The queries that show each page. */
const queries = {
  Overview: () => ['', 'view=list'],
  IncidentList: () => ['incident=all'],
  IncidentPage: ({ cause }) => [`incident=${cause.incident}`],
  MachinePage: ({ cause }) => [`node=${cause.name}`],
  ServicePage: () => ['service=local'],
  MetricsPage: () => ['page=metrics'],
  NetworkPage: () => ['page=network'],
  SettingsPage: () => ['page=settings'],
};

/** Returns the pages for which the benchmark has no query. */
export function untimedPages() {
  const code = ['ui/src/pages.ts', 'ui/src/monitor/pages.ts']
    .map((file) => readFileSync(join(root, file), 'utf8'))
    .join('');
  return code.match(/(?<=\bh\()[A-Z]\w+/g).filter((name) => name !== 'Notice' && !(name in queries));
}

/** Starts a browser. Each door opens its page in a new tab with an empty cache. */
export async function openPages(site) {
  const executablePath = findBrowser();
  if (executablePath === undefined) {
    process.stdout.write('  The pages are left out: no Chromium here; apt-get install chromium\n');
    return { doors: [], close: () => undefined };
  }
  const args = ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'];
  const browser = await chromium.launch({ executablePath, args });
  const newTab = () => browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' });
  let tab = await newTab();
  return {
    doors: Object.values(queries)
      .flatMap((queriesOf) => queriesOf(site))
      .map((query) => ({
        name: `page /?${query.replace(site.cause.incident, 'ID')}`,
        open: () => visit(tab, `${site.gateway.url}/?${query}`),
      })),
    closeTab: async () => {
      await tab.close();
      tab = await newTab();
    },
    close: () => browser.close(),
  };
}

/** Resolves when the page shows its content. A chart may still wait for further machines. */
async function visit(tab, url) {
  const session = await tab.context().newCDPSession(tab);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const pending = new Set();
  tab.on('request', (request) => request.url().includes('/v1/series') || pending.add(request));
  for (const event of ['requestfinished', 'requestfailed']) tab.on(event, (request) => pending.delete(request));
  await tab.goto(url, { timeout: patienceMs });
  const deadlineMs = performance.now() + patienceMs;
  while (!(pending.size === 0 && (await tab.evaluate(isDrawn)) && pending.size === 0)) {
    if (performance.now() > deadlineMs) throw new Error(`the page is not drawn after ${patienceMs / 1_000} s`);
    await sleep(20);
  }
  const { metrics } = await session.send('Performance.getMetrics');
  return { clientCpuMs: 1_000 * metrics.find(({ name }) => name === 'TaskDuration').value };
}

/** Runs in the page. */
async function isDrawn() {
  const { document, requestAnimationFrame } = globalThis;
  await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  const text = document.querySelector('.page:not(.bare) main')?.textContent.trim() ?? '';
  return text !== '' && !text.includes('Loading ...');
}
