/** Chat channels on one server whose 8-bit checksums are equal. */
import { expect, it } from 'vitest';
import { checksumOf } from '../../services/monitor/src/alerting/notifications/address-checksum.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';

const urlOf = (path: string) => new URL(path, 'http://chat.example');
const shop = Array.from({ length: 10_000 }, (_, i) => `/shop-${i}`).find(
  (path) => checksumOf(urlOf(path)) === checksumOf(urlOf('/ops')),
) as string;

it.each([[['/ops', shop]], [['/ops', shop, '/ops', shop]], [['/ops', '/ops', shop, shop]]])(
  'each channel gets each message once from the senders of %j, also across their restarts',
  async (paths) => {
    const fleet = await Fleet.start({
      machines: hosts(paths.length + 1, (number) => {
        const path = paths[number - 1];
        return { isSender: false, ...(path && { settings: { STARLING_NOTIFY: `slack:${urlOf(path).href}` } }) };
      }),
      warmUp: '30s',
    });
    const toldTo = (path: string) =>
      fleet.messages.flatMap(({ sender, text }) =>
        paths[Number(sender.at(-1)) - 1] === path ? text.split(/[: ]/)[0] : [],
      );
    const victim = fleet.machine(`host-${paths.length + 1}`);
    victim.cutPower();
    await fleet.run('80s');
    expect([toldTo('/ops'), toldTo(shop)]).toEqual([['Critical'], ['Critical']]);
    for (const sender of fleet.machines.slice(0, -1)) {
      sender.node.restart();
      await fleet.run('10s');
    }
    victim.boot();
    await fleet.run('2m');
    expect([toldTo('/ops'), toldTo(shop)]).toEqual([
      ['Critical', 'Resolved'],
      ['Critical', 'Resolved'],
    ]);
  },
);
