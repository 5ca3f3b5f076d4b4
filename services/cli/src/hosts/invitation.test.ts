import { X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { main } from '../main.ts';
import { listenAddressOf } from './addresses.ts';
import { HostFolder } from './host-folder.ts';
import { checkInvitation, installInvitation, prepareKey } from './install.ts';
import { formatInvitation, type Invitation, parseInvitation, typedLabelsError } from './invitation.ts';
import { makeLeafKey, publicKeyInfoOf } from './keys.ts';
import { OperatorFolder } from './operator-folder.ts';
import { parseSettingsFile, withoutFileComments } from './settings-file.ts';

const scratch = mkdtempSync(join(tmpdir(), 'starling-invitation-'));
const [ours, theirs] = ['ours', 'theirs'].map((name) => new OperatorFolder(join(scratch, name)));
const dayMs = 86_400_000;
let invitation: Invitation;
let text = '';

async function invite(name: string, { folder = ours!, days = Infinity } = {}): Promise<Invitation> {
  const key = makeLeafKey();
  const signed = await folder.invite({ name, labels: '', days, nodeKey: publicKeyInfoOf(key), pageKey: null });
  return { ...signed, node: { ...signed.node, key } };
}

const newHost = () => new HostFolder(join(mkdtempSync(join(scratch, 'host-')), 'starling'));
const install = (host: HostFolder, given: Invitation) =>
  installInvitation(host, checkInvitation(host, given, Date.now()), { group: null, defaults: {} });

beforeAll(async () => {
  for (const folder of [ours!, theirs!]) await folder.create('starling', ['web-1:9740']);
  invitation = await invite('web-1');
  text = formatInvitation(invitation);
});
afterAll(() => rmSync(scratch, { recursive: true }));

describe('An invitation', () => {
  it.each<[string, (text: string) => string]>([
    ['CRLF', (given) => given.replaceAll('\n', '\r\n')],
    ['line breaks anywhere', (given) => given.replaceAll(/.{17}/g, '$&\n')],
    ['one line', (given) => given.replaceAll('\n', ' ')],
    ['the text of a reply', (given) => `Hello,\n${given.replaceAll(/^/gm, '> ')}\n-- \nOps`],
  ])('is read with %s', (_, change) => {
    expect(parseInvitation(change(text), 'f')).toMatchObject(invitation);
  });

  it.each<[string, (text: string) => string]>([
    ['f is not an invitation', () => invitation.roots],
    ['f is truncated', (given) => given.slice(0, -200)],
    ['f is damaged', (given) => given.replace(/\n.{64}\n/, '\n')],
    ['f is damaged', (given) => given.replace('\neyJ', '\neyK')],
    ['f is damaged', () => formatInvitation({ ...invitation, labels: 'a=b\nNODE_OPTIONS=x' })],
    ['f contains several invitations', (given) => given + given],
    ['f was made by a newer Starling', () => formatInvitation({ ...invitation, ...{ version: 2 } })],
  ])('is rejected: %s', (message, change) => {
    expect(() => parseInvitation(change(text), 'f')).toThrow(message);
  });

  it('keeps labels without commas, which --labels rejects', () => {
    const labels = 'zone=a rack=7';
    expect(parseInvitation(formatInvitation({ ...invitation, labels }), 'f').labels).toBe(labels);
    expect(typedLabelsError(labels)).toContain('Separate labels with commas');
  });

  it('is not taken from an argument, and not repeated in the error', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    expect(await main(['join', text])).toBe(2);
    const output = write.mock.calls.join();
    write.mockRestore();
    expect(output).toContain('is a secret');
    expect(output).not.toContain('eyJ');
  });

  it('lasts as long as the root, unless it has a number of days', async () => {
    const endOf = (pem: string) => Date.parse(new X509Certificate(pem).validTo);
    expect(endOf(invitation.node.certificate)).toBe(endOf(invitation.roots));
    expect((endOf((await invite('short', { days: 2 })).node.certificate) - Date.now()) / dayMs).toBeCloseTo(2, 1);
  });

  it.each([
    [-1, 'correct the clock'],
    [4_000, 'expired at'],
  ])('names the clock of a host that is off by %i days', (days, message) => {
    expect(() => checkInvitation(newHost(), invitation, Date.now() + days * dayMs)).toThrow(message);
  });
});

