/** Services that run, but keep their clients waiting or answer with errors. The only configuration is one check. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { describeIncidentTitle, incidentIdOfFinding } from '@starling/monitor/api';
import { plantedSecrets } from '../../services/monitor/src/traffic/examination/secrets.fixture.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { application, nginx, postgresql, redis } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { FleetTransport } from './rig/transport.ts';
import { trailOf, unexaminedOf } from './rig/trail.ts';

const database = { ...postgresql, name: 'postgresql' };

/** Starts a shop whose application logs an error every second. The lines in `logs` appear once a second from their start on. */
async function startShop(settings: Record<string, string> = {}, checks: Record<string, string> = {}) {
  const logs = [{ unit: 'shop.service', line: 'ERROR coupon 7 is invalid', fromMs: 0 }];
  const journalReads: string[] = [];
  const prepare = (machine: Machine): void =>
    void machine.programs.set('journalctl', (args) => {
      const valueOf = (name: string): string => new RegExp(`--${name}=@?(\\S+)`).exec(args.join(' '))?.[1] ?? '';
      const entries: string[] = [];
      journalReads.push(valueOf('unit'));
      for (let second = Number(valueOf('until')); second >= Number(valueOf('since')); second--)
        for (const { unit, line, fromMs } of logs)
          if (unit === valueOf('unit') && 1_000 * second >= fromMs) entries.push(`${second}.000000 x[7]: ${line}\n`);
      return entries.slice(0, Number(valueOf('lines'))).join('');
    });
  const fleet = await Fleet.start({
    warmUp: '4m',
    settings,
    machines: [
      { name: 'lb-1', isSender: true, services: [{ ...nginx, calls: ['app-1:8080'] }], prepare },
      { name: 'app-1', services: [{ ...application, calls: ['db-1:5432', 'db-1:6379'] }], prepare },
      { name: 'db-1', services: [database, redis], prepare },
    ],
    policy: { checks: { shop: { url: 'http://lb-1/' }, ...checks } },
  });
  const log = (unit: string, line: string): void =>
    void logs.push({ unit: `${unit}.service`, line, fromMs: fleet.machine('db-1').wallMs() });
  return { fleet, log, logs, journalReads };
}

it('a hang and the errors after it are one incident, whose report has both with their own times', async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  const machine = fleet.machine('db-1');
  const hungAtMs = machine.wallMs();
  machine.service('postgresql').isBlocked = true;
  await fleet.run('5m');
  const failedAtMs = machine.wallMs();
  Object.assign(machine.service('postgresql'), { isBlocked: false, failureShare: 1 });
  log('postgresql', 'FATAL:  remaining connection slots are reserved for non-replication superuser connections');
  await fleet.run('2m');

  const cause = fleet.findings().find(({ role }) => role === 'cause');
  const id = fleet.webhookBodies[0]?.findings[0]?.incident ?? '';
  const { report, markdown } = await fleet.api('getIncidentReport', { params: { id } });
  const [listed, ...others] = (await fleet.api('listWholeIncidents')).incidents;
  const summarized = (await fleet.api('getSummary')).entries.find(({ type }) => type === 'incident')?.incident;
  const card = cause && { id: incidentIdOfFinding(cause, ''), title: describeIncidentTitle(cause) };
  expect(card).toEqual({ id, title: 'shop is down; postgresql on db-1 logs new errors' });
  const sent = { id, title: 'shop is down; postgresql on db-1 keeps its clients waiting' };
  expect(fleet.webhookBodies.map(({ title }) => title)).toEqual([`Critical: ${sent.title}`]);
  expect([report, listed, summarized, others], fleet.describe()).toMatchObject([sent, sent, sent, []]);
  expect(report.headline).toMatch(/postgresql on db-1 kept its clients waiting, and now logs new errors$/);
  expect(report.events.filter(({ type }) => type === 'lead').map(({ text }) => text)).toEqual(
    expect.arrayContaining(['postgresql on db-1 keeps its clients waiting', 'postgresql on db-1 logs new errors']),
  );
  expect(markdown).toMatch(/^- postgresql on db-1 logs new errors/m);
  expect(markdown).not.toMatch(/Cause:|because|[Nn]o sign of/);
  const [hang, errors] = report.rows.find(({ role }) => role === 'cause')?.spans ?? [];
  expect([hang?.text, errors?.text], markdown).toEqual([
    expect.stringMatching(/^kept its clients waiting/),
    expect.stringMatching(/^logs new errors/),
  ]);
  expect(Math.abs(Date.parse(hang?.start ?? '') - hungAtMs), markdown).toBeLessThan(30_000);
  expect(Math.abs(Date.parse(errors?.start ?? '') - failedAtMs), markdown).toBeLessThan(30_000);
  expect([hang?.end, cause?.causeSince]).toEqual([errors?.start, errors?.start]);
});

