/** Routes, reminders, acknowledgements and windows, with three senders of which one dies. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

const addresses = 'slack:http://chat.example/,pager=ntfy:http://pager.example/topic';

it('the pager gets only what is critical until it is acknowledged, and a window hides only what ends in it', async () => {
  const checks = { shop: { url: 'http://host-4/' }, blog: { url: 'http://host-4:81/', severity: 'warning' } };
  const routes = { pager: { severity: 'critical', repeat: '2m' } };
  const blogService = { name: 'blog', ports: [81] };
  const fleet = await Fleet.start({
    machines: hosts(4, (number) =>
      number === 4 ? { services: [nginx, blogService] } : { settings: { STARLING_NOTIFY: addresses } },
    ),
    // The fleet starts on a Monday at midnight UTC, so the window lasts from its 16th to its 21st minute.
    policy: {
      checks,
      routes,
      windows: { backup: { days: 'mon', from: '01:16', to: '01:21', timezone: 'Europe/Berlin' } },
    },
    warmUp: '30s',
  });
  const shop = fleet.machine('host-4').service('nginx');
  const blog = fleet.machine('host-4').service('blog');
  const runUntilMinute = (minute: number): Promise<void> => fleet.run(minute * 60_000 - fleet.nowMs);
  const take = (host: string): string[] =>
    fleet.receivers.deliveries
      .filter((delivery) => delivery.host === host && delivery.atMs >= takenAtMs)
      .map(({ body }) => body)
      .filter((body) => /shop|blog/.test(body) && !/missing/.test(body));
  let takenAtMs = 0;
  const expectNews = (chat: readonly RegExp[], pager: readonly RegExp[]): void => {
    const matchers = (patterns: readonly RegExp[]): unknown[] =>
      patterns.map((pattern): unknown => expect.stringMatching(pattern));
    expect([take('chat.example'), take('pager.example')], fleet.describe()).toEqual([matchers(chat), matchers(pager)]);
    takenAtMs = fleet.nowMs;
  };

  blog.failureShare = 1;
  await runUntilMinute(3);
  blog.failureShare = 0;
  await runUntilMinute(5);
  expectNews([/Warning: blog is down/, /Resolved: blog/], []);

  shop.failureShare = 1;
  await fleet.until(() => take('pager.example').length > 0);
  // The sender that has just paged leaves the reminders to the other senders.
  const first = fleet.machine(fleet.messages.at(-1)?.sender ?? '');
  fleet.after('5s', () => first.cutPower());
  await fleet.run('5m');
  expectNews([/Critical: shop is down/], [/^Critical: shop is down/, /reminder/, /reminder/]);
  expect((await fleet.api('listReceivers')).receivers).toMatchObject([
    { name: 'slack', routes: [] },
    { name: 'pager', incidents: expect.arrayContaining([expect.stringMatching(/^shop: down/)]) as string[] },
  ]);

  await fleet.api('acknowledge', { query: { name: 'shop', comment: 'Kim is on it' } });
  await runUntilMinute(14);
  expectNews([/Acknowledged by host-\d \(Kim is on it\): shop/], [/^Acknowledged: shop is down\nAcknowledged by/]);
  shop.failureShare = 0;
  await runUntilMinute(16);
  expectNews([/Resolved: shop/], [/^Resolved: shop/]);

  shop.failureShare = blog.failureShare = 1;
  await runUntilMinute(18);
  blog.failureShare = 0;
  await runUntilMinute(21);
  expectNews([], []);
  await runUntilMinute(22);
  expectNews([/Critical: shop is down.*Its silence has ended/], [/^Critical: shop is down/]);
  expect(fleet.findings().filter(({ acknowledged }) => acknowledged)).toEqual([]);
});

async function startAcknowledgedOutage(policy: object = {}) {
  const fleet = await Fleet.start({
    machines: hosts(2, (number) => (number === 2 ? { services: [nginx], isSender: false } : {})),
    policy: { checks: { shop: { url: 'http://host-2/' } }, ...policy },
    warmUp: '30s',
  });
  const shop = fleet.machine('host-2').service('nginx');
  shop.failureShare = 1;
  await fleet.run('90s');
  await fleet.api('acknowledge', { query: { name: 'shop' } });
  await fleet.run('30s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop/), expect.stringMatching(/^Acknowledged/)]);
  return { fleet, shop };
}

it('an acknowledgement outlasts a window, and can be withdrawn', async () => {
  const { fleet } = await startAcknowledgedOutage({
    windows: { backup: { days: 'mon', from: '00:04', to: '00:06', timezone: 'UTC' } },
  });
  await fleet.run('5m');
  expect(fleet.takeTexts()).toEqual([]);

  await fleet.api('withdrawAcknowledgement', { query: { name: 'shop' } });
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop.*It is no longer acknowledged/)]);
});

it('a second acknowledgement keeps the comment, and replaces only a comment that its author has seen', async () => {
  const { fleet } = await startAcknowledgedOutage();
  const commentAfter = async (query: { comment?: string; replaces?: string }) =>
    (await fleet.api('acknowledge', { query: { name: 'shop', ...query } })).causes[0]?.acknowledged?.comment;
  expect(await commentAfter({ comment: 'restoring', replaces: '' })).toBe('restoring');
  expect(await commentAfter({})).toBe('restoring');
  await expect(commentAfter({ comment: 'rebooting', replaces: '' })).rejects.toThrow('the comment to "restoring"');
  expect(await commentAfter({ comment: '', replaces: 'restoring' })).toBe('');
});

it('a relapse ends an acknowledgement, and is told', async () => {
  const fleet = await Fleet.start({
    machines: hosts(2),
    warmUp: '30s',
    policy: { rules: { 'running-out': false, 'filesystem-filling': false } },
  });
  const fill = async (share: number) => {
    const root = fleet.machine('host-2').mount('/');
    root.usedBytes = share * root.sizeBytes;
    await fleet.run('2m');
  };
  await fill(0.99);
  await fleet.api('acknowledge', { query: { name: 'host-2' } });
  await fill(0.91);
  expect(fleet.findings()).toMatchObject([{ severity: 'warning' }]);
  fleet.takeTexts();
  await fill(0.99);
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: \/ on host-2 is .*full.*no longer acknowledged/),
  ]);
});

it('a receiver that is added during an incident gets the incident, and the chat gets no copy', async () => {
  const { fleet } = await startAcknowledgedOutage();
  const { node } = fleet.machine('host-1');
  const before = fleet.receivers.deliveries.length;
  node.settings['STARLING_NOTIFY'] += ',pager=ntfy:http://pager.example/topic';
  node.restart();
  await fleet.run('2m');
  expect(fleet.receivers.deliveries.slice(before).map(({ host, body }) => `${host} ${body}`)).toEqual([
    expect.stringMatching(/^pager.example .*shop/),
  ]);
});

it('an outage has one id, title and outcome in its messages and in the API of every node', async () => {
  const fleet = await Fleet.start({
    machines: hosts(2, (number) => (number === 2 ? { services: [nginx] } : {})),
    policy: { checks: { shop: { url: 'http://host-2/' } } },
    warmUp: '1m',
  });
  const server = fleet.machine('host-2').service('nginx');
  const incidentsOf = async (from: string, open: 'true' | 'false') =>
    (await fleet.api('listWholeIncidents', { from, query: { open } })).incidents;
  server.exit(0);
  await fleet.until(() => fleet.messages.length > 0);
  const [incident, ...others] = await incidentsOf('host-1', 'true');
  expect([incident?.title, incident?.victims.length, others]).toEqual([
    'shop is down, because nginx on host-2 is down',
    1,
    [],
  ]);
  const elsewhere = await fleet.api('getIncident', { from: 'host-2', params: { id: incident!.id } });
  expect(elsewhere.whole?.cause.finding.key).toBe(incident?.cause.finding.key);

  server.start();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: shop is down, because nginx on host-2 is down: port 80 /),
    expect.stringMatching(/^Resolved: nginx on host-2 runs again after \d/),
  ]);
  expect(await incidentsOf('host-1', 'true')).toEqual([]);
  expect(await incidentsOf('host-1', 'false')).toMatchObject([{ id: incident?.id, outcome: 'resolved' }]);
});
