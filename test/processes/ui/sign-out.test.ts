/** Tests with real nodes and gateways that a session ends, and in a real browser what its user sees. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { paths, type Session } from '@starling/contract';
import type { Page } from 'playwright-core';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { sessionLifetimeMs } from '../../../services/gateway/src/token.ts';
import { deadlineMs, type Gateway, startGateway, today } from '../compatibility/programs.ts';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { isInstalled } from '../../support/installed.mjs';
import { proxyLogin, startRealProxy } from '../../support/real-proxies.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.ts';

const token = 'correct-horse-battery-staple';
const poll = { timeout: deadlineMs };
let network: ProcessNetwork;

beforeEach(async () => {
  network = await ProcessNetwork.open();
  writeFileSync(join(network.folder, 'token'), token);
});
afterEach(() => network.close());

function gatewayOf(node: NodeProcess, more: Readonly<Record<string, string>> = {}): Promise<Gateway> {
  return startGateway(network, today.gateway, [node], {
    STARLING_GATEWAY_TOKEN_FILE: join(network.folder, 'token'),
    ...more,
  });
}

/** Returns the cookie of a new session. */
async function signIn({ url }: Gateway): Promise<string> {
  const answer = await fetch(url + paths.session, { method: 'POST', headers: { authorization: `Bearer ${token}` } });
  return answer.headers.get('set-cookie')?.split(';')[0] ?? '';
}

async function signOut({ url }: Gateway, cookie: string): Promise<Session> {
  return (await (await fetch(url + paths.session, { method: 'DELETE', headers: { cookie } })).json()) as Session;
}

async function statusAt({ url }: Gateway, cookie: string): Promise<number> {
  return (await fetch(url + paths.nodes, { headers: { cookie } })).status;
}

it('a sign-out holds at a replica with another node, and after all programs were killed', async () => {
  const first = await network.start('first', []);
  const second = await network.start('second', [first.address], { STARLING_TELEMETRY_ONLY: 'true' });
  await Promise.all([first.self(), second.self()]);
  const [gateway, replica] = await Promise.all([gatewayOf(first), gatewayOf(second)]);
  const ended = await signIn(gateway);
  const kept = await signIn(gateway);
  expect(await statusAt(replica, ended)).toBe(200);

  expect(await signOut(gateway, ended)).toEqual({ tokenScope: 'all', isSignedIn: false });
  expect(await statusAt(gateway, ended)).toBe(401);
  await expect.poll(() => statusAt(replica, ended), poll).toBe(401);
  expect(await statusAt(replica, kept)).toBe(200);

  const programs = [first, second, gateway.process, replica.process];
  await Promise.all(programs.map((program) => program.kill()));
  for (const { output } of programs) expect(output).not.toContain(ended.split('.').at(-1));
  const restarted = network.run(second.program);
  await restarted.self();
  const newGateway = await gatewayOf(restarted);
  expect([await statusAt(newGateway, ended), await statusAt(newGateway, kept)]).toEqual([401, 200]);
});

it('a full list of sign-outs keeps its entries, and the next user is warned', async () => {
  const node = await network.start('host-1', []);
  await node.self();
  const gateway = await gatewayOf(node);
  const cookies: string[] = [];
  let warning: string | undefined;
  while (warning === undefined && cookies.length < 256) {
    cookies.push(await signIn(gateway));
    ({ warning } = await signOut(gateway, cookies.at(-1) ?? ''));
  }
  expect(warning).toContain('its list of sign-outs is full');
  expect(cookies.length).toBeGreaterThan(100);
  const replica = await gatewayOf(node);
  for (const cookie of cookies.slice(0, -1)) expect(await statusAt(replica, cookie)).toBe(401);
});

it.skipIf(browserSkipReason !== '')(
  `"Sign out" empties a second tab, and warns if no node stores it${browserSkipReason}`,
  async () => {
    const [browser, node] = await Promise.all([launchBrowser(), network.start('host-1', [])]);
    onTestFinished(() => closeBrowser(browser));
    await node.self();
    const { url } = await gatewayOf(node);
    const isLive = (tab: Page): Promise<void> => tab.locator('[data-testid=live-state][data-state=live]').waitFor();
    const { page } = await openPage(browser, `${url}/?view=list`);
    const enterToken = async (): Promise<void> => {
      await page.getByLabel('Token').fill(token);
      await page.getByLabel('Token').press('Enter');
      await isLive(page);
    };
    await enterToken();
    const secondTab = await page.context().newPage();
    await secondTab.goto(`${url}/?view=list`);
    await secondTab.getByTestId('node-row').waitFor();

    await page.getByRole('button', { name: 'Sign out' }).click();
    for (const tab of [page, secondTab]) {
      await tab.getByTestId('node-row').waitFor({ state: 'detached' });
      await tab.getByLabel('Token').waitFor();
    }
    await secondTab.close();

    await enterToken();
    await node.kill();
    await page.getByRole('button', { name: 'Sign out' }).click();
    const warning = page.getByRole('dialog', { name: 'The sign-out is incomplete' });
    expect(await warning.getByRole('alert').innerText()).toMatch(/a copy of this session still works.*host-1: /);
    await expectReadable(page);
    await warning.getByRole('button', { name: 'Close' }).click();
    await page.getByLabel('Token').waitFor();
  },
);

it.skipIf(browserSkipReason !== '' || !isInstalled('nginx'))(
  `with the stored scope remote, a page behind a proxy needs a session, and is emptied when that session expires${browserSkipReason}`,
  async () => {
    const [browser, node] = await Promise.all([launchBrowser(), network.start('host-1', [])]);
    onTestFinished(() => closeBrowser(browser));
    await node.self();
    const clock = join(network.folder, 'clock.cjs');
    const later = `() => now() + ${sessionLifetimeMs}`;
    writeFileSync(clock, `const { now } = Date; process.on('SIGUSR2', () => (Date.now = ${later}));`);
    const gateway = await gatewayOf(node, {
      STARLING_GATEWAY_TOKEN_SCOPE: 'remote',
      NODE_OPTIONS: `--require ${clock}`,
    });
    const proxy = await startRealProxy('nginx', Number(new URL(gateway.url).port));
    onTestFinished(() => proxy.stop());
    const options = { ignoreHTTPSErrors: true, httpCredentials: proxyLogin };
    const { page } = await openPage(browser, `https://127.0.0.1:${proxy.port}/starling/?view=list`, options);
    const signInAgain = async (): Promise<void> => {
      await page.getByLabel('Token').waitFor();
      expect(await page.getByTestId('node-row').count()).toBe(0);
      await page.getByLabel('Token').fill(token);
      await page.getByLabel('Token').press('Enter');
      await page.getByTestId('node-row').waitFor();
    };
    expect(await statusAt(gateway, '')).toBe(401);
    await signInAgain();

    const reloaded = page.waitForEvent('load');
    gateway.process.signal('SIGUSR2');
    await reloaded;
    await signInAgain();
  },
);
