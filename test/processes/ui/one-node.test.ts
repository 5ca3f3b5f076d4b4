/** Tests in a real browser what a person does with one real node: retiring, silencing, revoking, and reading incidents. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { OperatorFolder } from '../../../services/cli/src/hosts/operator-folder.ts';
import { main } from '../../../services/cli/src/main.ts';
import { serveEditor, signingEditor } from '../../../services/cli/src/monitor/policy/editor.ts';
import { Machine } from '../../../services/telemetry/src/measuring/machine.fixture.ts';
import { deadlineMs, fillQueues, queueSettings, run, startGateway, today } from '../compatibility/programs.ts';
import { cluster, type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { noRules } from '../../support/cluster-process.ts';
import { isInstalled } from '../../support/installed.mjs';
import { proxyLogin, startRealProxy } from '../../support/real-proxies.ts';
import { storeYear } from '../../support/stored-past.ts';
import { expectReadable } from './accessibility.ts';
import { browserSkipReason, closeBrowser, launchBrowser, type OpenPage, openPage } from './browser.ts';

const token = 'correct-horse-battery-staple';
let network: ProcessNetwork;
let browser: Browser;
let machine: Machine;
let operator: OperatorFolder;
let node: NodeProcess;
let tokenFile: string;
/** The gateway asks for its token before every request. */
let url: string;

const listener = (hexPort: string): string =>
  `   0: 00000000:${hexPort} 00000000:0000 0A 00000000:00000000 00:00000000 00000000    33        0 1${Number.parseInt(hexPort, 16)} 1\n`;

async function startNode(): Promise<void> {
  network = await ProcessNetwork.open();
  machine = new Machine();
  machine.write('proc/net/tcp', listener('0050') + listener('01BB'));
  machine.write('etc/passwd', '<b>www</b>:x:33:33::/:/bin/sh\n');
  const queueFull = { metric: 'queue_length', above: 1, text: 'Queue {queue} is full' };
  machine.write('rules.json', JSON.stringify({ ...JSON.parse(noRules), 'queue-full': queueFull }));
  operator = new OperatorFolder(join(network.folder, 'operator'));
  await operator.create(cluster, ['host-1:9740']);
  const program = await network.prepare('host-1', [], {
    ...queueSettings(network, 'host-1'),
    STARLING_RULES: join(machine.root, 'rules.json'),
    STARLING_HOST_ROOT: machine.root,
    STARLING_EXPECTATIONS: 'true',
    STARLING_OPERATOR_KEYS: operator.signer().id,
  });
  storeYear(program.dataDir, Date.now());
  node = network.run(program);
  tokenFile = join(network.folder, 'token');
  writeFileSync(tokenFile, `${token}\n`);
  const settings = { STARLING_GATEWAY_TOKEN_FILE: tokenFile };
  [{ url }] = await Promise.all([startGateway(network, today.gateway, [node], settings), node.self()]);
}

async function open(address: string, options: Parameters<typeof openPage>[2] = {}): Promise<OpenPage> {
  const opened = await openPage(browser, address, options);
  onTestFinished(() => opened.page.context().close());
  return opened;
}

const openSignedIn = (query: string): Promise<OpenPage> =>
  open(`${url}/${query}`, { extraHTTPHeaders: { authorization: `Bearer ${token}` } });

async function enterToken(page: Page, text: string): Promise<void> {
  await page.getByLabel('Token').fill(text);
  await page.getByLabel('Token').press('Enter');
}

/** Runs a command in this process, and returns its exit code and its output. */
async function command(...args: string[]): Promise<[number, string]> {
  let output = '';
  vi.stubEnv('STARLING_GATEWAY_TOKEN_FILE', tokenFile);
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((text) => Boolean((output += String(text))));
  const code = await main([...args, '--url', url]).finally(() => write.mockRestore());
  return [code, output];
}

