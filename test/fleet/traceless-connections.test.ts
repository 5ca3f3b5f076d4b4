/** A site whose application uses a mail server over connections that leave no trace, so that no edge is known in advance. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';

function startWebmail(): Promise<Fleet> {
  return Fleet.start({
    warmUp: '4m',
    machines: [
      {
        name: 'web-1',
        isSender: true,
        services: [
          { ...nginx, callsLocally: ['php'] },
          { name: 'php', uid: 33, socket: '/run/php/php.sock', calls: ['mail-1:993'], connections: 'reset' },
        ],
      },
      { name: 'mail-1', services: [{ name: 'dovecot', ports: [993] }] },
      { name: 'ops-1' },
    ],
    policy: { checks: { webmail: 'http://web-1/' } },
  });
}

it('a missing server is the cause of the site', async () => {
  const fleet = await startWebmail();
  fleet.machine('mail-1').cutPower();
  fleet.machine('web-1').service('php').isBlocked = true;
  await fleet.run('2m');
  const texts = fleet.takeTexts();
  expect(texts.at(-1), fleet.describe()).toMatch(/^Critical: webmail is down, probably because mail-1 is missing/);
  expect(texts.join()).not.toContain('keeps its clients');
});

it('a firewall that drops the attempts is the cause of the site', async () => {
  const fleet = await startWebmail();
  fleet.network.impair({ from: ['web-1'], to: ['mail-1'], port: 993 });
  Object.assign(fleet.machine('web-1').service('php'), { isBlocked: true, acceptQueue: 50 });
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: webmail is down, probably because web-1 cannot reach port 993 \(dovecot\) on mail-1/,
    ),
  ]);
});

it('the trail ends at an application that waits for an unknown server, and the web server is not blamed', async () => {
  const fleet = await startWebmail();
  Object.assign(fleet.machine('web-1').service('php'), { isBlocked: true, calls: ['203.0.113.9:993'] });
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: webmail is down.*\n1\. php on web-1 waits for port 993/),
  ]);
});
