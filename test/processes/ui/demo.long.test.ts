/** Does what the demo's screens say, as soon as they say it, in a real browser and with ten real nodes. */
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ClusterProcess, startCluster } from '../../support/cluster-process.ts';
import { eventually } from '../../support/eventually.ts';
import { argumentsOf } from '../../support/printed-commands.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';

const deadlineMs = 120_000;
const title = 'shop is down; database on node-5 keeps its clients waiting';

/** Runs a printed command as a shell would, and returns what it prints. */
async function paste(demo: ClusterProcess, line: string): Promise<string> {
  const { code, stdout, stderr } = await demo.command(...argumentsOf(line.trim().replace(/^npx /, '')));
  expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

/** Pastes the first command of the page's hint, and then the repair that this command prints. Returns the new messages. */
async function breakAndRepair(demo: ClusterProcess, page: Page): Promise<string> {
  const earlier = demo.output().length;
  const messages = (): string => demo.output().slice(earlier);
  const invited = await page.getByTestId('hint').locator('code').first().innerText({ timeout: deadlineMs });
  const answer = await paste(demo, invited);
  await eventually(demo.output, () => /^Critical: /m.test(messages()), deadlineMs);
  await page.locator('[data-cause=service-waiting]').getByText('database on node-5').first().waitFor();
  await paste(demo, /^ {4}\S.*/m.exec(answer)?.[0] ?? '');
  await eventually(demo.output, () => /^Resolved: /m.test(messages()), deadlineMs);
  return messages();
}

describe.skipIf(browserSkipReason !== '')(`The demo${browserSkipReason}`, () => {
  it(
    'sends the message of the README for each of two hangs, and lists two incidents',
    { timeout: 600_000 },
    async () => {
      const demo = await startCluster({ nodes: 10, ratio: 0.3, isDemo: true });
      onTestFinished(async () => void (await demo.stop()));
      const browser = await launchBrowser();
      onTestFinished(() => closeBrowser(browser));
      await eventually(demo.output, () => demo.output().includes(`Open ${demo.url}`), deadlineMs);
      const { page } = await openPage(browser, demo.url);

      for (const round of ['first', 'second']) {
        const messages = await breakAndRepair(demo, page);
        const titles = messages.match(/^(?:Critical|Warning|Resolved): .*/gm);
        expect(titles, `${round} hang:\n${demo.output()}`).toEqual([
          `Critical: ${title}`,
          expect.stringMatching(/^Resolved/),
        ]);
        expect(messages).toMatch(/^Also affected: app-1, app-2$/m);
      }
      const { incidents } = (await (await fetch(`${demo.url}/v1/whole-incidents`)).json()) as {
        incidents: { title: string }[];
      };
      expect(
        incidents.map((incident) => incident.title),
        demo.output(),
      ).toEqual([title, title]);

      await page.getByTestId('node-row').getByRole('link', { name: 'proxy', exact: true }).click();
      await page.getByRole('img', { name: /^Duration: .* p99 from .* to [\d.]+ s$/ }).waitFor({ timeout: deadlineMs });
      await page.getByRole('img', { name: /^Errors: / }).waitFor();

      await paste(demo, 'starling doctor');
      await paste(demo, 'starling rules set filesystem-full --above 0.99');
      await paste(demo, `starling check add page ${demo.url}/ --every 5s`);
      await expect.poll(() => paste(demo, 'starling policy')).toMatch(/page/);
      expect(demo.output()).toMatch(/^ {4}(?:npx )?starling demo hang database$/m);
    },
  );
});
