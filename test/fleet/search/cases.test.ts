/** Incidents that were staged on real hosts, and that were once judged wrongly there and in the fleet alike. */
import { expect, it } from 'vitest';
import { expectRightAnswers } from './expect.ts';
import { play } from './scenario.ts';

const shopLeads = expect.stringMatching(/^Critical: shop is down(?!, (?:probably )?because)/) as string;

it('a bad release after a failover is told, and the dead old primary does not take the blame', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: ['pooler', 'replica'],
    steps: [
      { at: 0, act: 'failover', on: 'host-3/postgresql' },
      { at: 140, act: 'bad-release', on: 'all' },
    ],
    end: 270,
  });
  expect(texts.at(-1)).toEqual(shopLeads);
});

it('a full disk that no program uses does not take the blame for a bad release', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: [],
    steps: [
      { at: 0, act: 'fill-disk', on: 'host-3:/srv' },
      { at: 20, act: 'bad-release', on: 'all' },
    ],
    end: 140,
  });
  expect(texts).toEqual([expect.stringContaining('/srv on host-3 is full'), shopLeads]);
});

it('a server with a check of its own is stopped for two minutes, and nobody gets a message', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: ['server-checks'],
    steps: [{ at: 0, act: 'maintenance', on: 'host-2/app' }],
    end: 120,
  });
  expect(texts).toEqual([]);
});

it('a locked table is told although another machine is silenced and has a dead server', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: [],
    steps: [
      { at: 0, act: 'silence', on: 'host-2' },
      { at: 5, act: 'crash', on: 'host-2/app' },
      { at: 45, act: 'lock-table', on: 'host-3/postgresql' },
    ],
    end: 175,
  });
  expect(texts[0]).toMatch(/^Critical: shop is down/);
});

it('an exporter that has lost its server does not take the blame for a queue that was stopped by mistake', async () => {
  const texts = await expectRightAnswers({
    seed: 571,
    parts: ['replica', 'exporter', 'worker'],
    steps: [
      { at: 20, act: 'crash', on: 'host-2/replica' },
      { at: 67, act: 'stop-by-mistake', on: 'host-1/queue' },
    ],
    end: 527,
  });
  expect(texts.at(-1)).toMatch(/^Critical: queue on host-1 was stopped/);
});

it('the vanished connections of a crashed exporter are no refusals', async () => {
  const steps = [{ at: 34, act: 'crash', on: 'host-1/exporter' }] as const;
  const texts = await expectRightAnswers({ seed: 557, parts: ['exporter', 'background-resets'], steps, end: 150 });
  expect(texts).toEqual([expect.stringMatching(/^Critical: exporter on host-1 was killed/)]);
});

it('an exporter that keeps retrying a replica in maintenance causes no message', async () => {
  const steps = [{ at: 17, act: 'maintenance', on: 'host-2/replica' }] as const;
  expect(await expectRightAnswers({ seed: 60, parts: ['replica', 'exporter'], steps, end: 470 })).toEqual([]);
});

it('a sender with a damaged state repeats its message once, and later resolves it', async () => {
  const texts = await expectRightAnswers({
    seed: 13,
    parts: [],
    steps: [
      { at: 0, act: 'crash', on: 'host-2/app', until: 130 },
      { at: 70, act: 'damage-sender-state', on: 'host-1', until: 75 },
    ],
    end: 180,
    senders: 1,
  });
  expect(texts.map((text) => text.split(/ (?:is down|was killed|runs again)/)[0])).toEqual([
    'Warning: app on host-2',
    'Warning: app on host-2',
    'Resolved: app on host-2',
  ]);
});

it('a pager that is added just before another restart still hears of the open incident', async () => {
  const run = await play({
    seed: 24,
    parts: [],
    steps: [
      { at: 0, act: 'fill-disk', on: 'host-3:/srv' },
      { at: 40, act: 'add-pager', on: 'all' },
      { at: 50, act: 'restart-sender', on: 'host-1' },
    ],
    end: 250,
    senders: 1,
  });
  expect(run.falseBeliefs).toEqual([]);
});

it('a queue that was stopped by mistake is told although the node of its machine has restarted since', async () => {
  const texts = await expectRightAnswers({
    seed: 1_325,
    parts: ['worker'],
    steps: [
      { at: 10, act: 'stop-by-mistake', on: 'host-1/queue' },
      { at: 83, act: 'upgrade-starling', on: 'host-1' },
    ],
    end: 470,
  });
  expect(texts).toEqual([expect.stringMatching(/^Critical: .*(?:port 5672|queue on host-1)/)]);
});

