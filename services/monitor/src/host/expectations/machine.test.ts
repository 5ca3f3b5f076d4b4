import { describe, expect, it } from 'vitest';
import { parseState } from '../../../../telemetry/src/feature/state.ts';
import { choose } from './handlers.ts';
import { defaultRoute, MadeUpMachine } from './machine.fixture.ts';
import { type Expectation, expectationKinds, expectationsKind } from './record.ts';
import { RetireRequests, retireSubject } from './retire-requests.ts';
import { countExpected } from './scope.ts';
import { expectationsFile } from './stored.ts';

const noAnswer = { ok: false, isAnswered: false, reason: 'no answer' } as const;

async function start(prepare?: (machine: MadeUpMachine) => void): Promise<MadeUpMachine> {
  const machine = new MadeUpMachine();
  prepare?.(machine);
  machine.startNode();
  await machine.run(300);
  return machine;
}

describe('a mount', () => {
  it('is reported when it is gone, also after a reboot', async () => {
    const machine = await start((first) => first.mount('/my\\040data'));
    machine.mounts.delete('/my\\040data');
    machine.reboot();
    expect(await machine.run(150)).toEqual(['/my data is no longer mounted']);
  });

  it('is awaited for 10 minutes while the machine boots', async () => {
    const machine = await start((first) => first.mount('/data'));
    machine.mounts.delete('/data');
    machine.systemState = 'starting';
    machine.reboot();
    expect(await machine.run(540)).toEqual([]);
    expect(await machine.run(120)).toEqual(['/data is no longer mounted']);
  });

  it('of ZFS is only shown after `zfs destroy`, and alerts if it does not return after a reboot', async () => {
    const machine = await start((first) => {
      for (const path of ['/tank/a', '/tank/b']) first.mount(path, { type: 'zfs' });
    });
    machine.mounts.delete('/tank/a');
    expect(await machine.run(180)).toEqual(['Shown: /tank/a is no longer mounted, perhaps on purpose']);
    machine.mounts.delete('/tank/b');
    machine.reboot();
    expect(await machine.run(600)).toEqual(['/tank/b is no longer mounted']);
  });

  it('is reported when it answers with I/O errors, even if it is new', async () => {
    const machine = await start();
    machine.mount('/data');
    machine.brokenMounts.add('/data');
    expect(await machine.run(60)).toEqual(['/data answers with I/O errors']);
  });

  it.each<[string, string, (machine: MadeUpMachine) => unknown]>([
    [
      'a USB disk',
      '/mnt/backup',
      ({ links }) => links.set('/sys/dev/block/8:17', '../../devices/pci0/usb2/2-1/sdb/sdb1'),
    ],
    [
      'an encrypted USB disk',
      '/mnt/backup',
      ({ links }) => links.set('/sys/dev/block/8:17/slaves/sdc', '').set('/sys/class/block/sdc', '../../usb1/1-1/sdc'),
    ],
    ['an automount', '/net/files', (machine) => machine.mount('/net', { type: 'autofs' })],
    ['a mount on demand', '/backup', ({ files }) => files.set('/etc/fstab', 'LABEL=b\t/backup/ xfs ro,noauto 0 0\r\n')],
    ['a volume of a pod', '/var/lib/kubelet/pods/1/volumes/data', () => undefined],
    ['a volume of a kubelet with another directory', '/data/k/pods/1/volumes/kubernetes.io~csi/pv', () => undefined],
    ['a disk of a desktop', '/media/ada/stick', () => undefined],
  ])('of %s is never expected', async (_, path, prepare) => {
    const machine = await start((first) => {
      prepare(first);
      first.mount(path);
    });
    machine.mounts.delete(path);
    expect(await machine.run(600)).toEqual([]);
  });

  it('is forgotten when it is also removed from /etc/fstab, and reported while it is listed', async () => {
    const machine = await start((first) => {
      first.files.set('/etc/fstab', 'LABEL=a /a xfs defaults\nLABEL=b /b xfs defaults\n');
      for (const path of ['/a', '/b']) first.mount(path);
    });
    machine.files.set('/etc/fstab', '# LABEL=a /a xfs defaults\nLABEL=b /b xfs defaults\n');
    for (const path of ['/a', '/b']) machine.mounts.delete(path);
    expect(await machine.run(600)).toEqual(['/b is no longer mounted']);
  });

  it('is not reported while the table of mounts cannot be read', async () => {
    const machine = await start((first) => first.mount('/data'));
    machine.mounts.clear();
    expect(await machine.run(600)).toEqual([]);
  });
});

