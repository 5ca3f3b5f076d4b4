/** Routes, reminders, acknowledgements and windows, with three senders of which one dies. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.js';
import { hosts, nginx } from './rig/layouts.js';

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
  expectNews([/Warning: blog: down/, /Resolved: blog/], []);

  shop.failureShare = 1;
  await fleet.until(() => take('pager.example').length > 0);
  // The sender that has just paged leaves the reminders to the other senders.
  const first = fleet.machine(fleet.messages.at(-1)?.sender ?? '');
  fleet.after('5s', () => first.cutPower());
  await fleet.run('5m');
  expectNews([/Critical: shop: down/], [/^Critical: shop: down/, /reminder/, /reminder/]);
  expect((await fleet.api('listReceivers')).receivers).toMatchObject([
    { name: 'slack', routes: [] },
    { name: 'pager', incidents: expect.arrayContaining([expect.stringMatching(/^shop: down/)]) as string[] },
  ]);

  await fleet.api('acknowledge', { query: { name: 'shop', comment: 'Kim is on it' } });
  await runUntilMinute(14);
  expectNews([/Acknowledged by host-\d \(Kim is on it\): shop/], [/^Acknowledged by/]);
  shop.failureShare = 0;
  await runUntilMinute(16);
  expectNews([/Resolved: shop/], [/^Resolved: shop/]);

  shop.failureShare = blog.failureShare = 1;
  await runUntilMinute(18);
  blog.failureShare = 0;
  await runUntilMinute(21);
  expectNews([], []);
  await runUntilMinute(22);
  expectNews([/Critical: shop: down.*Its silence has ended/], [/^Critical: shop: down/]);
  expect(fleet.findings().filter(({ acknowledged }) => acknowledged)).toEqual([]);
});
