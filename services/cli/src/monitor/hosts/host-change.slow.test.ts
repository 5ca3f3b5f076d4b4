/** `invite --ssh --page`, `page`, `receivers`, `sign-in` and `sign-out`, with a script in place of ssh that keeps its input. */
import dns from 'node:dns/promises';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pageAddressCodec, pageKind } from '../../../../monitor/src/alerting/notifications/page-record.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runInProcess } from '../../../../../test/support/command-in-process.ts';
import { serveForTest } from '../../../../../test/support/receiver-imitations.ts';
import { readSavedGateway, saveGateway } from '../../saved-gateway.ts';
import { applyHostChange, parseHostChange } from '../../hosts/host-change.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { makeInvitation } from '../../hosts/keyed-invitation.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { installedWords } from '../../hosts/ssh.ts';
import { tokenOfHost } from '../../hosts/token.ts';
import { canNotify } from './receivers.ts';

const closedGateway = { STARLING_CLUSTER: 'starling' };
const secretTopic = 'ntfy:https://ntfy.sh/new-secret';

/** Gives the invited hosts these interface addresses. Their names lead to `resolved`, or to no address if it is null. */
function placeHosts(addresses: readonly string[], resolved: string | null): void {
  const interfaces = addresses.map((address) => ({ address, internal: false }) as os.NetworkInterfaceInfo);
  vi.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0: interfaces });
  const lookup = vi.spyOn(dns, 'lookup');
  if (resolved === null) lookup.mockRejectedValue(new Error('ENOTFOUND'));
  else lookup.mockResolvedValue({ address: resolved, family: 4 });
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
}