describe('the network of a machine', () => {
  it('loses its default route, and DNS with it', async () => {
    const machine = await start();
    machine.files.set('/proc/net/route', 'Iface\n*\t00000000\t00000000\t0201\t0\t0\t0\t00000000\t0\t0\t0\n');
    machine.dns = noAnswer;
    expect(await machine.run(120)).toContain('The default route (IPv4) is gone');
    expect(machine.monitor.suspicions(false).map(({ cause }) => cause)).toEqual(['route-missing', 'dns-failing']);
    machine.files.set('/proc/net/route', defaultRoute);
    machine.dns = { ok: true };
    expect(await machine.run(120)).toEqual(['Resolved: route-missing:IPv4', 'Resolved: dns-failing']);
  });

  it('with IPv6 alone loses its default route', async () => {
    const zeros = '0'.repeat(32);
    const route = (flags: string, device: string): string =>
      `${zeros} 00 ${zeros} 00 ${zeros} 00000400 00000001 00000000 ${flags}     ${device}\n`;
    const machine = await start(({ files }) =>
      files.set('/proc/net/route', 'Iface\n').set('/proc/net/ipv6_route', route('00450003', 'eth0')),
    );
    machine.files.set('/proc/net/ipv6_route', route('00200200', 'lo'));
    expect(await machine.run(120)).toEqual(['The default route (IPv6) is gone']);
  });

  it.each([
    ['a static route', '00000003', ['The default route (IPv6) is gone']],
    ['a route from a router advertisement', '00450003', []],
  ])('with both address families loses its IPv6 default route, which is %s', async (_, flags, messages) => {
    const zeros = '0'.repeat(32);
    const route = `${zeros} 00 ${zeros} 00 fd${'0'.repeat(29)}1 00000400 00000001 00000000 ${flags}     eth0\n`;
    const machine = await start(({ files }) => files.set('/proc/net/ipv6_route', route));
    machine.files.set('/proc/net/ipv6_route', '');
    expect(await machine.run(120)).toEqual(messages);
    machine.dns = noAnswer;
    expect(await machine.run(160)).toEqual(['DNS has stopped working: no answer']);
  });

  it('loses DNS, and scans that come a few milliseconds early do not delay the finding', async () => {
    const machine = await start();
    const startMs = machine.nowMs + 60_000;
    await machine.monitor.scan(startMs);
    machine.dns = noAnswer;
    for (const scan of [1, 2, 3, 4]) await machine.monitor.scan(startMs + scan * 29_998);
    expect(machine.monitor.list().filter(({ kind }) => kind === 'dns')).toMatchObject([{ state: 'missing' }]);
  });

  const refused = { ok: false, isAnswered: false, isRefused: true, reason: 'query refused (REFUSED)' } as const;

  it('loses the resolver of a closed network, which has always refused public names', async () => {
    const machine = await start((first) => (first.dns = refused));
    // A machine in a closed network may get internet access briefly, such as for an upgrade. Losing that access again
    // must not be reported as a DNS failure.
    machine.dns = { ok: true };
    await machine.run(1_800);
    machine.dns = refused;
    await machine.run(600);
    expect(machine.messages).toEqual([]);
    machine.dns = noAnswer;
    expect(await machine.run(160)).toEqual(['DNS has stopped working: no answer']);
  });

  it('has a resolver that begins to refuse the names that it has resolved for hours', async () => {
    const machine = await start((first) => (first.dns = refused));
    machine.dns = { ok: true };
    await machine.run(7_200);
    expect(machine.monitor.list().filter(({ kind }) => kind === 'dns')).toMatchObject([{ name: 'resolvers' }]);
    machine.dns = refused;
    expect(await machine.run(160)).toEqual([`DNS has stopped working: ${refused.reason}`]);
  });

  it('loses its resolver, which was asked once a minute', async () => {
    const machine = await start();
    expect(machine.dnsQueries).toBe(5);
    await machine.run(10);
    machine.dns = noAnswer;
    expect(await machine.run(160)).toEqual(['DNS has stopped working: no answer']);
  });

  it('causes no message if it never had DNS or a route, or if a resolver says that the name does not exist', async () => {
    const isolated = await start((first) => {
      first.dns = noAnswer;
      first.files.set('/proc/net/route', 'Iface\n');
    });
    const internal = await start();
    internal.dns = { ok: false, isAnswered: true, reason: 'the name does not exist' };
    expect([...(await isolated.run(7_200)), ...(await internal.run(600))]).toEqual([]);
  });

  it('causes no message when Wi-Fi or a link of Hyper-V becomes slower', async () => {
    const setSpeeds = ({ files }: MadeUpMachine, speed: string): unknown =>
      files.set('/sys/class/net/eth0/speed', speed).set('/sys/class/net/wlan0/speed', speed);
    const machine = await start((first) => {
      first.links.set('/sys/class/net/eth0', '../../devices/LNXSYSTM:00/ACPI0004:00/VMBUS:00/000d3a/net/eth0');
      first.links.set('/sys/class/net/wlan0', '../../devices/pci0/net/wlan0');
      first.links.set('/sys/class/net/wlan0/phy80211', '../../ieee80211/phy0');
      setSpeeds(first, '866');
    });
    setSpeeds(machine, '400');
    expect(await machine.run(600)).toEqual([]);
  });

  it('has a link that becomes slower, until the new speed is accepted', async () => {
    const speed = '/sys/class/net/eth0/speed';
    const machine = await start(({ links, files }) => {
      links.set('/sys/class/net/eth0', '../../devices/pci0/net/eth0');
      files.set(speed, '1000\n');
    });
    for (const passing of ['-1', '10', '1000']) {
      machine.files.set(speed, passing);
      await machine.run(50);
    }
    expect(machine.messages).toEqual([]);
    machine.files.set(speed, '100\n');
    machine.reboot();
    expect(await machine.run(120)).toEqual(['eth0 runs at 100 Mbit/s instead of 1 Gbit/s']);
    machine.monitor.retire('link:eth0');
    expect(await machine.run(600)).toEqual(['Resolved: link-slowed:eth0']);
  });
});

