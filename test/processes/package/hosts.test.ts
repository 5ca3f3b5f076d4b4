/** docs/start/hosts.md, on machines that have only the packages. Each test continues where the one before has ended. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildPackages } from '../../../scripts/packaging/build.mjs';
import { canMakeNamespaces } from '../../hosts/incidents/fleet/namespace.ts';
import { eventually } from '../../support/eventually.ts';
import { isInstalled } from '../../support/installed.mjs';
import { printed } from '../../support/printed-commands.ts';
import { Containers } from './containers.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const deadlineMs = 60_000;
const hosts = ['web-1', 'web-2', 'web-3'];
const execute = promisify(execFile);
const canRun = canMakeNamespaces && isInstalled('apt-get') && process.arch === 'x64';

describe.skipIf(!canRun)('Hosts under systemd', () => {
  const scratch = canRun ? mkdtempSync(join(tmpdir(), 'starling-hosts-')) : '';
  const shared = join(scratch, 'shared');
  let tarball = '';
  let deb = '';
  let machines: Containers;

  const statusOf = async (host: string) =>
    JSON.parse((await machines.try(host, 'starling status --json')).stdout || 'null') as MonitorNodesResponse | null;
  const untilAlive = async (host: string, names: string[]) => {
    let status: MonitorNodesResponse | null = null;
    const listed = () => status?.nodes.map(({ name, state }) => `${name} ${state}`).sort();
    const isReached = async () => {
      status = await statusOf(host);
      return listed()?.join() === names.map((name) => `${name} alive`).join() && status;
    };
    return eventually(() => `${host} lists ${String(listed())}`, isReached, deadlineMs, 500);
  };

  beforeAll(async () => {
    mkdirSync(shared);
    const packed = await execute('npm', ['pack', '--silent', '--pack-destination', scratch], { cwd: root });
    tarball = join(scratch, packed.stdout.trim());
    const built = buildPackages({ tarball, processor: 'x64', folder: shared, isCompressed: false });
    deb = `/mnt/${basename(built.deb)}`;
    machines = await Containers.start(join(scratch, 'machines'), shared, [...hosts, 'laptop']);
    const unpack = `mkdir -p /opt/starling; tar -xf /mnt/${basename(built.archive)} -C /opt/starling --strip-components=1; ln -s /opt/starling/bin/starling /usr/bin`;
    await Promise.all([
      ...['web-1', 'web-2'].map((name) => machines.run(name, `dpkg -i ${deb}`)),
      ...['web-3', 'laptop'].map((name) => machines.run(name, unpack)),
    ]);
  });

  afterAll(async () => {
    await machines?.stop();
    rmSync(scratch, { recursive: true, force: true });
  });

  it('form a network in four commands, and no private key leaves a host', async () => {
    await machines.run('laptop', 'starling init --seeds web-1:9740,web-2:9740');
    const first = await machines.run('laptop', 'starling invite web-1 --ssh root@web-1 --page');
    expect(first).toMatch(/is the first seed.*\n.*web-1:9740 is this host.*\n.*web-2:9740 has its port closed/);
    for (const name of ['web-2', 'web-3'])
      expect(await machines.run('laptop', `starling invite ${name} --ssh root@${name} --labels zone=a`)).toContain(
        `${name} has joined`,
      );
    const { nodes } = await untilAlive('web-3', hosts);
    expect(nodes.find(({ name }) => name === 'web-3')?.labels).toMatchObject({ zone: 'a' });
    const keys = await machines.run('laptop', 'grep -rl "PRIVATE KEY" .config/starling | sort | xargs -n1 basename');
    expect(keys).toBe('ca.key\noperator.key\nspare-operator.key\n');
    expect(await machines.run('web-2', 'stat -c "%a %U:%G" /etc/starling/certificate/tls.key')).toBe(
      '640 root:starling\n',
    );
    // Under load, a connection may begin on TCP and change to QUIC later.
    const status = () => machines.run('web-2', 'starling status || true');
    await expect.poll(status, { timeout: 120_000, interval: 2_000 }).not.toContain('over TCP');
  });

  it('keep identity and settings when they join again, and serve HTTP on 0.0.0.0', async () => {
    const before = await untilAlive('web-2', hosts);
    await machines.run(
      'web-2',
      'printf "STARLING_%s_LISTEN=0.0.0.0:%s\\n" API 9741 METRICS 9742 >>/etc/starling/node.env',
    );
    await machines.run('laptop', 'starling invite web-2 | ssh web-2 starling join -');
    expect((await untilAlive('web-2', hosts)).asOf.node).toBe(before.asOf.node);
    const ask = `/opt/starling/bin/node -e 'fetch("http://web-2:9742/readyz").then((answer) => answer.text()).then(console.log)'`;
    expect(await machines.run('laptop', ask)).toMatch(/^ready/);
  });

  it('publish the metrics that a member of starling-metrics writes', async () => {
    const write =
      'cd /var/lib/starling-metrics; f=$(mktemp -p .); echo queue_length 7 >$f; chmod 644 $f; mv $f queue.prom';
    await machines.run('web-1', `setpriv --reuid 4000 --regid 4000 --groups starling-metrics sh -ec '${write}'`);
    const isPublished = async () => (await statusOf('web-2'))?.nodes.some(({ values }) => values['queue_length'] === 7);
    await eventually('the metric arrives', isPublished, deadlineMs, 500);
  });

  it("are whole without the operator's folder, 400 days later", async () => {
    await machines.run('laptop', 'mv .config/starling backup');
    const later =
      'LD_PRELOAD=/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1 FAKETIME=+400d FAKETIME_DONT_FAKE_MONOTONIC=1';
    const dropIn = '/run/systemd/system/starling-node.service.d';
    const restartAll = (script: string) =>
      Promise.all(
        hosts.map((name) => machines.run(name, `${script}; systemctl daemon-reload; systemctl restart starling-node`)),
      );
    await restartAll(`mkdir ${dropIn}; printf '[Service]\\nEnvironment=${later}\\n' >${dropIn}/clock.conf`);
    const { asOf, findings } = await untilAlive('web-1', hosts);
    expect(Date.parse(asOf.time) - Date.now()).toBeGreaterThan(399 * 86_400_000);
    expect(findings?.filter(({ cause }) => cause.includes('certificate'))).toEqual([]);
    await restartAll(`rm -r ${dropIn}`);
    await machines.run('laptop', 'mv backup .config/starling');
    await untilAlive('web-1', hosts);
  });

  it('let commands read the token themselves, and nobody read without the token', async () => {
    const listSilences = 'starling silence list --url http://127.0.0.1:8080 --from web-2';
    expect(await machines.run('web-1', listSilences)).toBe('Nothing is silenced.\n');
    const asStranger = await machines.try(
      'web-1',
      `HOME=/ setpriv --reuid 4000 --regid 4000 --clear-groups ${listSilences}`,
    );
    expect(asStranger).toMatchObject({ code: 1, stderr: expect.stringContaining('needs its token') });
    const saved = JSON.stringify({ url: 'http://127.0.0.1:8080', ssh: 'root@web-1' });
    await machines.run('laptop', `echo '${saved}' >.config/starling/gateway.json`);
    expect(await machines.run('laptop', 'starling silence list')).toBe('Nothing is silenced.\n');
  });

  it('close the port of the web UI when its address becomes the loopback address', async () => {
    const listening = () => machines.run('web-1', "ss -Hltn 'sport = 8080'");
    expect(await listening()).toContain('0.0.0.0:8080');
    await machines.run('laptop', 'starling page http://127.0.0.1:8080');
    await expect.poll(listening, { timeout: deadlineMs }).toContain('127.0.0.1:8080');
  });

  it('expel a host through the page, and tell it why it cannot join again', async () => {
    expect(await machines.run('laptop', 'starling revoke web-3')).toMatch(/applied by 2 of 2\n$/);
    await untilAlive('web-2', ['web-1', 'web-2']);
    const { code, stdout } = await machines.try('laptop', 'starling invite web-3 --ssh web-3');
    expect([code, stdout]).toEqual([3, expect.stringContaining('revoked')]);
  });

  it('admit that host again after it has left', async () => {
    await machines.run(
      'web-3',
      'starling leave; test ! -e /var/lib/starling; test ! -e /etc/systemd/system/starling-node.service',
    );
    expect(await machines.run('laptop', printed('host', 'addMachine', { name: 'web-3' }))).toContain(
      'web-3 has joined',
    );
    await untilAlive('web-1', hosts);
  });

  it('take the commands that the web UI prints', async () => {
    expect(await machines.run('laptop', printed('host', 'signIn'))).toContain('#sign-in=');
    expect(await machines.run('web-1', printed('host', 'showToken'))).toMatch(/^\S{16,}\s*$/);
    await machines.run('laptop', printed('host', 'readLogs', { name: 'web-3' }));
    expect(await machines.run('web-3', 'grep -rh ^STARLING_LOGS /etc/starling')).toContain('true');
    expect(await machines.run('laptop', printed('host', 'changeReceivers'))).toMatch(/Changed: .*web-1/);
    await untilAlive('web-1', hosts);
    // Nothing listens at the address of the receiver.
    expect((await machines.try('web-1', printed('host', 'testReceivers'))).stdout).toMatch(/^ntfy .*ECONNREFUSED/);
  });

  it.each([
    ['their root is replaced', 'starling replace-root'],
    [
      "the operator's folder is lost",
      'rm -r .config/starling; starling replace-root --hosts web-1,web-2,web-3 --ssh-user root --seeds web-1,web-2',
    ],
  ])('keep their identities and their policy when %s', async (_, command) => {
    const readIds = async () => (await untilAlive('web-1', hosts)).nodes.map(({ id }) => id).sort();
    const readRoot = async () => (await machines.run('laptop', 'cat .config/starling/ca.crt')).trim();
    await machines.run('laptop', `echo 'mutes: { kept: { rule: io-pressure } }' | starling apply -`);
    const ids = await readIds();
    const oldRoot = await readRoot();
    await machines.run('laptop', command);
    expect(await readIds()).toEqual(ids);
    for (const host of hosts) {
      const trusted = await machines.run(host, 'cat /etc/starling/trust/*');
      expect(trusted).toContain(await readRoot());
      expect(trusted).not.toContain(oldRoot);
      const policy = await machines.run(host, 'starling policy 2>&1');
      expect(policy).toContain('kept: { rule: io-pressure }');
      expect(policy).not.toContain('removed operator key');
    }
  });

  it('survive an upgrade of the package, and no longer expect a host that leaves', async () => {
    await machines.run('web-1', `dpkg -i ${deb}`);
    await untilAlive('web-1', hosts);
    await untilAlive('web-2', hosts);
    expect(await machines.run('web-2', 'starling leave')).toContain('the other nodes no longer expect it');
    const findLeft = async () => (await statusOf('web-1'))?.nodes.find(({ state }) => state === 'left');
    const left = await eventually('a node has left', findLeft, deadlineMs, 500);
    expect(left).toMatchObject({ name: 'web-2', stopReason: 'retired' });
    await machines.run('web-2', 'dpkg --purge starling; test ! -e /etc/starling; test ! -e /usr/lib/starling');
  });

  it('get a package for arm64 with a Node.js for that processor', async () => {
    const built = buildPackages({ tarball, processor: 'arm64', folder: scratch, isCompressed: false });
    expect((await execute('dpkg-deb', ['--field', built.deb, 'Architecture'])).stdout).toBe('arm64\n');
    await execute('dpkg-deb', ['--extract', built.deb, join(scratch, 'arm64')]);
    const machineOfElf = readFileSync(join(scratch, 'arm64/usr/lib/starling/bin/node')).readUInt16LE(18);
    expect(machineOfElf).toBe(0xb7);
  });
});
