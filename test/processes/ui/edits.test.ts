/** Two real browsers and the command line edit one real node at once, through the editor that signs with the operator key. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitorPaths, type PolicyResponse, type SilencesResponse } from '@starling/monitor/api';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { serveEditor, signingEditor } from '../../../services/cli/src/monitor/policy/editor.ts';
import { deadlineMs, fillQueues, queueSettings, run, startGateway, today } from '../compatibility/programs.ts';
import { cluster, type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';

const poll = { timeout: deadlineMs };
let network: ProcessNetwork;
let browser: Browser;
let operator: OperatorFolder;
let node: NodeProcess;
let url: string;
let closeEditor: () => Promise<void>;
let kim: Page;
let lee: Page;

const button = (scope: Page | Locator, name: string): Locator => scope.getByRole('button', { name, exact: true });
const policy = async (): Promise<PolicyResponse | null> => node.get<PolicyResponse>(monitorPaths.policy);
const ruleNamed = async (name: string) => (await policy())?.rules.find((rule) => rule.name === name);
const silences = async () => (await node.get<SilencesResponse>(monitorPaths.silences))?.silences;
const inBoth = (act: (page: Page) => Promise<unknown>): Promise<unknown> => Promise.all([kim, lee].map(act));
const cardOf = (page: Page): Locator => page.locator('[data-cause=queue-full]');

async function command(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await run(today.cli, [...args, '--url', url, '--dir', operator.path]);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Keeps the page at the policy that it has, until the page sends its next edit. */
async function freezePolicy(page: Page): Promise<void> {
  const json = await policy();
  let isFrozen = true;
  page.on('request', (request) => (isFrozen &&= request.method() !== 'POST'));
  await page.route(`**${monitorPaths.policy}`, (route) => (isFrozen ? route.fulfill({ json }) : route.fallback()));
}

/** Lets the next request reach the gateway, and loses its answer. */
function loseAnswer(page: Page, path: RegExp): Promise<unknown> {
  return page.route(path, (route) => route.fetch().then(() => route.abort()), { times: 1 });
}

/** The second click of a double click, for a request that has ended after the first click. */
async function clickAgain(page: Page, target: Locator): Promise<void> {
  await target.hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
}

