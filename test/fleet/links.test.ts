/** How the senders learn where the web UI is. */
import { type EntrySigner, signEntry } from '@starling/gossip/format';
import {
  pageAddressCodec,
  pageEntryKey,
  pageKind,
} from '../../services/monitor/src/alerting/notifications/page-record.ts';
import { expect, it } from 'vitest';
import { cluster } from '../protocol/simulator/src/toy-crypto.ts';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { epochMs } from './rig/time.ts';
import { createKey } from './rig/keys.ts';

it('a sender that was absent links to the address that the operator has signed, and to no other', async () => {
  const settings = { STARLING_NOTIFY_PAGE_URL: 'http://old.example/' };
  const machines = hosts(3, (number) => ({ isSender: number === 2 }));
  const fleet = await Fleet.start({ machines, settings, warmUp: '10s' });
  const announce = (url: string, signer: EntrySigner): Promise<unknown> => {
    const value = pageAddressCodec.encode({ url, retired: [settings.STARLING_NOTIFY_PAGE_URL] });
    const draft = { key: pageEntryKey, expiresAtMs: null, value };
    const entry = signEntry({ cluster, kind: pageKind }, draft, signer, { nowMs: epochMs + fleet.nowMs });
    const query = { entry: Buffer.from(pageKind.encode([entry])).toString('base64url') };
    return fleet.api('replacePage', { from: 'host-1', query });
  };

  fleet.machine('host-2').cutPower();
  await announce('https://new.example/', fleet.operator);
  fleet.machine('host-2').boot();
  await fleet.run('30s');
  await expect(announce('https://dishonest.example/', createKey(fleet.random))).rejects.toThrow('OPERATOR_KEYS');
  fleet.machine('host-3').cutPower();
  await fleet.run('1m');

  const links = JSON.stringify(fleet.receivers.deliveries).match(/https?:\/\/\w+\.example\/\?node=/g);
  expect(new Set(links)).toEqual(new Set(['https://new.example/?node=']));
});