const expectations: Expectation[] = [
  { kind: 'port', name: '80', owner: 'nginx', state: 'working' },
  { kind: 'port', name: '443', owner: 'nginx', state: 'working' },
  { kind: 'port', name: '3000', owner: 'node', state: 'new' },
  { kind: 'mount', name: '/data', owner: '', state: 'working' },
  { kind: 'dns', name: 'resolvers', owner: '', state: 'working' },
];

it.each([
  ['443', ['443']],
  ['port 443/tcp', ['443']],
  ['nginx.service', ['80', '443']],
  ['/data/', ['/data']],
  ['dns', ['resolvers']],
])('a person who retires "%s" means %j', (what, names) => {
  expect(choose('web-1', expectations, what).map(({ name }) => name)).toEqual(names);
});

it('a request to retire something unknown or ambiguous is rejected with the choices', () => {
  expect(() => choose('web-1', expectations, '444')).toThrow('web-1 does not expect "444". Choose one of port:80');
  expect(() => choose('web-1', expectations, 'port')).toThrow('web-1 has several expectations of the kind port');
});

it('a request for an absent node outlasts the others and a restart, and a full record rejects further requests', () => {
  let published: readonly { readonly subject: string }[] = [];
  let saved: ConstructorParameters<typeof RetireRequests>[0]['loaded'] = null;
  const start = (nowMs: number): RetireRequests =>
    new RetireRequests(
      { loaded: saved, track: (current) => (saved = current()), save: () => Promise.resolve() },
      nowMs,
      (current) => (published = current),
    );
  const requests = start(0);
  const subjects = Array.from({ length: 49 }, (_, port) => retireSubject('a', `port:${port}`));
  expect(requests.add(subjects.slice(0, 1), false, 0)).toBe(true);
  expect(requests.add(subjects.slice(1), true, 0)).toBe(false);
  expect(requests.add(subjects.slice(2), true, 0)).toBe(true);
  requests.dropExpired(3_600_000);
  expect(published.map(({ subject }) => subject)).toEqual(subjects.slice(0, 1));
  published = [];
  start(3_600_000);
  expect(published.map(({ subject }) => subject)).toEqual(subjects.slice(0, 1));
});

it('the ports and mounts of all machines are counted, and a machine that expects none is named', () => {
  const list = { kinds: expectationKinds, expectations, omitted: 1 };
  const record = (_kind: unknown, id: string): never => (id === 'c' ? undefined : list) as never;
  expect(countExpected(['a', 'b', 'c'], record)).toEqual({
    ports: 4,
    mounts: 2,
    resolvers: 2,
    omitted: 2,
    nodesWithoutPorts: ['c'],
    nodesWithoutMounts: ['c'],
  });
});

it('a record counts the expectations that do not fit', () => {
  const many = Array.from({ length: 200 }, (): Expectation => ({
    kind: 'port',
    name: '10000',
    owner: 'ü'.repeat(30),
    state: 'working',
  }));
  const payload = expectationsKind.encode({ kinds: ['port'], expectations: many, omitted: 0 });
  const decoded = expectationsKind.decode(payload);
  expect(payload.length).toBeLessThanOrEqual(expectationsKind.maxBytes);
  expect((decoded?.expectations.length ?? 0) + (decoded?.omitted ?? 0)).toBe(200);
});

it.each(['', 'null', '{}', '{"kinds":[],"loops":[],"retirements":[],"entries":[{"name":1,"traits":{}}]}'])(
  'the damaged file %j is rejected, so that the node keeps it',
  (text) => expect(() => parseState(expectationsFile, text)).toThrow(),
);
