/** The web UI and the command line behind real nginx and Caddy, with TLS, a sub-path, a password and the gateway's token. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startGateway, today } from '../compatibility/programs.js';
import { ProcessNetwork } from '../integration/node-process.js';
import { isInstalled } from '../support/installed.mjs';
import { proxyLogin, startRealProxy } from '../support/real-proxies.js';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from './browser.js';

const token = 'correct-horse-battery-staple';
const cli = join(import.meta.dirname, '../../services/cli/bin/starling.mjs');
let network: ProcessNetwork;
let browser: Browser;
let gatewayPort: number;
let tokenFile: string;

function runCommand(env: Readonly<Record<string, string>>, ...args: string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile(process.execPath, [cli, ...args], { env }, (_error, stdout, stderr) => resolve(stdout + stderr));
  });
}

describe.skipIf(browserSkipReason !== '' || !isInstalled('nginx') || !isInstalled('caddy'))('a reverse proxy', () => {
  beforeAll(async () => {
    [network, browser] = await Promise.all([ProcessNetwork.open(), launchBrowser()]);
    const node = await network.start('host-1');
    await node.self();
    tokenFile = join(network.folder, 'token');
    writeFileSync(tokenFile, token);
    const settings = { STARLING_GATEWAY_TOKEN_FILE: tokenFile, STARLING_GATEWAY_TOKEN_SCOPE: 'all' };
    gatewayPort = Number(new URL((await startGateway(network, today.gateway, [node], settings)).url).port);
  });
  afterAll(() => Promise.all([closeBrowser(browser), network?.close()]));

  it.each(['nginx', 'caddy'] as const)('%s passes the sign-in, the stream and a command', async (program) => {
    const proxy = await startRealProxy(program, gatewayPort);
    onTestFinished(() => proxy.stop());
    const url = `https://127.0.0.1:${proxy.port}/starling`;
    const { page } = await openPage(browser, url, { ignoreHTTPSErrors: true, httpCredentials: proxyLogin });
    onTestFinished(() => page.context().close());
    await page.getByLabel('Token').fill('a-wrong-token');
    await page.getByLabel('Token').press('Enter');
    await page.getByText('This is not the token of this gateway.').waitFor();
    await page.getByLabel('Token').fill(token);
    await page.getByLabel('Token').press('Enter');
    await page.locator('[data-testid=live-state][data-state=live]').waitFor();

    const withLogin = url.replace('//', `//${proxyLogin.username}:${proxyLogin.password}@`);
    const env = { NODE_EXTRA_CA_CERTS: proxy.authorityFile, STARLING_GATEWAY_TOKEN_FILE: tokenFile };
    expect(await runCommand(env, 'silence', 'host-1', '--for', '90min', '--url', withLogin)).toMatch(
      /^Silenced host-1/,
    );
    if (program === 'caddy') return;
    expect(await runCommand(env, 'status', '--url', url)).toContain('asks for a login');
    const untrusted = await runCommand({}, 'status', '--url', withLogin);
    expect(untrusted).toContain('NODE_EXTRA_CA_CERTS');
    expect(untrusted).not.toContain(proxyLogin.password);
  });
});