describe('A joined host', () => {
  it('changes nothing for the same invitation, and keeps the settings of its user', () => {
    const host = newHost();
    expect(install(host, { ...invitation, labels: 'zone=a' })).toBe(true);
    writeFileSync(host.settingsFile('node'), '# Mine\nSTARLING_LISTEN=10.0.0.1:9740\n', { flag: 'a' });
    expect(install(host, invitation)).toBe(false);
    expect(host.variables('node')).toMatchObject({ STARLING_LISTEN: '10.0.0.1:9740', STARLING_LABELS: 'zone=a' });
    expect(statSync(host.file('certificate', 'tls.key')).mode & 0o777).toBe(0o600);
  });

  it('rejects the invitation of another network or another host', async () => {
    const host = newHost();
    install(host, invitation);
    const [foreign, misnamed] = [await invite('web-1', { folder: theirs! }), await invite('web-2')];
    expect(() => install(host, foreign)).toThrow('for another network');
    expect(() => install(host, misnamed)).toThrow('is for web-2, but this host is web-1');
    expect(readFileSync(host.file('certificate', 'tls.crt'), 'utf8')).toBe(invitation.node.certificate);
  });

  it('takes a certificate for its own key, which no other host can use', async () => {
    const [host, other] = [newHost(), newHost()];
    const nodeKey = Buffer.from(prepareKey(host, 'node'), 'base64');
    const keyless = await ours!.invite({ name: 'web-1', labels: '', days: 1, nodeKey, pageKey: null });
    expect(() => install(other, keyless)).toThrow('a key that is not on this host');
    expect(existsSync(other.path)).toBe(false);
    install(host, keyless);
    expect(publicKeyInfoOf(host.clientCertificate().key)).toEqual(nodeKey);
  });

  it.each([
    [['a:7000', 'b:7000'], '0.0.0.0:7000'],
    [['a:7000', 'web.example.com:7001'], '0.0.0.0:7001'],
    [['a:7000', '[2001:db8::1]:7001'], '[::]:9740'],
  ])('with the seeds %j listens on %s', (seeds, address) => {
    expect(listenAddressOf({ name: 'web', seeds }, [])).toBe(address);
  });

  it('reads quotes and comments in its settings, and names a bad line without quoting it', () => {
    expect(parseSettingsFile('# a\n A = "x y" \nB=https://h/#p=1\n', 'f')).toEqual({ A: 'x y', B: 'https://h/#p=1' });
    expect(() => parseSettingsFile('A=1\nsecret\n', 'f')).toThrow(/^f, line 2: expected NAME=value.$/);
  });
});

// The second column is what `EnvironmentFile` of systemd 252 makes of the line.
it.each([
  ['zone=a # cellar', 'zone=a # cellar', 'zone=a'],
  ['"zone=a" # cellar', 'zone=a# cellar', 'zone=a'],
  ['"team=ops #b"', 'team=ops #b', 'team=ops #b'],
  ['"zone=a "', 'zone=a ', 'zone=a'],
  [' # none yet', '# none yet', ''],
  ['room=a\\ b # C:\\old', 'room=a b # C:old', 'room=a b'],
])('the line A=%s, which systemd passes on as %j, reaches the program as %j', (written, inherited, value) => {
  expect(withoutFileComments(`A=${written}\n`, { A: inherited })).toEqual({ A: value });
});

it('a variable that does not come from the settings file stays as it is', () => {
  expect(withoutFileComments('A=zone=a # cellar\nB=1\nC=1\n', { A: 'team=ops #oncall', B: '2 ' })).toEqual({});
});
