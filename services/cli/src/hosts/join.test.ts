/** What `join` writes on hosts of several kinds, and what `invite --ssh` says when a step fails. */
import { appendFileSync, chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { main } from '../main.ts';
import { listenAddressOf, seedsAsTargets } from './addresses.ts';
import { HostFolder } from './host-folder.ts';
import { makeLeafKey, publicKeyInfoOf } from './keys.ts';
import { describeDoubtfulLines } from './settings-file.ts';

async function run(...args: string[]): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const output = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((text) => Boolean((output[name] += String(text)))),
  );
  try {
    await main(args);
    return output;
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

async function setUp() {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-join-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const operator = (...args: string[]) => run(...args, '--dir', join(scratch, 'operator'));
  await operator('init', '--seeds', 'web-1', '--seeds', 'web-2.example.org');
  const host = new HostFolder(join(scratch, 'host'));
  const admit = async (...flags: string[]): Promise<string> => {
    writeFileSync(join(scratch, 'invitation'), (await operator('invite', 'web-1', ...flags)).stdout);
    return (await run('join', join(scratch, 'invitation'), '--dir', host.path)).stdout;
  };
  return { scratch, operator, host, admit };
}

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
  it.each([
    [['fd00::2'], '[::]:9740'],
    [['10.0.0.2', '2001:db8::2'], '[::]:9740'],
    [['10.0.0.2'], '0.0.0.0:9740'],
  ])('with the addresses %j listens on %s', (addresses, listen) => {
    expect(listenAddressOf({ name: 'web-2', seeds: ['web-1:9740'] }, addresses)).toBe(listen);
  });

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

  it('gives its gateway the other seeds as targets', async () => {
    const { host, admit } = await setUp();
    await admit('--page', '--labels', 'zone=a', '--labels', 'rack=7');
    expect(host.settings('gateway')['STARLING_GATEWAY_TARGETS']).toBe(
      'web-1=https://127.0.0.1:9741,web-2=https://web-2.example.org:9741',
    );
    expect(host.variables('node')).toMatchObject({
      STARLING_LABELS: 'zone=a,rack=7',
      STARLING_API_REMOTE: 'true',
    });
    expect(seedsAsTargets('10.0.0.1:9740,10.0.0.2:9740,[fd00::3]:9740', 'web-1', ['10.0.0.1'])).toEqual([
      '10.0.0.2=https://10.0.0.2:9741',
      'fd00--3=https://[fd00::3]:9741',
    ]);
  });

  it('reads TRUE as the node does, and joins again with a comment in Latin-1', async () => {
    const { host, admit } = await setUp();
    await admit();
    appendFileSync(host.settingsFile('node'), 'STARLING_API_PLAINTEXT=TRUE\n');
    expect(host.apiUrl()).toBe('http://127.0.0.1:9741');
    appendFileSync(host.settingsFile('node'), '# Zürich\n', 'latin1');
    await admit();
    expect(readFileSync(host.settingsFile('node'), 'utf8')).toContain('STARLING_API_PLAINTEXT=TRUE\n# Z\\xfcrich\n');
  });

  it('keeps its API on the loopback address if the stored folder has no settings', async () => {
    const { scratch, operator, host, admit } = await setUp();
    const file = join(scratch, 'operator', 'network.json');
    writeFileSync(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, 'utf8')) as object), settings: undefined }));
    await operator('init', '--seeds', 'web-1,web-3');
    await admit('--page');
    expect(Object.keys(host.variables('node')).filter((name) => name.includes('API'))).toEqual([]);
    expect(host.settings('gateway')['STARLING_GATEWAY_TARGETS']).toBe('web-1=https://127.0.0.1:9741');
  });

  it('again follows the seeds of the invitation, but keeps seeds that a user has set, and says both', async () => {
    const { operator, host, admit } = await setUp();
    await admit();
    await operator('init', '--seeds', 'web-3');
    expect(await admit()).toContain('STARLING_SEEDS changes from web-1:9740,web-2.example.org:9740 to web-3:9740.');
    const file = host.settingsFile('node');
    appendFileSync(file, 'STARLING_SEEDS=10.8.0.1:9740\n');
    expect(await admit()).toContain('STARLING_SEEDS keeps your own value');
    expect(host.variables('node')['STARLING_SEEDS']).toBe('10.8.0.1:9740');
    expect(describeDoubtfulLines(readFileSync(file, 'utf8'), 'node.env')).toEqual([
      expect.stringMatching(/^node.env, line \d+ has no effect, because line \d+ sets STARLING_SEEDS again/),
    ]);
  });
});

describe('invite --ssh', () => {
  /** Runs the command with these shell scripts in place of the programs of both machines. */
  async function inviteWith(
    scripts: Readonly<Record<string, string>>,
    prepared?: Awaited<ReturnType<typeof setUp>>,
  ): Promise<string> {
    const { scratch, operator } = prepared ?? (await setUp());
    for (const [path, script] of Object.entries({ 'bin/ssh': 'exec sh -c "$4"', 'bin/id': 'echo 1000', ...scripts })) {
      mkdirSync(join(scratch, path, '..'), { recursive: true });
      writeFileSync(join(scratch, path), `#!/bin/sh\n${script}\n`);
      chmodSync(join(scratch, path), 0o755);
    }
    vi.stubEnv('PATH', `${join(scratch, 'bin')}:/usr/bin:/bin`).stubEnv('HOME', scratch);
    onTestFinished(() => void vi.unstubAllEnvs());
    return (await operator('invite', 'web-1', '--ssh', 'root@web-1')).stderr;
  }

  it('shows the answer of a cloud image, and names the right user', async () => {
    const answer = 'Please login as the user "ubuntu" rather than the user "root".';
    expect(await inviteWith({ 'bin/ssh': `echo '${answer}'; exit 142` })).toBe(
      `${answer}\nroot@web-1 allows no such login. Use --ssh ubuntu@web-1\n`,
    );
  });

  it('does not count a host that failed to join among the senders', async () => {
    const prepared = await setUp();
    await prepared.operator('init', '--notify', 'https://ntfy.sh/topic');
    const key = Buffer.from(publicKeyInfoOf(makeLeafKey())).toString('base64');
    const ssh = `case "$4" in *--make-keys*) echo key ${key};; *) exit 1;; esac`;
    expect(await inviteWith({ 'bin/ssh': ssh }, prepared)).toMatch(/will send notifications.*has not joined/s);
    expect((await prepared.operator('init')).stdout).toContain('The next 3 hosts that you invite');
  });

  it('finds a program that the PATH of sudo lacks, and does not blame sudo for a failure of join', async () => {
    const output = await inviteWith({
      'bin/sudo': 'shift; PATH=/nowhere exec "$@"',
      '.nvm/versions/node/v22.0.0/bin/starling': 'echo "got $*" >&2; exit 1',
    });
    expect(output).toBe('got join --make-keys node\nroot@web-1 has not joined, for the reason above.\n');
  });

  it.each([
    [{ 'bin/ssh': 'echo "Permission denied" >&2; exit 255' }, 'ssh to root@web-1 failed'],
    [
      { 'bin/starling': '', 'bin/sudo': 'echo "sudo: a password is required" >&2; exit 1' },
      'because sudo failed there',
    ],
  ])('names the step that failed with %j', async (scripts, message) => {
    expect(await inviteWith(scripts)).toContain(message);
  });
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
