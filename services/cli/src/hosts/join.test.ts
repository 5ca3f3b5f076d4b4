/** What `join` writes on hosts of several kinds, and what `invite --ssh` says when a step fails. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listenAddressOf, seedsAsTargets } from './addresses.ts';
import { inviteWith, setUp } from './join.fixture.ts';
import { describeDoubtfulLines } from './settings-file.ts';

describe('a host that joins', () => {
  it.each([
    [['fd00::2'], '[::]:9740'],
    [['10.0.0.2', '2001:db8::2'], '[::]:9740'],
    [['10.0.0.2'], '0.0.0.0:9740'],
  ])('with the addresses %j listens on %s', (addresses, listen) => {
    expect(listenAddressOf({ name: 'web-2', seeds: ['web-1:9740'] }, addresses)).toBe(listen);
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
  it('shows the answer of a cloud image, and names the right user', async () => {
    const answer = 'Please login as the user "ubuntu" rather than the user "root".';
    expect(await inviteWith({ 'bin/ssh': `echo '${answer}'; exit 142` })).toBe(
      `${answer}\nroot@web-1 allows no such login. Use --ssh ubuntu@web-1\n`,
    );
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
