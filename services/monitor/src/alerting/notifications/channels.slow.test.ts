import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import { checksumOf } from './address-checksum.ts';
import { readSinks } from './addresses.ts';
import { SenderNetwork } from './notifier.fixture.ts';

const first = 'slack:http://server/chat';
const second = 'slack:http://server/other';
const wholeStory = ['begun a disk', 'ended a disk'];

async function start(network: SenderNetwork, ...addresses: string[]): Promise<SenderNetwork> {
  for (const [i, own] of addresses.entries()) {
    network.addresses = own;
    network.start(`sender-${i}`);
  }
  await network.run(18);
  return network;
}

async function pass(network: SenderNetwork, isFaulty: boolean): Promise<string[][]> {
  network.findings = isFaulty ? [findingOf('a', 'disk')] : [];
  await network.run(60);
  return [network.told, network.receivers.other.told];
}

describe('two channels on one server', () => {
  it.each([
    [first, second],
    [second, first, second],
    [`${first},${second}`, `${second},${first}`],
    [`${first},${second}`, second],
    [`team=${first},team=${second}`, `team=${second},team=${first}`],
  ])('get each message once from senders with %s and %s', async (...addresses) => {
    const network = await start(await SenderNetwork.start(0), ...addresses);
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it('get what one channel has missed, although its first sender dies', async () => {
    const network = await start(await SenderNetwork.start(0), `${first},${second}`, `${second},${first}`);
    network.receivers.other.fail();
    await pass(network, true);
    network.kill(network.receivers.chat.requests[0]?.sender ?? '');
    network.receivers.other.recover();
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it('get the open alert once if the second channel is added during an outage', async () => {
    const network = await start(await SenderNetwork.start(0), first, 'http://heartbeat');
    await pass(network, true);
    await start(network, first, `http://heartbeat,${second}`);
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it.each([1, 2])('get the open alert once if %i senders put a new channel in front', async (senders) => {
    const network = await SenderNetwork.start(senders, first);
    await pass(network, true);
    await start(network, ...Array<string>(senders).fill(`${second},${first}`));
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it('keep their queues if they change places while one channel fails', async () => {
    const network = await SenderNetwork.start(1, `${first},${second}`);
    network.receivers.other.fail();
    await pass(network, true);
    await start(network, `${second},${first}`);
    network.receivers.other.recover();
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it('get no repeat from a file without checksums, as 0.9.0 writes it', async () => {
    const network = await SenderNetwork.start(1, `${first},${second}`);
    await pass(network, true);
    const file = JSON.parse(network.files.get('sender-0') ?? '') as object;
    network.files.set('sender-0', JSON.stringify({ ...file, checksums: undefined, receipts: undefined }));
    await start(network, `${first},${second}`);
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });

  it.each([0, 1])(
    'repeat and lose nothing if the records of senders gain checksums while channel %i fails',
    async (index) => {
      const network = await SenderNetwork.start(0);
      const publish = network.publish.bind(network);
      let isOld = true;
      // The stored bundles of a sender up to 0.9.0 have no checksums.
      network.publish = (node, kind, value) =>
        publish(node, kind, isOld && kind.number === receiptsKind.number ? { ...value, checksums: [] } : value);
      const both = `${first},${second}`;
      await start(network, both, both);
      const failing = index === 0 ? network.receivers.chat : network.receivers.other;
      failing.fail();
      await pass(network, true);
      isOld = false;
      await start(network, both, both);
      failing.recover();
      await pass(network, true);
      expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
    },
  );
});

describe('one channel', () => {
  it('gets each message once from senders that have their own logins', async () => {
    const addresses = ['a:one', 'b:two', ':tk_three'].map((login) => `ntfy:http://${login}@server/chat`);
    const network = await start(await SenderNetwork.start(0), ...addresses);
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, []]);
  });
});

describe('two channels of one sender whose addresses have the same checksum', () => {
  const checksumOfAddress = (address: string): number => checksumOf(new URL(address.replace('slack:', '')));
  const candidates = Array.from({ length: 5_000 }, (_, i) => `${first}?token=${i}`);
  const twin = candidates.find((address) => checksumOfAddress(address) === checksumOfAddress(second)) ?? '';

  it.each([
    [`${twin},${second}`, second],
    [second, `${twin},${second}`],
    [`${second},${twin}`, twin],
    [twin, `${second},${twin}`],
  ])('lose no message if the senders have %s and %s', async (...addresses) => {
    const network = await start(await SenderNetwork.start(0), ...addresses);
    await pass(network, true);
    expect((await pass(network, false)).map((told) => [...new Set(told)])).toEqual([wholeStory, wholeStory]);
  });

  it('get each message once from senders that list them in different orders, although one channel fails', async () => {
    const network = await start(await SenderNetwork.start(0), `${twin},${second}`, `${second},${twin}`);
    network.receivers.other.fail();
    await pass(network, true);
    network.kill(network.receivers.chat.requests[0]?.sender ?? '');
    network.receivers.other.recover();
    await pass(network, true);
    expect(await pass(network, false)).toEqual([wholeStory, wholeStory]);
  });
});

describe('the checksum of an address', () => {
  const checksumsOf = (addresses: string): unknown[] => {
    const sinks = readSinks(addresses);
    return sinks.ok ? sinks.value.map(({ checksum }) => checksum) : [];
  };
  const guesses = Array.from({ length: 5_000 }, (_, i) => `ntfy:https://ntfy.sh/topic-${i}`);
  const secret = 'ntfy:https://ntfy.sh/secret';
  const fitting = guesses.filter((guess) => checksumsOf(guess)[0] === checksumsOf(secret)[0]);

  it('fits many wrong guesses', () => {
    expect(fitting.length).toBeGreaterThan(10);
  });

  it('depends on the mailbox, and not on the login', () => {
    const [ops, opsAgain, lab] = ['a:1@mail?to=ops@x.org', 'b:2@mail?to=ops@x.org', 'a:1@mail?to=lab@x.org'].map(
      (address) => checksumsOf(`smtp://${address}`)[0],
    );
    expect(opsAgain).toBe(ops);
    expect(lab).not.toBe(ops);
  });

  it('differs for all channels of one sender', () => {
    expect(new Set(checksumsOf('http://a:1@server/hook,http://b:2@server/hook')).size).toBe(2);
    expect(new Set(checksumsOf([secret, ...fitting.slice(0, 2)].join())).size).toBe(3);
  });
});
