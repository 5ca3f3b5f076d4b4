import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../../../../../test/support/command-in-process.ts';
import { composeGateway } from '../../hosts/container.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { formatInvitation } from '../../hosts/invitation.ts';
import { makeLeafKey, publicKeyInfoOf } from '../../hosts/keys.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { saveReceivers } from '../hosts/receivers.ts';
import { type HostAccess, knownHostsOf, renewRoot, replaceOnHosts, rootOf } from '../../hosts/root-replacement.ts';
import { shortFingerprintOf } from '../../hosts/root-steps.ts';
import { readChoices } from './choices.ts';
import { storeSettings } from '../../compose/closed-ports.ts';
import { safeListenHost } from '../../hosts/page-exposure.ts';
import { assignFiles, composeOwners } from '../../compose/permissions.ts';
import { assignEditorFiles } from './editor-files.ts';
import { setUpHost } from './setup.ts';

const notify = 'ntfy:https://ntfy.example/secret-topic';

/** Makes the volumes of one host. `up` runs the setup with the given variables, and returns what the setup has printed. */
function volumes(addresses: readonly string[] = ['192.168.1.5', '2001:db8::5']) {
  const root = mkdtempSync(join(tmpdir(), 'starling-compose-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ['host', 'page', 'key', 'socket']) mkdirSync(join(root, name));
  const host = new HostFolder(join(root, 'host'));
  const page = new HostFolder(join(root, 'page'));
  const operator = new OperatorFolder(join(root, 'operator'));
  const self = process.getuid?.() ?? 0;
  const owners = self === 0 ? composeOwners : { setup: self, node: self, page: self, editor: self };
  const editor = { key: join(root, 'key'), socket: join(root, 'socket') };
  const up = async (environment: Record<string, string> = {}): Promise<string> => {
    const lines: string[] = [];
    await setUpHost(host, operator, readChoices(environment), (line) => lines.push(line), addresses);
    assignFiles(host, page, owners);
    assignEditorFiles(operator, editor, owners);
    return lines.join('\n');
  };
  return { host, page, operator, editor, owners, up };
}

async function invite(operator: OperatorFolder, name: string): Promise<string> {
  const key = makeLeafKey();
  const order = { name, labels: '', days: 1, nodeKey: publicKeyInfoOf(key), pageKey: null };
  const { node, ...rest } = await operator.invite(order);
  return formatInvitation({ ...rest, node: { ...node, key } });
}

it('the first start creates a network, and a start without variables changes nothing', async () => {
  const { host, page, up } = volumes();
  await up({ STARLING_NOTIFY: notify, STARLING_ADDRESS: 'nas.example', STARLING_LOGS: '' });
  const read = () => [host.variables('node'), host.variables('gateway'), host.clientCertificate()];
  const first = read();
  expect(first.slice(0, 2)).toMatchObject([
    { STARLING_NOTIFY: notify, STARLING_SEEDS: '', STARLING_NOTIFY_PAGE_URL: 'http://nas.example:9743/' },
    {
      STARLING_GATEWAY_LISTEN: '0.0.0.0:9743',
      STARLING_GATEWAY_ALLOWED_HOSTS: 'nas.example',
    },
  ]);
  await up();
  expect(read()).toEqual(first);
  await up({ STARLING_ADDRESS: 'new.example' });
  expect(host.variables('node')['STARLING_NOTIFY_PAGE_URL']).toBe('http://new.example:9743/');
  expect(composeGateway({ STARLING_IMAGE: 'ui' }, page)).toEqual({
    url: expect.stringMatching(/^http:\/\/(?:127\.0\.0\.1|\[::1\]):9743$/) as string,
    token: readFileSync(host.tokenFile, 'utf8').trim(),
  });
});

it('the web UI gets neither the key nor the receivers of the node, and the node owns only its data', async () => {
  const { host, page, owners, up } = volumes();
  await up({ STARLING_NOTIFY: notify });
  const paths = readdirSync(page.path, { recursive: true, encoding: 'utf8' }).map((name) => page.file(name));
  const content = paths.flatMap((path) => (statSync(path).isFile() ? readFileSync(path, 'utf8') : [])).join();
  expect(content).toContain(readFileSync(host.file('page', 'tls.key'), 'utf8'));
  expect(content).not.toContain(host.clientCertificate().key);
  expect(content).not.toContain('secret-topic');
  expect(statSync(host.file('node.env'))).toMatchObject({ uid: owners.setup, gid: owners.node, mode: 0o100_640 });
  expect(statSync(host.tokenFile).gid).toBe(owners.page);
  expect(statSync(host.file('data')).uid).toBe(owners.node);
});

it('a later start changes the receivers, the logs and the port of the web UI', async () => {
  const { host, page, up } = volumes();
  await up({ STARLING_NOTIFY: notify, STARLING_LOGS: 'true' });
  expect(existsSync(host.file('reads-logs'))).toBe(true);
  await up({ STARLING_NOTIFY: 'none', STARLING_LOGS: 'false', STARLING_NOTIFY_PAGE_URL: 'http://127.0.0.1:9000' });
  expect(existsSync(host.file('reads-logs'))).toBe(false);
  expect(host.variables('node')['STARLING_NOTIFY']).toBe('');
  expect(page.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('127.0.0.1:9000');
});

it.each(['http://127.0.0.1:9743/', 'https://monitor.example/'])(
  'the address %s keeps the web UI private, also after the host gets a name',
  async (url) => {
    const { host, page, up } = volumes();
    await up({ STARLING_NOTIFY_PAGE_URL: url, STARLING_ADDRESS: '192.0.2.1' });
    await up({ STARLING_ADDRESS: 'nas.example' });
    expect(host.variables('node')['STARLING_NOTIFY_PAGE_URL']).toBe(url);
    expect(page.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('127.0.0.1:9743');
  },
);

const rented = ['203.0.113.5', '172.17.0.1', '100.64.0.5'];

it.each([
  [['192.168.1.5', '2001:db8::5'], '192.168.1.5', '0.0.0.0'],
  [rented, '203.0.113.5', '127.0.0.1'],
  [rented, 'vps.example', '127.0.0.1'],
  [rented, '100.64.0.5', '100.64.0.5'],
  [['10.0.0.5'], '203.0.113.5', '127.0.0.1'],
  [['2001:db8::5', '172.17.0.1'], '2001:db8::5', '127.0.0.1'],
])('a new host with the addresses %j that is reached at %s listens at %s', (addresses, address, listenHost) => {
  expect(safeListenHost(address, addresses)).toBe(listenHost);
});

it('a host with a public address opens its web UI if it is asked to, and then keeps it open with a warning', async () => {
  const { host, page, up } = volumes(rented);
  expect(await up({ STARLING_ADDRESS: '203.0.113.5' })).toContain('ssh -L 9743:127.0.0.1:9743');
  expect(page.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('127.0.0.1:9743');
  expect(host.variables('node')['STARLING_NOTIFY_PAGE_URL']).toBe('http://127.0.0.1:9743/');
  await up({ STARLING_NOTIFY_PAGE_URL: 'http://203.0.113.5:9743' });
  expect(await up()).toContain('without TLS on a public address');
  expect(page.variables('gateway')['STARLING_GATEWAY_LISTEN']).toMatch(/^(?:0\.0\.0\.0|\[::\]):9743$/);
});

it('a volume of release 0.5.0 keeps its open ports and its example topic, and the setup says how to change each', async () => {
  const { host, page, up } = volumes(rented);
  await up({ STARLING_ADDRESS: '203.0.113.5' });
  rmSync(host.file('automatic-page'));
  storeSettings(host, 'node', { STARLING_LISTEN: '0.0.0.0:9740', STARLING_API_REMOTE: 'true' });
  storeSettings(host, 'gateway', { STARLING_GATEWAY_LISTEN: '0.0.0.0:9743' });
  expect(await up({ STARLING_NOTIFY: 'ntfy:https://ntfy.sh/my-secret-topic' })).toMatch(
    /Use a random topic[^]*To close it, set STARLING_NOTIFY_PAGE_URL[^]*To close them, add STARLING_LISTEN/,
  );
  expect(host.variables('node')['STARLING_LISTEN']).toBe('0.0.0.0:9740');
  expect(page.variables('gateway')['STARLING_GATEWAY_LISTEN']).toBe('0.0.0.0:9743');
});

it('a new host and a new network refuse the example topic, and propose a random topic', async () => {
  const { operator, up } = volumes();
  const proposal = /such as ntfy:https:\/\/ntfy\.sh\/starling-[\da-f]{24}/;
  await expect(up({ STARLING_NOTIFY: 'ntfy:https://ntfy.sh/YOUR-TOPIC' })).rejects.toThrow(proposal);
  const flags = ['--notify', 'ntfy:https://ntfy.sh/my-secret-topic'];
  const refused = await runInProcess(['init', '--seeds', 'web-1', '--dir', operator.path, ...flags]);
  expect(refused.stderr).toMatch(proposal);
  expect(operator.exists).toBe(false);
});

const withoutTopic = 'ntfy:https://ntfy.example/secret.topic';
const topicRule = 'ntfy ntfy.example is set up wrongly: the address must end with a topic of 1 to 64 letters';

it('a host rejects a new address of ntfy without a topic, and starts with the address that it has', async () => {
  const { host, up } = volumes();
  await expect(up({ STARLING_NOTIFY: withoutTopic })).rejects.toThrow(`STARLING_NOTIFY: ${topicRule}`);
  await up({ STARLING_NOTIFY: notify });
  await expect(up({ STARLING_NOTIFY: withoutTopic })).rejects.toThrow(topicRule);

  storeSettings(host, 'node', { STARLING_NOTIFY: withoutTopic });
  expect(await up()).toContain(topicRule);
  expect(await up({ STARLING_NOTIFY: `${notify},${withoutTopic}` })).toMatch(/#2 is set up wrongly/);
  await expect(up({ STARLING_NOTIFY: `${withoutTopic}/` })).rejects.toThrow(topicRule);
});

it.each([['init', '--notify'], ['invite', 'web-2', '--notify'], ['receivers']])(
  '%s rejects an address of ntfy without a topic, unless the network already has that address',
  async (...command) => {
    const { operator, up } = volumes();
    await up();
    const runCommand = () => runInProcess([...command, withoutTopic, '--dir', operator.path]);
    const rejected = await runCommand();
    expect(rejected).toMatchObject({ code: 2, stderr: expect.stringContaining(topicRule) });
    expect(rejected.stderr).not.toContain('secret');

    saveReceivers(operator, withoutTopic);
    const { code, stdout, stderr } = await runCommand();
    expect(stdout + stderr).toContain(topicRule);
    expect(code).not.toBe(2);
  },
);

it('the policy editor gets one key, which only its own user can read', async () => {
  const { editor, owners, up } = volumes();
  await up({ STARLING_NOTIFY: notify });
  const folder = new OperatorFolder(join(editor.key, 'starling'));
  expect(readdirSync(folder.path).sort()).toEqual(['network.json', 'operator.key']);
  expect(folder.network().operatorKeys).toContain(folder.signer().id);
  expect(statSync(folder.file('operator.key'))).toMatchObject({ uid: owners.editor, mode: 0o100_400 });
  expect(statSync(editor.socket)).toMatchObject({ uid: owners.editor, gid: owners.page, mode: 0o40_750 });
});

it('a second host joins with an invitation, and a host with its own network is told how to move', async () => {
  const first = volumes();
  await first.up({ STARLING_ADDRESS: '192.0.2.1' });
  const environment = { STARLING_INVITATION: await invite(first.operator, 'pi') };
  const second = volumes();
  await second.up(environment);
  await second.up();
  expect(second.host.variables('node')).toMatchObject({ STARLING_NAME: 'pi', STARLING_SEEDS: '192.0.2.1:9740' });
  expect([second.operator.exists, second.page.has('gateway')]).toEqual([false, false]);
  const third = volumes();
  await third.up();
  await expect(third.up(environment)).rejects.toThrow('to move, run "docker compose down --volumes" first');
});

it.each([
  ['STARLING_NOTIFY', 'secret-topic'],
  ['STARLING_NOTIFY_PAGE_URL', 'nas'],
  ['STARLING_ADDRESS', 'http://nas:8080'],
  ['STARLING_LOGS', 'perhaps'],
  ['STARLING_INVITATION', 'pi.invitation'],
])('a wrong value of %s names that variable, and creates nothing', async (variable, value) => {
  const { operator, up } = volumes();
  await expect(up({ [variable]: value })).rejects.toThrow(new RegExp(`^${variable}\\b`));
  expect(operator.exists).toBe(false);
});

it('the first host takes a replaced root only with its fingerprint, and keeps its settings', async () => {
  const { host, operator, up } = volumes();
  await up({ STARLING_NOTIFY: notify, STARLING_ADDRESS: 'nas.example' });
  const read = () => [host.variables('node'), host.variables('gateway')];
  const before = {
    settings: read(),
    roots: host.roots(),
    pageCertificate: readFileSync(join(host.leafFolder('gateway'), 'tls.crt'), 'utf8'),
  };
  const hosts = knownHostsOf(operator, Date.now());
  await renewRoot(operator, Date.now());
  const { invited } = await replaceOnHosts(operator, hosts, {} as HostAccess);
  const environment = { STARLING_INVITATION: readFileSync(invited[0]?.file ?? '', 'utf8') };
  await expect(up(environment)).rejects.toThrow('--new-root');
  const newRoot = shortFingerprintOf(rootOf(operator));
  await setUpHost(host, operator, { ...readChoices(environment), newRoot }, () => undefined, ['192.168.1.5']);
  await up();
  expect(read()).toEqual(before.settings);
  expect(host.roots()).toContain(rootOf(operator).toString().trim());
  expect(host.roots()).not.toContain(before.roots.trim());
  expect(readFileSync(join(host.leafFolder('gateway'), 'tls.crt'), 'utf8')).not.toBe(before.pageCertificate);
});
