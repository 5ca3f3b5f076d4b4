/** The receivers, the links and the logs of a host that joins. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { HostFolder } from '../../hosts/host-folder.ts';
import { inviteWith, run, setUp } from '../../hosts/join.fixture.ts';
import { makeLeafKey, publicKeyInfoOf } from '../../hosts/keys.ts';

it('init, invite, join and leave print only JSON with --json, and no secret of a receiver', async () => {
  const { scratch, operator, host } = await setUp();
  const settings = await operator('init', '--json', '--notify', 'https://ntfy.sh/secret');
  expect(JSON.parse(settings.stdout)).toEqual({
    folder: join(scratch, 'operator'),
    cluster: 'starling',
    helmCommands: [],
    isNew: false,
    seeds: ['web-1:9740', 'web-2.example.org:9740'],
    receivers: ['ntfy ntfy.sh'],
    senders: [],
    pageUrl: null,
    operatorKeys: [expect.any(String), expect.any(String)],
  });
  const { invitation, ...invited } = JSON.parse((await operator('invite', 'web-1', '--page', '--json')).stdout);
  expect(invited).toEqual({ name: 'web-1', receivers: ['ntfy ntfy.sh'], state: 'invited' });
  writeFileSync(join(scratch, 'invitation'), invitation);
  const joined = await run('join', join(scratch, 'invitation'), '--dir', host.path, '--json');
  expect(JSON.parse(joined.stdout)).toEqual({
    name: 'web-1',
    folder: host.path,
    state: 'installed',
    peers: [],
    tokenFile: host.tokenFile,
  });
  expect(joined.stderr).toContain('has the files of web-1');
  // Without a node, nothing listens at this address.
  appendFileSync(host.settingsFile('node'), 'STARLING_API_LISTEN=127.0.0.1:1\n');
  expect(JSON.parse((await run('leave', '--dir', host.path, '--json')).stdout)).toEqual({
    name: 'web-1',
    isAnnounced: false,
  });
});

describe('a host that joins', () => {
  it('gets the settings for the address of the web UI, also when that address changes', async () => {
    const { operator, host, admit } = await setUp();
    await operator('init', '--page-url', 'https://monitor.example.org/starling/');
    await admit('--page');
    expect(host.variables('gateway')).not.toHaveProperty('STARLING_GATEWAY_LISTEN');
    expect((await operator('init', '--page-url', 'http://web-1:8088')).stdout).toContain('without TLS');
    await admit('--page');
    expect(host.variables('node')).toMatchObject({ STARLING_NOTIFY_PAGE_URL: 'http://web-1:8088/' });
    expect(host.variables('gateway')).toMatchObject({
      STARLING_GATEWAY_ALLOWED_HOSTS: 'monitor.example.org,web-1',
      STARLING_GATEWAY_LISTEN: expect.stringMatching(/^(?:0\.0\.0\.0|\[::\]):8088$/),
    });
    expect((await operator('init', '--page-url', 'web-1')).stderr).toMatch(/^--page-url: it is not an http/);
  });

  it.each(['init', 'invite'])('reads logs only after %s --logs, and keeps its own refusal', async (command) => {
    const { host, admit, operator } = await setUp();
    await admit();
    expect(host.variables('node')['STARLING_LOGS']).toBeUndefined();
    if (command === 'init') await operator('init', '--logs');
    const flags = command === 'invite' ? ['--logs'] : [];
    await admit(...flags);
    expect(host.variables('node')['STARLING_LOGS']).toBe('true');
    const file = host.settingsFile('node');
    writeFileSync(file, readFileSync(file, 'utf8').replace('STARLING_LOGS=true', 'STARLING_LOGS=false'));
    await admit(...flags);
    expect(host.variables('node')['STARLING_LOGS']).toBe('false');
  });
});

it('invite --ssh does not count a host that failed to join among the senders', async () => {
  const prepared = await setUp();
  await prepared.operator('init', '--notify', 'https://ntfy.sh/topic');
  const key = Buffer.from(publicKeyInfoOf(makeLeafKey())).toString('base64');
  const ssh = `case "$4" in *--make-keys*) echo key ${key};; *) exit 1;; esac`;
  expect(await inviteWith({ 'bin/ssh': ssh }, prepared)).toMatch(/will send notifications.*has not joined/s);
  expect((await prepared.operator('init')).stdout).toContain('The next 3 hosts that you invite');
});

describe('the receivers of init', () => {
  const mail = "smtp://ops:it's secret@mail.example?to=a@example.org,b@example.org";
  const saved = 'smtp://ops:it%27s%20secret@mail.example?to=a@example.org,b@example.org,https://ntfy.sh/secret';

  it('reach the first three hosts, also when one is invited again, and appear in no message', async () => {
    const { scratch, operator } = await setUp();
    // No command asks a seed on the loopback address, so the folder's own count decides.
    await operator('init', '--seeds', '127.0.0.1');
    const outputs = [(await operator('init', '--notify', mail, '--notify', 'https://ntfy.sh/secret')).stdout];
    const received: (string | undefined)[] = [];
    for (const [index, name] of ['a', 'b', 'c', 'd', 'b'].entries()) {
      const { stdout, stderr } = await operator('invite', name);
      const host = new HostFolder(join(scratch, `host-${index}`));
      writeFileSync(join(scratch, 'invitation'), stdout);
      outputs.push(stderr, (await run('join', join(scratch, 'invitation'), '--dir', host.path)).stdout);
      received.push(host.variables('node')['STARLING_NOTIFY']);
    }
    expect(received).toEqual([saved, saved, saved, undefined, saved]);
    expect(outputs[0]).toContain('Notifications: mail mail.example, ntfy ntfy.sh.');
    expect(outputs.join('').replaceAll('lasting secret', '')).not.toContain('secret');
    expect(readFileSync(join(scratch, 'operator', 'network.json'), 'utf8')).not.toContain('secret');
  });

  it('do not change on invited senders, and a repeated init says so', async () => {
    const { operator } = await setUp();
    expect((await operator('init', '--notify', mail)).stdout).toContain('The next 3 hosts that you invite');
    for (const name of ['a', 'b', 'c']) await operator('invite', name);
    const { stdout } = await operator('init', '--notify', 'https://ntfy.sh/secret');
    expect(stdout).toContain('keep their receivers until you invite them again: a, b, c.');
    expect(stdout).not.toContain('The next');
  });

  it('give way to those of invite, and "none" removes them from the host', async () => {
    const { operator, host, admit } = await setUp();
    await operator('init', '--notify', mail);
    await admit('--notify', 'https://hooks.example/own');
    expect(host.variables('node')['STARLING_NOTIFY']).toBe('https://hooks.example/own');
    expect(await admit('--notify', 'none')).toContain('STARLING_NOTIFY changes');
    expect(host.variables('node')['STARLING_NOTIFY']).toBe('');
  });

  it('are refused in Latin-1, which would garble a password', async () => {
    const { scratch, operator } = await setUp();
    writeFileSync(join(scratch, 'operator', 'receivers'), 'smtp://ops:Größe@mail.example?to=a@example.org\n', 'latin1');
    expect(await operator('invite', 'web-1')).toEqual({
      stdout: '',
      stderr: expect.stringContaining('Save it as UTF-8'),
    });
  });

  it('are checked at once', async () => {
    const { operator } = await setUp();
    expect((await operator('init', '--notify', 'smtp://ops:secret@mail.example')).stderr).toMatch(
      /^(?!.*secret).*recipients/s,
    );
  });
});