it('a killed application that needs 50 s to start is one message and one end', async () => {
  const { fleet, log, logs } = await startShop({ STARLING_LOGS: 'true' });
  const shop = fleet.machine('app-1').service('shop');
  Object.assign(shop.spec, { startup: '50s' });
  shop.kill();
  log('nginx', '[error] connect() failed (111: Connection refused) while connecting to upstream app-1:8080');
  await fleet.run('150s');
  shop.start();
  await fleet.run('70s');
  logs.pop();
  await fleet.run('4m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop on app-1 /),
    expect.stringMatching(/^Resolved: shop on app-1 runs again/),
  ]);
});

it('a locked database is the first lead of the shop, with its evidence, for as long as the lock lasts', async () => {
  const { fleet, journalReads } = await startShop();
  fleet.machine('db-1').service('postgresql').isBlocked = true;
  await fleet.run('2m');
  const texts = fleet.takeTexts();
  expect(texts, fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: shop is down: .*\n1\. postgresql on db-1 keeps its clients waiting \(up to \d+ s\)/,
    ),
  ]);
  expect(trailOf(fleet)).toBe('nginx → shop → postgresql');
  expect(texts[0]).not.toMatch(/because|redis|Path/);

  const id = fleet.findings().find(({ role }) => role === 'cause')?.incident ?? '';
  const { output } = await runCommand(fleet.machine('lb-1'), ['incidents', id]);
  expect(output).toMatch(/On the path +shop on app-1: waits for postgresql \(up to/);
  expect(output).toMatch(/To run +Try first, on db-1: journalctl -u postgresql.service --since "[\d-]+ \d\d:\d\d UTC"/);

  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([]);
  fleet.machine('db-1').service('postgresql').isBlocked = false;
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: shop works again after/)]);
  expect(fleet.sentences()).toEqual([]);
  expect(journalReads).toEqual([]);
});

it('a pool that holds its clients, and has lost the connections to its server, is named together with that server', async () => {
  const { fleet } = await startShop();
  Object.assign(fleet.machine('app-1').service('shop'), { calls: ['db-1:6379'], isBlocked: true });
  await fleet.run('8m');

  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: shop is down.*\n1\. shop on app-1 keeps its clients waiting .*; it has no lasting connection to postgresql/,
    ),
  ]);
});

it('a service whose connections cannot be read is neither cleared nor blamed, and the finding says why', async () => {
  const { fleet } = await startShop();
  fleet.machine('app-1').programs.set('ss', () => {
    throw new Error('Cannot open netlink socket');
  });
  fleet.machine('db-1').service('postgresql').isBlocked = true;
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: shop is down/)]);
  expect(unexaminedOf(fleet)).toContain('shop: waits: ss: Cannot open netlink socket');
});

it('the deepest service with new errors is the first lead, and no secret of its log leaves the node', async () => {
  const send = vi.spyOn(FleetTransport.prototype, 'send');
  onTestFinished(() => send.mockRestore());
  const { fleet, log, logs } = await startShop({ STARLING_LOGS: 'true' });
  log('postgresql', 'FATAL:  remaining connection slots are reserved for non-replication superuser connections');
  fleet.machine('db-1').service('postgresql').failureShare = 1;
  await fleet.run('2m');

  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/\n1\. postgresql on db-1 logs new errors, \d+ a minute: "FATAL: remaining connection slots/),
  ]);
  // A node publishes three lines of a service at a time.
  logs.length = 0;
  for (const [line] of plantedSecrets.slice(1, 4))
    logs.push({ unit: 'shop.service', line: `ERROR ${line}`, fromMs: 0 });
  await fleet.run('25s');
  const sent = Buffer.concat([
    ...send.mock.calls.map(([, , bytes]) => bytes),
    Buffer.from(JSON.stringify([fleet.receivers.deliveries, fleet.findings()])),
  ]);
  expect(
    ['ERROR cannot connect to URL', 'ERROR dsn host=*** password=***'].filter((text) => !sent.includes(text)),
  ).toEqual([]);
  expect(plantedSecrets.slice(1, 4).filter(([, secret]) => sent.includes(secret))).toEqual([]);
});