describe.skipIf(browserSkipReason !== '')(`A person${browserSkipReason}`, () => {
  beforeAll(async () => {
    [browser] = await Promise.all([launchBrowser(), startNode()]);
  });
  afterAll(async () => {
    await Promise.all([closeBrowser(browser), network?.close()]);
    machine?.remove();
  });
  afterEach(() => void vi.unstubAllEnvs());

  it('reads the scope and the ports, and retires a port with one click', async () => {
    await expect.poll(() => node.get('/v1/scope'), { timeout: deadlineMs }).toMatchObject({ ports: 2 });
    const { page } = await openSignedIn('?view=list');
    await page.getByRole('button', { name: 'Limits' }).click();
    expect(await page.getByTestId('scope').innerText()).toMatch(/^Watched: .*2 ports$/);
    await page.getByTestId('node-row').getByText('ports 80, 443').click();
    await page.getByText('Ports, mounts and other details').click();
    await page.getByRole('button', { name: 'Retire port 443' }).click();
    await page.getByTestId('expectations').getByText('retired').waitFor();
    expect(await page.getByTestId('expectations').innerText()).toContain('port 80 user <b>www</b>');
    expect(await node.get('/v1/scope')).toMatchObject({ ports: 1 });

    const { page: overview } = await openSignedIn('');
    await overview.getByTestId('gaps').getByRole('button', { name: 'gap' }).click();
    await overview.getByTestId('gaps').getByText('no machine sends notifications').waitFor();
    expect(await overview.getByTestId('gaps').innerText()).toMatch(/Needs attention: messages.*Add a receiver/s);
  });

  it('sees what changed before a finding, the year of its machine, and its incident after the end', async () => {
    expect((await command('mark', '<b>deploy 42</b>'))[0]).toBe(0);
    fillQueues(node, { '<b>a</b>': 7 });
    const { page, complaints } = await openSignedIn('?view=list');
    const row = page.getByRole('button', { name: /Queue <b>a<\/b> is full/ });
    expect(await row.locator('[data-row=changed]').innerText()).toMatch(/ before: "<b>deploy 42<\/b>" was marked$/);
    await row.click();
    expect(await page.getByTestId('changes').innerText()).toMatch(/\d\d:\d\d +"<b>deploy 42<\/b>" was marked/);
    await page.getByRole('button', { name: '1 y', exact: true }).click();
    await page.getByRole('img', { name: /^Memory: used from \d.* to (?:79|80)\.\d %/ }).waitFor();
    await page.getByRole('img', { name: /^Check passed/ }).waitFor();
    await page.getByRole('img', { name: /^Queue length: <b>a<\/b> from \d/ }).waitFor();
    await expect.poll(() => page.url(), { timeout: deadlineMs }).toContain('range=1y');

    const content = page.getByTestId('incidents');
    await page.getByRole('link', { name: /^Report of host-1: Queue/ }).click();
    await page.getByRole('heading', { name: 'host-1: Queue <b>a</b> is full' }).waitFor();
    expect(await content.innerText()).toMatch(/since .*still open[^]*What to do\s+To change a rule/);
    const address = page.url();
    fillQueues(node, { '<b>a</b>': 0 });
    await page.getByRole('link', { name: 'Incidents' }).first().click();
    await page
      .getByTestId('incident-row')
      .filter({ hasText: 'Queue' })
      .getByText(/ to .*\d\d:\d\d$/)
      .waitFor();
    await page.getByLabel('Filter incidents').fill('host-2');
    await page.getByText('No incident matches the filter.').waitFor();
    await page.goto(address);
    await content.getByText('Resolved', { exact: true }).waitFor();
    await content.getByRole('link', { name: 'host-1', exact: true }).click();
    await page.getByTestId('node-panel').waitFor();
    expect(complaints).toEqual([]);
    await page.goto(`${url}/?incident=00000000-1`);
    await content.getByText(/This view does not have this incident/).waitFor();
  });

  it('signs in, acknowledges an incident, silences a node and ends the silence', async () => {
    fillQueues(node, { a: 2 });
    const { page } = await open(`${url}/?view=list`);
    const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
    await enterToken(page, 'a-wrong-token');
    await page.getByText('This is not the token of this gateway.').waitFor();
    await enterToken(page, token);
    const row = page.locator('[data-cause="queue-full"]');
    await press('I am on it');
    await press('Add name or comment…');
    await page.getByLabel('Your name').fill('<b>Jürgen</b>');
    await page.getByLabel('Your name').press('Enter');
    await row.getByText('Acknowledged by <b>Jürgen</b>').waitFor();
    expect(await command('status')).toEqual([3, expect.stringMatching(/Queue a is full[^]*\n +Acknowledged by <b>J/)]);
    const [, id = ''] = /(\S+) .*still open.*Queue a is full/.exec((await command('incidents'))[1]) ?? [];
    await expect.poll(() => command('incidents', id)).toEqual([0, expect.stringContaining('On call')]);
    await command('ack', id, '--comment', 'mine now');
    const bothEntries = /Jürgen<\/b> \(named in the browser\) through gateway.*\n.*\(by command\).*: mine now\n/;
    await expect.poll(() => command('incidents', id)).toEqual([0, expect.stringMatching(bothEntries)]);
    await press('Withdraw');
    await row.getByRole('button', { name: 'I am on it' }).waitFor();
    await page.getByRole('button', { name: /Queue a is full/ }).click();
    expect(await page.evaluate('document.cookie')).toBe('');

    await press('Silence ...');
    await page.getByLabel('Reason').fill('<b>new disk</b>');
    await press('Silence');
    expect(await page.getByTestId('silence-note').first().innerText()).toMatch(/^silenced until .*: <b>new disk<\/b>$/);
    const silenced = /Queue a is full.*\n[^]* +host-1: silenced until .* UTC \(<b>new disk<\/b>\)\n/;
    expect(await command('status')).toEqual([3, expect.stringMatching(silenced)]);

    await press('End silence');
    await page.getByTestId('silence-note').first().waitFor({ state: 'detached' });
    await press('Sign out');
    await page.getByLabel('Token').waitFor();
  });

  it('follows the button of a message on a phone, and the sign-in finishes the acknowledgement', async () => {
    fillQueues(node, { phone: 2 });
    const { url: ownUrl } = await startGateway(network, today.gateway, [node], {
      STARLING_GATEWAY_TOKEN_FILE: tokenFile,
      STARLING_GATEWAY_TOKEN_SCOPE: 'write',
    });
    const idOf = async () => /(\S+) .*still open.*Queue phone is full/.exec((await command('incidents'))[1])?.[1];
    await expect.poll(idOf, { timeout: deadlineMs }).toBeDefined();
    const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
    const { page } = await open(`${ownUrl}/?incident=${await idOf()}&action=acknowledge`, phone);
    await page.getByLabel('Your name').fill('Kim');
    expect((await command('status'))[1]).not.toContain('Kim');
    await page.getByRole('dialog').getByRole('button', { name: 'I am on it' }).tap();
    await enterToken(page, token);
    await page
      .getByTestId('people-lane')
      .getByText(/acknowledged by Kim \(named in the browser\), signed by /)
      .waitFor();
    expect(await page.evaluate('localStorage.getItem("starling.name")')).toBe('Kim');

    await page.getByRole('button', { name: 'Add a note' }).tap();
    await page.getByRole('textbox', { name: 'Note' }).fill('pasted by mistake');
    await page.getByRole('button', { name: 'Save note' }).tap();
    page.once('dialog', (question) => void question.accept());
    await page.getByRole('button', { name: 'Withdraw note' }).tap();
    const notes = page.getByTestId('notes');
    await notes.getByText(/Kim .*signed by .*has withdrawn a note/).waitFor();
    expect(await notes.innerText()).not.toContain('pasted by mistake');
  });

  it.skipIf(!isInstalled('nginx'))(
    'needs no token behind a trusted nginx, and acts under the name of its login',
    async () => {
      const { url: ownUrl } = await startGateway(network, today.gateway, [node], {
        STARLING_GATEWAY_TOKEN_FILE: tokenFile,
        STARLING_GATEWAY_USER_HEADER: 'Remote-User',
        STARLING_GATEWAY_TRUSTED_PROXIES: '127.0.0.1',
      });
      const withUser = (text: string) => text.replace('}', 'proxy_set_header Remote-User $remote_user; }');
      const proxy = await startRealProxy('nginx', Number(new URL(ownUrl).port), withUser);
      onTestFinished(() => proxy.stop());
      const proxied = `https://${proxyLogin.username}:${proxyLogin.password}@127.0.0.1:${proxy.port}/starling`;
      const env = { NODE_EXTRA_CA_CERTS: proxy.authorityFile };
      await run(today.cli, ['silence', 'host-1', '--rule', 'cpu-busy', '--for', '1h', '--url', proxied], env);
      expect((await command('silence', 'list'))[1]).toContain('asked by ops (signed in)');
      expect((await fetch(`${ownUrl}/v1/nodes`)).status).toBe(401);
    },
  );

  it('makes a rule with "Alert me" on a chart, and gets its alert', async () => {
    const socket = join(network.folder, 'editor.sock');
    onTestFinished(await serveEditor(socket, null, signingEditor(operator)));
    const setBacklog = (count: number): void =>
      writeFileSync(join(node.program.folder, 'textfiles', 'backlog.prom'), `backlog{team="mail"} ${count}\n`);
    setBacklog(40);
    onTestFinished(() => setBacklog(0));
    const gateway = await startGateway(network, today.gateway, [node], { STARLING_GATEWAY_POLICY_EDITOR: socket });
    const poll = { timeout: deadlineMs };
    await expect.poll(() => node.get('/v1/series/values?metric=backlog&from=1h'), poll).toMatchObject({ lines: [{}] });

    const { page, complaints } = await open(`${gateway.url}/?page=metrics&metric=backlog`);
    await page.getByRole('button', { name: 'Alert me…' }).click();
    await page.getByText('In this range, the rule would not have fired.').waitFor();
    await page.getByLabel('Threshold').fill('30');
    await page.getByLabel('On average over').selectOption('one measurement');
    await page.getByText('the rule would have fired once').waitFor();
    await expectReadable(page);
    await page.getByRole('button', { name: 'Add the rule' }).click();
    await page.getByText('The rule backlog is added.').waitFor();
    await expect.poll(async () => (await command('status'))[1], poll).toContain('backlog: mail is at 40');
    expect(complaints).toEqual([]);
  });

  it('leads from the chart of a Unix time to the series of its age', async () => {
    const metric = 'backup_timestamp_seconds';
    const line = `${metric} ${Math.floor(Date.now() / 1_000) - 1_000}\n`;
    writeFileSync(join(node.program.folder, 'textfiles', 'backup.prom'), line);
    const ages = () => node.get(`/v1/series/values?metric=${metric}:age&from=1h`);
    await expect.poll(ages, { timeout: deadlineMs }).toMatchObject({ lines: [{}] });

    const { page } = await openSignedIn(`?node=${await node.id()}`);
    await page.locator(`.machine-chart a[href*="${metric}"]`).click();
    await page.getByTestId('metrics').locator('canvas').first().waitFor();
    expect(new URL(page.url()).searchParams.get('metric')).toBe(`${metric}:age`);
    expect(await page.getByRole('button', { name: 'Alert me…' }).count()).toBe(0);
  });

  it('tells a revoked node from an unknown one', async () => {
    const stolen = await network.start('stolen', [node.address]);
    const stolenId = await stolen.id();
    const names = async (): Promise<string[]> => (await node.nodes()).map(({ name }) => name);
    await expect.poll(names, { timeout: deadlineMs }).toContain('stolen');
    expect((await command('revoke', 'stolen', '--dir', operator.path))[0]).toBe(0);
    await stolen.kill();

    const { page } = await openSignedIn(`?node=${stolenId}`);
    await page.getByRole('heading', { name: 'Revoked', exact: true }).waitFor();
    await page.getByText(/An operator revoked stolen on /).waitFor();
    await page.goto(`${url}/?node=${'0'.repeat(64)}`);
    await page.getByText(/does not know this machine/).waitFor();
  });

  it.skipIf(!isInstalled('nginx') || !isInstalled('caddy')).each(['nginx', 'caddy'] as const)(
    'signs in and runs a command through %s, with TLS, a sub-path and a password',
    async (program) => {
      const proxy = await startRealProxy(program, Number(new URL(url).port));
      onTestFinished(() => proxy.stop());
      const proxied = `https://127.0.0.1:${proxy.port}/starling`;
      const { page } = await open(`${proxied}?view=list`, { ignoreHTTPSErrors: true, httpCredentials: proxyLogin });
      await enterToken(page, token);
      await page.locator('[data-testid=live-state][data-state=live]').waitFor();
      await page.close();

      const output = async (env: NodeJS.ProcessEnv, ...args: string[]): Promise<string> => {
        const { stdout, stderr } = await run(today.cli, args, env);
        return stdout + stderr;
      };
      const withLogin = proxied.replace('//', `//${proxyLogin.username}:${proxyLogin.password}@`);
      const env = { NODE_EXTRA_CA_CERTS: proxy.authorityFile, STARLING_GATEWAY_TOKEN_FILE: tokenFile };
      expect(await output(env, 'silence', 'host-1', '--for', '90min', '--url', withLogin)).toMatch(/^Silenced host-1/);
      if (program === 'caddy') return;
      expect(await output(env, 'status', '--url', proxied)).toContain('asks for a login');
      const untrusted = await output({}, 'status', '--url', withLogin);
      expect(untrusted).toContain('NODE_EXTRA_CA_CERTS');
      expect(untrusted).not.toContain(proxyLogin.password);
    },
  );
});
