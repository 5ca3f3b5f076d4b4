/** The page that says what happened in a span of time, the buttons that edit the policy, and the settings. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { fileEditor, serveEditor } from '../../../services/cli/src/monitor/policy/editor.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';
import { type StandIn, startStandIn } from './stand-in.ts';

describe.skipIf(browserSkipReason !== '')(`The daily tasks${browserSkipReason}`, () => {
  let folder: string;
  let browser: Browser;
  let standIn: StandIn;
  const policyFile = (): string => join(folder, 'policy.yaml');
  const policyEditor = (): string => join(folder, 'editor.sock');

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'starling-'));
    writeFileSync(policyFile(), 'checks:\n');
    const files = { policyFile: policyFile(), policyEditor: policyEditor() };
    standIn = await startStandIn({ nodes: 6, situation: 'shop-database', seed: 1, ...files });
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await Promise.all([closeBrowser(browser), standIn?.close()]);
    rmSync(folder, { recursive: true });
  });

  async function open(query: string): Promise<Page> {
    const { page, complaints } = await openPage(browser, standIn.url + query, { timezoneId: 'Asia/Tokyo' });
    onTestFinished(async () => {
      await page.context().close();
      expect(complaints).toEqual([]);
    });
    return page;
  }

  it('a typed span shows its incidents and changes in one list, in the time zone of the browser', async () => {
    const page = await open('?incident=all');
    const summary = page.getByTestId('summary');
    await summary.getByText(/^1 incident \(still open[^)]*\)$/).waitFor();
    await summary.getByText(/Asia\/Tokyo/).waitFor();
    expect(await page.getByTestId('change-row').count()).toBe(0);
    await page.getByLabel('Only incidents').uncheck();
    await page.getByTestId('change-row').getByText('app-1: checkout.service was restarted').waitFor();
    await expectReadable(page);
    const span = page.getByLabel('Span of time', { exact: true });
    await span.fill('soon');
    await span.press('Enter');
    await summary.getByText('"soon" is no span of time').waitFor();
    await span.fill('900d to 800d');
    await span.press('Enter');
    await summary.getByText(/has no data for 100 d 0 h of this time, and knows of no incident/).waitFor();
    await expect.poll(() => page.url(), { timeout: 30_000 }).toContain('when=900d+to+800d');
  });

  it('the button of an incident shows the change, makes it once the gateway has an editor, and the list undoes it', async () => {
    const page = await open('?incident=all&when=last+month');
    await page.getByRole('link', { name: /db-1.* full/ }).press('Enter');
    const button = page.getByRole('button', { name: 'Mute…', exact: true });
    const dialog = page.getByRole('dialog', { name: /alert me about this again/i });
    await button.press('Enter');
    await dialog.getByText('Add these lines to the file in STARLING_POLICY:').waitFor();
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });

    onTestFinished(await serveEditor(policyEditor(), null, fileEditor(policyFile())));
    await button.press('Enter');
    await dialog.getByText(/rule: "filesystem-full:\/srv\/data"\s+machine: "db-1"/).waitFor();
    await dialog.getByText('The policy gets these lines:').waitFor();
    await expectReadable(page);
    await dialog.getByLabel('On every machine').press('Space');
    await dialog.getByLabel('Why?').fill('<b>dumps</b>');
    await dialog.getByRole('button', { name: 'Stop these alerts' }).press('Enter');
    await dialog.getByText('Muted for good: filesystem-full:/srv/data everywhere').waitFor();
    expect(readFileSync(policyFile(), 'utf8')).toContain('{ rule: filesystem-full:/srv/data, reason: <b>dumps</b> }');

    await page.goto(`${standIn.url}?page=settings`);
    await page.getByTestId('mutes').getByText('<b>dumps</b>').waitFor();
    await page.getByRole('button', { name: /^Alert me again/ }).press('Enter');
    await dialog.getByRole('button', { name: 'Remove the mute' }).press('Enter');
    await page.getByTestId('mutes').waitFor({ state: 'detached' });
    expect(readFileSync(policyFile(), 'utf8')).not.toContain('filesystem-full');
  });

  it('the settings try a check, add it and remove it', async () => {
    writeFileSync(policyFile(), 'checks:\n  shop: { url: "https://shop.example/health" }\n');
    onTestFinished(await serveEditor(policyEditor(), null, fileEditor(policyFile())));
    const page = await open('');
    const press = (name: string): Promise<void> => page.getByRole('button', { name }).press('Enter');
    await page.getByRole('link', { name: '+ Check' }).press('Enter');
    await page.locator('input[inputmode=url]:focus').fill('blog.example/typo');
    await press('Try it');
    await page.getByText('From ops-1, https://blog.example/typo fails: HTTP status 404.').waitFor();
    await page.getByLabel('URL').fill('blog.example/health');
    await press('Add the check');
    await page.getByText('The check blog.example is added.').waitFor();
    await expectReadable(page);
    await press('Remove… shop');
    await press('Remove the check');
    await page.getByText('The check shop is removed.').waitFor();
    expect(readFileSync(policyFile(), 'utf8')).toMatch(/^checks:\s+blog\.example:.*https:\/\/blog\.example\/health/s);
    expect(readFileSync(policyFile(), 'utf8')).not.toContain('shop');
  });

  it('the settings change a default threshold, and reset it', async () => {
    writeFileSync(policyFile(), 'checks:\n');
    onTestFinished(await serveEditor(policyEditor(), null, fileEditor(policyFile())));
    const page = await open('?page=settings');
    const press = (name: string): Promise<void> => page.getByRole('button', { name }).press('Enter');
    await press('Change… filesystem-full');
    await page.getByLabel('Warning above (%)').fill('80');
    await expectReadable(page);
    await press('Save the thresholds');
    await page.getByText('The rule filesystem-full is changed.').waitFor();
    expect(readFileSync(policyFile(), 'utf8')).toContain('filesystem-full: { above: 0.8 }');
    await page.keyboard.press('Escape');
    await page.locator('[data-rule=filesystem-full]').getByText('above 80 %, critical above 97 %').waitFor();
    await press('Reset… filesystem-full');
    await press('Reset the rule');
    await page.getByText('has its defaults again').waitFor();
    expect(readFileSync(policyFile(), 'utf8')).not.toContain('filesystem-full');
  });

  it('the settings send a test message, and point out senders whose receivers differ', async () => {
    const page = await open('?page=settings');
    await page
      .getByText('The address of slack hooks.slack.com differs: one is set on mail-1, another on ops-1.')
      .waitFor();
    await page.getByRole('button', { name: 'Send a test' }).press('Enter');
    await page.getByText('smtp mail.example has accepted the message from ops-1.').waitFor();
  });
});
