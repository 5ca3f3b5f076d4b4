/** The way from a killed service to its acknowledgement, with only the commands of the manual, on two hosts with systemd. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { buildPackages } from '../../../scripts/packaging/build.mjs';
import { canMakeNamespaces } from '../../hosts/incidents/fleet/namespace.ts';
import { eventually } from '../../support/eventually.ts';
import { isInstalled } from '../../support/installed.mjs';
import { findBrowser } from '../ui/browser-path.mjs';
import { closeBrowser } from '../ui/browser.ts';
import { Containers } from './containers.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const deadlineMs = 120_000;
const canRun = canMakeNamespaces && isInstalled('apt-get') && process.arch === 'x64' && findBrowser() !== undefined;
const node = '/usr/lib/starling/bin/node';

const chat = `require('node:http').createServer((request, response) =>
  request.pipe(require('node:fs').createWriteStream('/root/messages', { flags: 'a' }).on('close', () => response.end())),
).listen(9000)`;
const shop = `require('node:http').createServer((request, response) => response.end()).listen(80);
process.on('SIGUSR2', () => { console.error('FATAL: the key of password=hunter2secret was rejected'); process.exit(1); })`;

it.runIf(canRun)(
  'a message opens its incident on a phone, where two taps acknowledge it',
  { timeout: 900_000 },
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), 'starling-on-call-'));
    onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
    const shared = join(scratch, 'shared');
    mkdirSync(shared);
    writeFileSync(join(shared, 'chat.cjs'), chat);
    writeFileSync(join(shared, 'shop.cjs'), shop);
    const packed = await promisify(execFile)('npm', ['pack', '--silent', '--pack-destination', scratch], { cwd: root });
    const tarball = join(scratch, packed.stdout.trim());
    const { deb } = buildPackages({ tarball, processor: 'x64', folder: shared, isCompressed: false });
    const names = ['web-1', 'web-2', 'laptop'];
    const machines = await Containers.start(join(scratch, 'machines'), shared, names);
    onTestFinished(() => machines.stop());
    await Promise.all(names.map((name) => machines.run(name, `dpkg -i /mnt/${basename(deb)}`)));
    const startUnit = (host: string, unit: string) =>
      machines.run(
        host,
        `printf '[Service]\\nExecStart=${node} /mnt/${unit}.cjs\\n' >/etc/systemd/system/${unit}.service; systemctl start ${unit}`,
      );
    await startUnit('laptop', 'chat');
    await startUnit('web-2', 'shop');
    // A real Debian has this group, and the made-up root lacks it.
    await machines.run('web-2', 'getent group systemd-journal || groupadd --system systemd-journal');

    const setUp = await machines.run(
      'laptop',
      `
    starling init --seeds web-1:9740,web-2:9740 --notify http://laptop:9000/ --logs
    starling invite web-1 --ssh root@web-1 --page
    starling invite web-2 --ssh root@web-2
    starling sign-in --name Kim
    starling check add shop http://web-2/`,
    );
    const signInLink = /^http:.*#sign-in=.*$/m.exec(setUp)?.[0] ?? '';
    const outputOf = async (command: string) => Object.values(await machines.try('laptop', command)).join('\n');
    const polling = { timeout: deadlineMs, interval: 2_000 };
    await expect.poll(() => outputOf('starling checks shop'), polling).toMatch(/up from 2 of 2/);
    await expect.poll(() => outputOf('starling expected web-2'), polling).toMatch(/\b80\b/);

    await machines.run('web-2', 'systemctl kill -s USR2 shop');
    const readMessages = async () => (await machines.try('laptop', 'cat messages')).stdout || null;
    const message = JSON.parse(await eventually('a message arrives', readMessages, deadlineMs, 1_000));
    expect(message.title).toMatch(/shop on web-2 failed \(exit code 1\)/);

    const executablePath = join(scratch, 'browser');
    const inNetwork = `nsenter --net=${machines.rootOf('laptop')}/proc/1/ns/net`;
    writeFileSync(executablePath, `#!/bin/sh\nexec ${inNetwork} ${findBrowser()} "$@"\n`, { mode: 0o755 });
    const args = ['--no-sandbox', '--disable-gpu', '--host-resolver-rules=MAP web-1 10.78.0.1, MAP * ~NOTFOUND'];
    const browser = await chromium.launch({ executablePath, args });
    onTestFinished(() => closeBrowser(browser));
    const page = await browser.newPage({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
    await page.goto(message.acknowledgeLink);
    await page.getByText('starling sign-in').waitFor();
    await page.goto(signInLink);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
    expect(page.url()).not.toContain('sign-in');
    await page.goto(message.acknowledgeLink);
    await page.getByRole('dialog').getByRole('button', { name: 'I am on it' }).tap();
    await eventually(
      'the chat hears of it',
      async () => /Acknowledged by Kim/.test(String(await readMessages())),
      deadlineMs,
      1_000,
    );

    const showIncident = () => outputOf(`starling incidents ${message.findings[0].incident}`);
    await expect.poll(showIncident, polling).toMatch(/FATAL: the key of password=\S+ was rejected/);
    expect(await showIncident()).not.toContain('hunter2secret');

    // The senders restart for these changes, which must cause no message.
    await machines.run(
      'laptop',
      `
    starling page http://10.78.0.1:8080
    starling receivers http://laptop:9000/new
    starling notify test --from web-2`,
    );
    const received = String(await readMessages()).replaceAll('}{', '},{');
    const messages = JSON.parse(`[${received}]`) as { title: string; link: string }[];
    expect(messages.filter(({ title }) => !/shop on web-2|test/i.test(title))).toEqual([]);
    expect(messages.at(-1)?.link).toMatch(/^http:\/\/10\.78\.0\.1:8080\//);
    expect(await machines.run('web-2', 'grep NOTIFY= /etc/starling/node.env')).toContain('/new');
  },
);