it("a silent server is the first lead if its client's new errors name it, and new errors alone send nothing", async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  log('nginx', 'ERROR a harmless line that is new');
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([]);

  log('shop', "redis.exceptions.ResponseError: command not allowed when used memory > 'maxmemory'.");
  fleet.machine('db-1').service('redis-server').failureShare = 1;
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/\n1\. redis-server on db-1 is named in the errors of shop, \d+ a minute: "redis/),
  ]);
});

it('a database that has died stays the cause although its clients log errors, and shows its last error line', async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  log('postgresql', 'PANIC:  could not write to file');
  log('shop', 'ERROR the query has failed');
  fleet.machine('db-1').service('postgresql').exit(1);
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop is down, probably because postgresql on db-1 is down.*In its log: "PANIC/s),
  ]);
  expect(fleet.findings().find(({ role }) => role === 'cause')?.examined).toContainEqual(
    expect.objectContaining({ role: 'cause', lines: expect.arrayContaining(['PANIC: could not write to file']) }),
  );
});

it('a service that dies just after the start of its node has its last error line in the first message', async () => {
  const machines = [
    { name: 'lb-1', isSender: true },
    { name: 'db-1', services: [database] },
  ];
  const fleet = await Fleet.start({ warmUp: 0, settings: { STARLING_LOGS: 'true' }, machines });
  fleet.machine('db-1').node.restart();
  await fleet.run('12s');
  const service = fleet.machine('db-1').service('postgresql');
  service.writeLog('PANIC:  could not write to file');
  service.exit(1);
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringContaining('In its log: "PANIC')]);
});

it('a service that the graph does not know is examined too when a site of its machine fails', async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  log('cron', 'ERROR the template is missing');
  fleet.machine('lb-1').service('nginx').failureShare = 1;
  await fleet.run('1m');
  const examined = fleet.findings().flatMap((finding) => finding.examined ?? []);
  expect(examined, fleet.describe()).toContainEqual(
    expect.objectContaining({ service: 'cron', machine: 'lb-1', lines: ['ERROR the template is missing'] }),
  );
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop is down.*cron on \S+ logs new errors/s)]);
});

it('a server that reads nothing from its clients, and a frozen replica, are reported although no site fails', async () => {
  const services = [database, { ...database, name: 'replica', ports: [5_433] }];
  let receiveQueue = 0;
  const prepare = (machine: Machine): void => {
    const info = 'bytes_sent:900 bytes_received:4800 lastsnd:90000 lastrcv:80000';
    const common = { state: 1, localAddress: machine.address, remoteAddress: '192.0.2.9', uid: 101, info };
    const { group } = machine.service('replica');
    machine.connections.push(() => [
      { ...common, receiveQueue, localPort: 5_432, remotePort: 40_001, inode: 71 },
      { ...common, receiveQueue, localPort: 5_432, remotePort: 40_002, inode: 72 },
      { ...common, receiveQueue, localPort: 40_003, remotePort: 5_432, inode: 73, group },
    ]);
  };
  const fleet = await Fleet.start({ warmUp: '6m', machines: [{ name: 'db-1', isSender: true, services, prepare }] });
  const machine = fleet.machine('db-1');
  const replica = machine.service('replica');
  receiveQueue = 4_000;
  machine.files.write(`/sys/fs/cgroup${replica.group}/cgroup.events`, 'populated 1\nfrozen 1\n');
  await fleet.run('3m');
  expect(fleet.takeTexts().join('\n'), fleet.describe()).toMatch(
    /^(?=.*postgresql[^\n]* does not answer its clients)(?=.*Warning: [^\n]*replica[^\n]* is frozen)/s,
  );
});