it('a server that hangs is dated at its first unread request, and is no victim of a later crash', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: ['cache'],
    steps: [
      { at: 0, act: 'freeze', on: 'host-3/app' },
      { at: 90, act: 'crash', on: 'host-3/postgresql' },
    ],
    end: 170,
  });
  expect(texts.join('\n')).toMatch(/app on host-3 does not work.*, since 00:04 UTC/);
});

it('a culprit that another culprit replaces is not called resolved while the shop is still down', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: ['logs'],
    steps: [
      { at: 20, act: 'bad-release', on: 'all' },
      { at: 80, act: 'silence', on: 'host-3' },
    ],
    end: 130,
  });
  expect(texts).toEqual([
    expect.stringMatching(/^Critical: shop is down.*app on host-3 logs new errors/s),
    expect.stringMatching(/^Critical: shop is down.*app on host-2 logs new errors/s),
  ]);
});

it('a node that has just started does not blame the pooler in front of a locked database', async () => {
  const texts = await expectRightAnswers({
    seed: 5_143,
    parts: ['database-host', 'pooler', 'short-connections'],
    steps: [
      { at: 30, act: 'upgrade-starling', on: 'host-4', until: 35 },
      { at: 86, act: 'lock-table', on: 'host-4/postgresql' },
    ],
    end: 200,
  });
  expect(texts).toEqual([expect.stringMatching(/^Critical: shop is down/)]);
});

it('two checks whose cause is on a silenced machine both get their end', async () => {
  const texts = await expectRightAnswers({
    seed: 8_646,
    parts: ['server-checks'],
    steps: [
      { at: 5, act: 'silence', on: 'host-3' },
      { at: 81, act: 'lock-table', on: 'host-3/postgresql', until: 249 },
    ],
    end: 330,
  });
  expect(texts.at(-1)).toMatch(/^Resolved: .*shop/s);
});

it('a stopped queue is told although its machine has another closed port that its node has forgotten', async () => {
  const texts = await expectRightAnswers({
    seed: 11_806,
    parts: ['cache', 'worker', 'short-connections'],
    steps: [
      { at: 30, act: 'crash', on: 'host-1/memcached' },
      { at: 42, act: 'upgrade-starling', on: 'host-1' },
      { at: 168, act: 'stop-by-mistake', on: 'host-1/queue' },
    ],
    end: 628,
  });
  expect(texts.at(-1)).toMatch(/^Critical: .*(?:port 5672|queue on host-1)/);
});

it('the loss of the old primary machine after a failover puts nothing at risk', async () => {
  const texts = await expectRightAnswers({
    seed: 8_225,
    parts: ['database-host', 'replica'],
    steps: [
      { at: 3, act: 'failover', on: 'host-4/postgresql' },
      { at: 34, act: 'power-cut', on: 'host-4' },
    ],
    end: 60,
  });
  expect(texts.at(-1)).toMatch(/^Critical: host-4 is missing(?!.*At risk)/s);
});

it('the only sender tells an outage of its own machine in time, although that sender has just been restarted', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: [],
    steps: [
      { at: 0, act: 'bad-release', on: 'all' },
      { at: 15, act: 'upgrade-starling', on: 'host-1' },
    ],
    end: 80,
    senders: 1,
  });
  expect(texts).toEqual([shopLeads]);
});

it('a hung server is not called resolved when its node restarts', async () => {
  const texts = await expectRightAnswers({
    seed: 1,
    parts: [],
    steps: [
      { at: 0, act: 'freeze', on: 'host-3/app' },
      { at: 150, act: 'upgrade-starling', on: 'host-3' },
    ],
    end: 330,
  });
  expect(texts).toEqual([expect.stringMatching(/^Warning: app on host-3 does not work/)]);
});

it('a hung server is not called resolved when it is restarted, and hangs again', async () => {
  const texts = await expectRightAnswers({
    seed: 70242,
    parts: ['short-connections'],
    steps: [
      { at: 10, act: 'freeze', on: 'host-2/app' },
      { at: 148, act: 'bad-release', on: 'all' },
    ],
    end: 220,
  });
  expect(texts[0]).toContain('does not answer its clients');
  expect(texts.join('\n')).not.toContain('Resolved');
});