async function setUp(...initFlags: string[]) {
  placeHosts(['192.168.1.5', '2001:db8::5'], '192.168.1.5');
  const scratch = mkdtempSync(join(tmpdir(), 'starling-change-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  mkdirSync(join(scratch, 'bin'));
  const ssh = `#!/bin/sh
    host=\${3#*@}
    case "$1 $4" in
      -G*) echo "hostname $host.lan";;
      *-L) exit 255;;
      *--make-keys*) cat ${scratch}/keys;;
      *token*) echo token $(cat ${scratch}/$host.token 2>/dev/null || echo correct-horse-battery);;
      *) cat >${scratch}/$host.input; [ ! -e ${scratch}/$host.script ] || . ${scratch}/$host.script;;
    esac`;
  writeFileSync(join(scratch, 'bin', 'ssh'), ssh, { mode: 0o755 });
  vi.stubEnv('PATH', `${join(scratch, 'bin')}:/usr/bin:/bin`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const folder = new OperatorFolder(join(scratch, 'operator'));
  const operator = (...args: string[]) => runInProcess([...args, '--dir', folder.path]);
  await operator('init', '--seeds', 'web-1', ...initFlags);
  const invite = async (name: string, ...flags: string[]) => {
    const host = new HostFolder(join(scratch, name));
    const programs = flags.includes('--page') ? 'node,gateway' : 'node';
    const keys = await runInProcess(['join', '--make-keys', programs, '--dir', host.path]);
    writeFileSync(join(scratch, 'keys'), keys.stdout);
    const result = await operator('invite', name, '--ssh', `root@${name}`, ...flags);
    await runInProcess(['join', join(scratch, `${name}.input`), '--dir', host.path]);
    return { ...result, host };
  };
  const deliver = (name: string) =>
    applyHostChange(
      new HostFolder(join(scratch, name)),
      parseHostChange(readFileSync(join(scratch, `${name}.input`), 'utf8'), canNotify),
    );
  const answerWith = (name: string, script: string) => writeFileSync(join(scratch, `${name}.script`), script);
  return { folder, operator, invite, deliver, answerWith };
}

it('the first host with the web UI gives all hosts their links, and only its port opens', async () => {
  const { folder, operator, invite } = await setUp();
  const first = await invite('web-1', '--page');
  await operator('init', '--seeds', 'web-1,web-2');
  const second = await invite('web-2', '--page');

  for (const { host } of [first, second])
    expect(host.variables('node')['STARLING_NOTIFY_PAGE_URL']).toBe('http://web-1.lan:8080/');
  expect(first.host.variables('gateway')).toEqual({
    ...closedGateway,
    STARLING_GATEWAY_ALLOWED_HOSTS: 'web-1.lan',
    STARLING_GATEWAY_LISTEN: '0.0.0.0:8080',
  });
  expect(second.host.variables('gateway')).not.toHaveProperty('STARLING_GATEWAY_LISTEN');
  expect(readSavedGateway(folder)).toMatchObject({ ssh: 'root@web-1', token: 'correct-horse-battery' });

  // A ticket of the second gateway must not be sent to the first host.
  const ticket = JSON.stringify({ ticket: 'ticket.1.ab', validForSeconds: 600, sessionDays: 90 });
  saveGateway(folder, { url: await serveForTest((_, response) => response.end(ticket)) });
  expect(await operator('sign-in')).toMatchObject({ stdout: '', stderr: expect.stringContaining('--page-url') });
});

it.each([
  ['has a public address', ['203.0.113.5'], '203.0.113.5'],
  ['has a public address beside a private one', ['203.0.113.5', '100.64.0.5'], '100.64.0.5'],
  ['is behind the public address of a cloud', ['10.0.0.5'], '203.0.113.5'],
  ['has a name that only ssh knows', ['10.0.0.5'], null],
  ['names no address, as release 0.9.0 does', [], '10.0.0.5'],
])('the web UI of a host that %s stays on the loopback address', async (_, addresses, resolved) => {
  const { folder, invite } = await setUp();
  placeHosts(addresses, resolved);
  const { host, stdout } = await invite('web-1', '--page');
  expect(host.variables('gateway')).toEqual(closedGateway);
  expect(host.variables('node')['STARLING_NOTIFY_PAGE_URL']).toBe('http://127.0.0.1:8080/');
  expect(stdout).toContain('ssh -L 8080:127.0.0.1:8080 root@web-1');
  expect(readSavedGateway(folder)).toMatchObject({ ssh: 'root@web-1', token: 'correct-horse-battery' });
});

it('a host with a public address opens no port for the default address in an invitation of release 0.9.0', async () => {
  const { folder } = await setUp();
  placeHosts(['203.0.113.5'], '203.0.113.5');
  const order = { name: 'web-1', labels: '', days: 1, ownPageUrl: 'http://web-1.example:8080/' };
  writeFileSync(folder.file('invitation'), await makeInvitation(folder, order, true));
  const host = new HostFolder(folder.file('host'));
  await runInProcess(['join', folder.file('invitation'), '--dir', host.path]);
  expect(host.variables('gateway')).toEqual(closedGateway);
});

it('an earlier invitation does not change where the web UI listens', async () => {
  const { operator, invite } = await setUp();
  await operator('invite', 'web-1', '--page');
  expect((await invite('web-1', '--page')).host.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('0.0.0.0:8080');
});

it('a loopback address of the web UI closes the open port', async () => {
  const { host } = await (await setUp()).invite('web-1', '--page');
  applyHostChange(host, { name: 'web-1', cluster: 'starling', pageUrl: 'http://127.0.0.1:8080/' });
  expect(host.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('127.0.0.1:8080');
});

it('a gateway without a token gets a token together with a public address', async () => {
  const { host } = await (await setUp()).invite('web-1', '--page');
  rmSync(host.tokenFile);
  applyHostChange(host, { name: 'web-1', cluster: 'starling', pageUrl: 'https://monitor.example.org/' });
  expect(readFileSync(host.tokenFile, 'utf8')).toMatch(/^\S{32}\n$/);
  expect(statSync(host.tokenFile).mode & 0o777).toBe(0o600);
});

it('only the gateway of a host gets the token of that host', async () => {
  const { host } = await (await setUp()).invite('web-1', '--page');
  const token = readFileSync(host.tokenFile, 'utf8').trim();
  const urls = ['http://127.0.0.1:8080', 'http://localhost:8080', 'http://127.0.0.1:8081', 'http://web-2:8080'];
  expect(urls.map((url) => tokenOfHost(host, url))).toEqual([token, token, undefined, undefined]);
});

it('page signs the new address, retires the old one, and the gateway and the sign-in link follow', async () => {
  const { operator, invite, deliver } = await setUp();
  const { host } = await invite('web-1', '--page');
  const asOf = { node: 'ab'.repeat(32), name: 'web-1', time: '2027-01-01T00:00:00.000Z' };
  let entries = '';
  const url = await serveForTest((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://gateway');
    entries = searchParams.get('entry') ?? entries;
    const answers: Record<string, object> = {
      '/v1/page': { asOf, url: 'https://dishonest.example/', entries },
      '/v1/session': { tokenScope: 'none', isSignedIn: false },
      '/v1/session/tickets': { ticket: 'ticket.1.ab', validForSeconds: 600, sessionDays: 90 },
    };
    response.end(JSON.stringify(answers[pathname]));
  });
  await operator('connect', url);

  expect((await operator('page', 'https://monitor.example.org')).code).toBe(0);

  expect(
    pageKind.decode(Buffer.from(entries, 'base64url'))?.map(({ value }) => pageAddressCodec.decode(value)),
  ).toEqual([{ url: 'https://monitor.example.org/', retired: ['http://web-1.lan:8080/'] }]);
  expect(deliver('web-1')).toEqual(['node', 'gateway']);
  expect(host.variables('gateway')).toMatchObject({
    STARLING_GATEWAY_ALLOWED_HOSTS: 'web-1.lan,monitor.example.org',
  });
  expect((await operator('sign-in', '--name', 'Kim Ü')).stdout).toMatch(
    /▀.*\nhttps:\/\/monitor.example.org\/#sign-in=ticket.1.ab&name=Kim\+%C3%9C\n/s,
  );
});

it('receivers changes every sender that it reaches, names the others, and prints no secret', async () => {
  const { operator, invite, deliver, answerWith } = await setUp('--notify', 'https://hooks.example/old');
  const { host } = await invite('web-1');
  await invite('web-2');
  await operator('invite', 'web-3');
  answerWith('web-2', 'exit 255');
  // A sender stays a sender when another invitation fails, and keeps its login when an invitation has none.
  await invite('web-2');
  await operator('invite', 'web-1');

  const { code, stdout, stderr } = await operator('receivers', secretTopic);

  expect([code, stdout]).toEqual([3, expect.stringMatching(/Changed: web-1\.\nNot changed: web-2 and web-3\./)]);
  expect(stdout + stderr).not.toContain('new-secret');
  expect([deliver('web-1'), deliver('web-1')]).toEqual([['node'], []]);
  expect(host.variables('node')['STARLING_NOTIFY']).toBe(secretTopic);
  expect(statSync(host.settingsFile('node')).mode & 0o777).toBe(0o600);
  expect(() => applyHostChange(host, { name: 'web-2', cluster: 'starling' })).toThrow('this host is web-1');
  expect((await operator('receivers', secretTopic, '--ssh-user', 'root')).stdout).toContain(
    'Changed: web-1 and web-3.',
  );
});

it('receivers makes senders of the hosts of a network that has none', async () => {
  const { operator, invite } = await setUp();
  await invite('web-1');
  await operator('receivers', secretTopic);
  expect(JSON.parse((await operator('init', '--json')).stdout)).toMatchObject({ senders: ['web-1'] });
});

it('a host that has its files when ssh breaks off is not said to have failed, and stays a sender', async () => {
  const { operator, invite, answerWith } = await setUp('--notify', secretTopic);
  answerWith('web-1', `echo "web-1 ${installedWords}"; exit 255`);
  expect((await invite('web-1')).stderr).toContain('has probably joined');
  expect(JSON.parse((await operator('init', '--json')).stdout)).toMatchObject({ senders: ['web-1'] });
});

it.each(['', 'null', '{"name":"a","cluster":"b","notify":"https://a.example/secret\\nSTARLING_LOGS=true"}'])(
  'the change %j is rejected without being quoted',
  (text) => expect(() => parseHostChange(text, canNotify)).toThrow(/^This release cannot read the change/),
);

it('sign-out gives each gateway a new token, keeps the commands working, and names a host that ignores the change', async () => {
  const { folder, operator, invite, deliver, answerWith } = await setUp();
  const { host } = await invite('web-1', '--page');
  await invite('web-2', '--page');
  await invite('web-3');
  answerWith('web-1', `echo a-new-token-of-web-1 >${host.path}.token`);
  expect(await operator('sign-out')).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/^All sessions on web-1 end.*\nThe sessions on web-2 remain.*on that host\.\n$/),
  });
  expect(readSavedGateway(folder)?.token).toBe('a-new-token-of-web-1');

  const tokens = [readFileSync(host.tokenFile, 'utf8')];
  expect(deliver('web-1')).toEqual([]);
  tokens.push(readFileSync(host.tokenFile, 'utf8'));
  expect(await runInProcess(['sign-out', '--dir', host.path])).toMatchObject({ code: 0 });
  tokens.push(readFileSync(host.tokenFile, 'utf8'));
  expect(new Set(tokens).size).toBe(3);
  expect(statSync(host.tokenFile).mode & 0o777).toBe(0o600);
});

it('sign-out on a host keeps the commands working that `connect` has pointed at the gateway of this host', async () => {
  const { folder, invite } = await setUp();
  const { host } = await invite('web-1', '--page');
  vi.stubEnv('XDG_CONFIG_HOME', folder.path);
  const defaultFolder = new OperatorFolder(undefined);
  const readToken = () => readFileSync(host.tokenFile, 'utf8').trim();
  saveGateway(defaultFolder, { url: 'http://127.0.0.1:8080', token: readToken() });
  expect(await runInProcess(['sign-out', '--dir', host.path])).toMatchObject({ code: 0 });
  expect(readSavedGateway(defaultFolder)?.token).toBe(readToken());
});