it('a lock does not become the cause of an outage that began before the lock', async () => {
  const { fleet } = await startShop();
  fleet.machine('app-1').service('shop').failureShare = 1;
  await fleet.run('2m');
  fleet.machine('db-1').service('postgresql').isBlocked = true;
  await fleet.run('40s');
  expect(fleet.findings().find(({ name }) => name === 'shop')).not.toHaveProperty('causeKey');
});

it('a service that keeps its clients waiting stays the cause when its later timeouts name another service', async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  fleet.machine('app-1').service('shop').isBlocked = true;
  await fleet.run('2m');
  log('shop', 'ERROR no connection to postgresql was free in time');
  await fleet.run('40s');
  expect(fleet.findings().find(({ name }) => name === 'shop')?.causeKey, fleet.describe()).toMatch(
    /examined:port:8080/,
  );
});

it('a full disk that the shop has outlived does not take the blame through a service with new errors', async () => {
  const { fleet, log } = await startShop({ STARLING_LOGS: 'true' });
  const disk = fleet.machine('db-1').mount('/');
  disk.usedBytes = disk.sizeBytes;
  await fleet.until(() => fleet.findings().some(({ cause }) => cause === 'filesystem-full'));
  await fleet.run('15s');
  log('shop', "KeyError: 'banner'");
  fleet.machine('app-1').service('shop').failureShare = 1;
  await fleet.run('70s');
  expect(fleet.findings().find(({ name }) => name === 'shop')?.causeKey, fleet.describe()).toMatch(
    /examined:port:8080/,
  );
});

it('an outside server that hangs is reported without any check', async () => {
  const prepare = (machine: Machine): void => machine.uninstall('starling-node');
  const client = { ...application, calls: ['payments:9443'], connections: 'closed-by-client' } as const;
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'app-1', isSender: true, services: [client] },
      { name: 'app-2' },
      { name: 'payments', services: [{ name: 'api', ports: [9_443] }], prepare },
    ],
  });
  fleet.machine('payments').service('api').isBlocked = true;
  await fleet.run('7m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringContaining('Warning: port 9443 outside the network keeps shop on app-1 waiting'),
  ]);
});

it('a frozen server of two is a warning within 75 s, although no check fails', async () => {
  const app = { ...application, calls: [] };
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'lb-1', isSender: true, services: [{ ...nginx, balances: ['app-1:8080', 'app-2:8080'] }] },
      { name: 'app-1', services: [app] },
      { name: 'app-2', services: [app] },
    ],
  });
  const server = Object.assign(fleet.machine('app-1').service('shop'), { isHung: true, acceptQueue: 3 });
  server.machine.files.write(`/sys/fs/cgroup${server.group}/cgroup.events`, 'populated 1\nfrozen 1\n');
  await fleet.run('75s');
  // No check and no count shows what the visitors get, so the message does not say that app-2 serves them.
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: shop on app-1 does not work(?!.*served by)/s)]);
});

it('the path of an incident with several failed checks begins at the outermost service', async () => {
  const { fleet } = await startShop({}, { api: 'http://app-1:8080/', worker: 'http://app-1:8080/work' });
  fleet.machine('db-1').service('postgresql').isBlocked = true;
  await fleet.run('2m');
  const { examined = [] } = fleet.findings().find(({ role }) => role === 'cause') ?? {};
  expect(examined.slice(0, 3).map(({ service }) => service)).toEqual(['nginx', 'shop', 'postgresql']);
});

it('a local DNS cache on each machine does not make the services of one site leads of another site', async () => {
  const cache = { name: 'dnsmasq', ports: [53] };
  const services = [{ ...nginx, calls: ['localhost:8080'] }, { ...application, calls: [] }, cache];
  const fleet = await Fleet.start({
    warmUp: '4m',
    settings: { STARLING_ENTRANCES: 'notify' },
    machines: [
      { name: 'web-1', isSender: true, services },
      { name: 'web-2', services },
    ],
  });
  fleet.machine('web-1').service('shop').failureShare = 1;
  fleet.machine('web-2').service('shop').isBlocked = true;
  await fleet.run('3m');
  const leading = fleet.findings().filter(({ role }) => role !== 'affected');
  expect(leading.map(describeIncidentTitle).sort(), fleet.describe()).toEqual([
    expect.stringMatching(/web-1\S* is down$/),
    expect.stringMatching(/web-2\S* is down; shop on web-2/),
  ]);
});