it('the dead old primary does not explain the hang of the replica that has replaced it', async () => {
  const texts = await expectRightAnswers({
    seed: 8_034,
    parts: ['replica', 'background-resets'],
    steps: [
      { at: 18, act: 'failover', on: 'host-3/postgresql' },
      { at: 50, act: 'freeze', on: 'host-2/replica' },
    ],
    end: 180,
  });
  expect(texts.at(-1)).toMatch(/^Critical: shop is down.*\n1\. replica on host-2 does not work/);
});

it('a stopped queue is told although its refusals only replace those of a balancer that has just crashed', async () => {
  const texts = await expectRightAnswers({
    seed: 15_475,
    parts: ['blue-green', 'standby-balancer', 'worker', 'background-resets'],
    steps: [
      { at: 40, act: 'crash', on: 'host-3/standby' },
      { at: 63, act: 'stop-by-mistake', on: 'host-1/queue' },
    ],
    end: 523,
  });
  expect(texts.at(-1)).toMatch(/^Critical: queue on host-1 was stopped/);
});

it('a port that has just returned after a kill does not become the victim of another crash', async () => {
  const texts = await expectRightAnswers({
    seed: 11_421,
    parts: ['database-host'],
    steps: [
      { at: 22, act: 'crash', on: 'host-4/postgresql' },
      { at: 25, act: 'crash', on: 'host-1/haproxy', until: 94 },
    ],
    end: 160,
  });
  expect(texts.at(-1)).toMatch(/^Critical: shop is down, probably because postgresql on host-4 was killed/);
});

it('a machine with a check of its own reboots twice in a row, and nobody gets a message', async () => {
  const steps = [8, 130].map((at) => ({ at, act: 'reboot', on: 'host-2', until: at + 90 }) as const);
  const parts = ['database-host', 'server-checks'] as const;
  expect(await expectRightAnswers({ seed: 15_693, parts, steps, end: 300 })).toEqual([]);
});

it('the refusals of restarted applications are not blamed on a cache that hangs', async () => {
  const texts = await expectRightAnswers({
    seed: 17_026,
    parts: ['cache', 'script', 'short-connections', 'background-resets'],
    steps: [
      { at: 21, act: 'freeze', on: 'host-1/memcached' },
      { at: 46, act: 'bad-release', on: 'all' },
    ],
    end: 160,
  });
  expect(texts).toHaveLength(2);
});

it('a queue that is stopped right after the node of its unchecked worker has restarted is told', async () => {
  const texts = await expectRightAnswers({
    seed: 60_016,
    parts: ['cache', 'fallback-list', 'exporter', 'blog', 'worker', 'background-resets'],
    steps: [
      { at: 135, act: 'upgrade-starling', on: 'host-3', until: 140 },
      { at: 188, act: 'stop-by-mistake', on: 'host-1/queue' },
    ],
    end: 648,
  });
  expect(texts).toEqual([expect.stringMatching(/^Critical: queue on host-1 was stopped/)]);
});

it('a database that has failed over is not blamed for later scattered failures', async () => {
  const texts = await expectRightAnswers({
    seed: 160_414,
    parts: ['pooler', 'replica', 'blue-green', 'script', 'background-resets'],
    steps: [
      { at: 31, act: 'failover', on: 'host-3/postgresql' },
      { at: 97, act: 'bad-release', on: 'host-3/app', until: 252 },
    ],
    end: 462,
  });
  expect(texts).toContainEqual(expect.stringContaining('shop is unreliable'));
});

it('a stopped server of a pool is only a lead for the scattered failures of a bad release beside it', async () => {
  const texts = await expectRightAnswers({
    seed: 211_035,
    parts: ['replica', 'cache', 'blue-green', 'exporter', 'worker', 'background-resets'],
    steps: [
      { at: 66, act: 'upgrade-starling', on: 'host-2', until: 71 },
      { at: 80, act: 'switch-colour', on: 'host-2/app', until: 310 },
      { at: 113, act: 'bad-release', on: 'host-3/app' },
    ],
    end: 723,
  });
  expect(texts[0]).toMatch(
    /^Warning: shop is unreliable: .*host-3: app.service was restarted.*\d\. app on host-2 was stopped/s,
  );
});