describe.skipIf(browserSkipReason !== '')(`Two people${browserSkipReason}`, () => {
  beforeAll(async () => {
    network = await ProcessNetwork.open();
    operator = new OperatorFolder(join(network.folder, 'operator'));
    await operator.create(cluster, ['host-1:9740']);
    const program = await network.prepare('host-1', [], {
      ...queueSettings(network, 'host-1'),
      STARLING_OPERATOR_KEYS: operator.signer().id,
      STARLING_ANNOUNCE_SILENCES: 'false',
    });
    node = network.run(program);
    fillQueues(node, { mail: 0 });
    writeFileSync(join(program.folder, 'textfiles', 'backlog.prom'), 'backlog 40\n');
    const socket = join(network.folder, 'editor.sock');
    closeEditor = await serveEditor(socket, null, signingEditor(operator));
    const gateway = startGateway(network, today.gateway, [node], { STARLING_GATEWAY_POLICY_EDITOR: socket });
    [browser, { url }] = await Promise.all([launchBrowser(), gateway, node.self()]);
    [{ page: kim }, { page: lee }] = await Promise.all([
      openPage(browser, 'about:blank'),
      openPage(browser, 'about:blank'),
    ]);
  });
  afterAll(async () => {
    await Promise.all([closeBrowser(browser), network?.close(), closeEditor?.()]);
  });

  it('change different thresholds of one rule at once, and both changes stay', async () => {
    await inBoth(async (page) => {
      await page.goto(`${url}/?page=settings`);
      await button(page, 'Change… filesystem-full').click();
    });
    await kim.getByLabel('Warning above (%)').fill('150');
    await kim.getByText('No value is above 100 %, so the rule would never fire.').waitFor();
    await kim.getByLabel('Warning above (%)').fill('-5');
    await kim.getByText('No value is below 0 %, so the rule would always fire.').waitFor();
    await kim.getByLabel('Warning above (%)').fill('80');
    await lee.getByLabel('Critical above (%)').fill('99');
    await inBoth((page) => button(page, 'Save the thresholds').click());
    await inBoth((page) => page.getByText('The rule filesystem-full is changed.').waitFor());
    expect(await ruleNamed('filesystem-full')).toMatchObject({ above: 0.8, critical: 0.99 });
    await inBoth((page) => button(page, 'Close').click());
  });

  it('see both values if a command was faster, and clear the critical threshold', async () => {
    await freezePolicy(kim);
    await button(kim, 'Change… filesystem-full').click();
    await expect.poll(() => kim.getByLabel('Critical above (%)').inputValue(), poll).toBe('99');
    await kim.getByLabel('Warning above (%)').fill('85');
    await kim.getByLabel('Critical above (%)').fill('');
    await command('rules', 'set', 'filesystem-full', '--above', '0.7');
    await button(kim, 'Save the thresholds').click();
    expect(await kim.getByTestId('conflict').innerText()).toMatch(/Theirs\s+70 %\s+Yours\s+85 %/);
    expect(await ruleNamed('filesystem-full')).toMatchObject({ above: 0.7, critical: 0.99 });
    await expectReadable(kim);
    await button(kim, 'Keep mine').click();
    await button(kim, 'Save the thresholds').click();
    await kim.getByText('The rule filesystem-full is changed.').waitFor();
    const { above, critical } = (await ruleNamed('filesystem-full')) ?? {};
    expect([above, critical]).toEqual([0.85, undefined]);

    await button(kim, 'Close').click();
    await kim.locator('[data-rule=filesystem-full]').getByText('above 85 %').waitFor();
    await freezePolicy(kim);
    await button(kim, 'Reset… filesystem-full').click();
    await command('rules', 'set', 'filesystem-full', '--above', '0.6');
    await button(kim, 'Reset the rule').click();
    await kim.getByText('so nothing was removed. It was: above 85 %').waitFor();
    expect(await kim.getByTestId('policy-change').innerText()).toContain('above 60 %');
  });

  it('add different rules on one metric, and get one rule each although an answer is lost', async () => {
    await expect.poll(() => node.get('/v1/series/values?metric=backlog&from=1h'), poll).toMatchObject({ lines: [{}] });
    await freezePolicy(lee);
    await inBoth(async (page) => {
      await page.goto(`${url}/?page=metrics&metric=backlog`);
      await button(page, 'Alert me…').click();
      await page.getByText('In this range, the rule would not have fired.').waitFor();
      await page.getByLabel('Threshold').fill(page === kim ? '100' : '200');
    });
    await loseAnswer(kim, /policy\/edits/);
    // The browser keeps no body of an answer that the page has abandoned, and such an answer changes nothing on the page.
    const reloaded = kim.waitForResponse(
      async (answer) =>
        answer.url().endsWith(monitorPaths.policy) && (await answer.text().catch(() => '')).includes('backlog'),
    );
    await button(kim, 'Add the rule').click();
    await Promise.all([reloaded, kim.getByText('It is unknown whether the change was made.').waitFor()]);
    await button(kim, 'Add the rule').click();
    await kim.getByText('The rule backlog is added.').waitFor();
    await Promise.all([kim.waitForRequest(/points=1500/), button(kim, '6 h').click()]);
    expect(await kim.getByTestId('alert-outcome').innerText()).toContain('The rule backlog is added.');
    await button(kim, 'Close').click();
    await button(kim, 'Alert me…').click();
    await kim.getByText('The rule backlog already watches this metric: above 100').waitFor();
    await button(lee, 'Add the rule').click();
    await lee.getByText(/just added the rule backlog: above 100.*add yours as backlog-2/).waitFor();
    await button(lee, 'Add the rule').click();
    await lee.getByText('The rule backlog-2 is added.').waitFor();
    const added = (await policy())?.rules.filter(({ metric }) => metric === 'backlog');
    expect(added?.map(({ above }) => above)).toEqual([100, 200]);
    await button(lee, 'Remove the rule…').waitFor();
    await button(lee, 'Remove the rule…').click();
    await button(lee, 'Remove the rule').click();
    await lee.getByText('The rule backlog-2 is removed.').waitFor();
    expect(await ruleNamed('backlog-2')).toBeUndefined();
  });

  it('are warned before they remove a check that another check needs', async () => {
    const file = join(network.folder, 'policy.yaml');
    const target = `tcp://127.0.0.1:${node.program.metricsPort}`;
    writeFileSync(file, `checks:\n  database: ${target}\n  shop: { url: "${target}", needs: database }\n`);
    await command('apply', file);
    const warning = 'The check shop needs the check database, and loses that need.';
    expect(await command('check', 'remove', 'database', '--dry-run')).toContain(warning);
    await kim.goto(`${url}/?page=settings`);
    await button(kim, 'Remove… database').click();
    await kim.getByText(warning).waitFor();
    await button(kim, 'Remove the check').click();
    await kim.getByText('The check database is removed.').waitFor();
    expect((await policy())?.text).not.toContain('database');
  });

  it('get one silence for a double click, see it on a healthy machine, and both end it', async () => {
    await kim.goto(`${url}/?node=host-1`);
    await button(kim, 'Silence ...').click();
    await kim.getByLabel('Reason').fill('new disk');
    await button(kim, 'Silence').dblclick();
    await clickAgain(kim, button(kim, 'End silence'));
    await lee.goto(`${url}/?view=list`);
    await lee.getByTestId('node-row').getByText('silenced', { exact: true }).waitFor();
    await lee.getByTestId('node-row').click();
    expect(await lee.getByTestId('silence').innerText()).toMatch(/^Silenced until .* new disk/);
    expect(await silences()).toHaveLength(1);
    // Neither list may learn of the other's click first.
    let release = (): void => undefined;
    const bothHaveClicked = new Promise<void>((resolve) => (release = resolve));
    await inBoth((page) =>
      page.route(`**${monitorPaths.silences}`, async (route) => {
        await bothHaveClicked;
        await route.fallback();
      }),
    );
    await inBoth((page) => button(page, 'End silence').dblclick());
    release();
    await inBoth((page) => page.getByTestId('silence').waitFor({ state: 'detached' }));
    await inBoth(async (page) => expect(await page.getByRole('region', { name: 'Silences' }).count()).toBe(0));
    expect(await silences()).toEqual([]);
  });

  it('open an acknowledgement with its comment, and choose between two comments', async () => {
    fillQueues(node, { mail: 2 });
    await inBoth((page) => page.goto(`${url}/?view=list`));
    await button(cardOf(kim), 'I am on it').click();
    await clickAgain(kim, button(cardOf(kim), 'Withdraw'));
    await inBoth((page) => button(cardOf(page), 'Add name or comment…').click());
    await lee.getByLabel('Comment (optional)').fill('rebooting');
    await kim.getByLabel('Comment (optional)').fill('restoring');
    await kim.getByLabel('Comment (optional)').press('Enter');
    expect(await lee.getByTestId('conflict').innerText()).toMatch(/Theirs\s+restoring\s+Yours\s+rebooting/);
    await button(lee, 'Cancel').click();
    await button(cardOf(lee), 'Add name or comment…').click();
    expect(await lee.getByLabel('Comment (optional)').inputValue()).toBe('restoring');
    await lee.getByLabel('Your name').fill('Lee');
    await lee.getByLabel('Your name').press('Enter');
    await cardOf(kim)
      .getByText(/Acknowledged by Lee.*\(restoring\)/)
      .waitFor();
    await button(cardOf(kim), 'Withdraw').click();
  });

  it('end a silence and remove a mute on the card that shows them', async () => {
    await fetch(`${url}${monitorPaths.silences}?rule=queue-full&for=1h&reason=planned`, { method: 'POST' });
    await button(cardOf(kim), 'End silence').waitFor();
    await button(cardOf(kim), 'End silence').click();
    await kim.getByTestId('silence-note').waitFor({ state: 'detached' });
    await button(cardOf(kim), 'Mute…').click();
    await kim.getByLabel('Why?').fill('a long reason '.repeat(10));
    await kim.getByText('This text has 139 characters. Shorten it to 120.').waitFor();
    await kim.getByLabel('Why?').fill('known');
    await button(kim, 'Stop these alerts').click();
    await button(cardOf(lee), 'Unmute…').waitFor();
    await button(cardOf(lee), 'Unmute…').click();
    await button(lee, 'Remove the mute').click();
    await button(cardOf(lee), 'Mute…').waitFor();
    expect((await policy())?.mutes).toEqual([]);
  });

  it('keep the whole draft of a note after a failure, Esc and a reload, and get one note', async () => {
    await cardOf(lee).getByRole('link', { name: 'Report' }).click();
    await button(lee, 'Add a note').click();
    const note = lee.getByRole('textbox', { name: 'Note' });
    await note.focus();
    await lee.keyboard.insertText('Rolled back\n'.repeat(100));
    await lee.getByText('This text has 1,199 bytes. Shorten it to 1,000.').waitFor();
    await lee.getByText('without its line breaks').waitFor();
    await note.fill('Rolled back');
    await lee.getByLabel('Your name').fill('Lee');
    await loseAnswer(lee, /\/notes\?/);
    await button(lee, 'Save note').click();
    await lee.getByText('It is unknown whether the change was made.').waitFor();
    await lee.keyboard.press('Escape');
    await note.waitFor({ state: 'detached' });
    await lee.reload();
    await button(lee, 'Add a note').click();
    expect(await note.inputValue()).toBe('Rolled back');
    await button(lee, 'Save note').click();
    await note.waitFor({ state: 'detached' });
    await lee.reload();
    await lee.getByTestId('notes').waitFor();
    expect(await lee.getByTestId('notes').getByText('Rolled back').count()).toBe(1);
  });

  it('forget a machine that has shut down, on its page', async () => {
    const other = await network.start('host-2', [node.address]);
    const stateOf = async () => (await node.nodes()).find(({ name }) => name === 'host-2')?.state;
    await expect.poll(stateOf, poll).toBe('alive');
    await other.kill('SIGTERM');
    await expect.poll(stateOf, poll).toBe('left');
    await kim.goto(`${url}/?node=host-2`);
    await button(kim, 'Forget this machine ...').click();
    await button(kim, 'Forget').dblclick();
    await expect.poll(stateOf, poll).toBeUndefined();
  });
});
