import { createServer as createHttpServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { type AddressInfo, createServer, type LookupFunction } from 'node:net';
import { AddressMemory } from '@starling/runtime';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createTestAuthority } from '../../../../../test/support/authority.ts';
import { serveMail } from '../../../../../test/support/mail-server.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { readSink } from './addresses.ts';
import { reaches } from './reach.ts';
import { openReceiverClient } from './receiver-client.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';

it('a greylisted recipient gets the mail later, and the other recipients get it once', async () => {
  let rejections = 2;
  const { address, mails } = await serveMail('relay', await createTestAuthority(), {
    onRcptTo: ({ address }, _session, done) =>
      done(
        address.startsWith('grey') && rejections-- > 0
          ? Object.assign(new Error('Later'), { responseCode: 450 })
          : null,
      ),
  });
  const sink = readSink(`${address}?to=ops@example.org,grey@example.org`);
  if (!sink.ok) throw new Error(sink.reason);
  const time = new VirtualTime();
  const settings = {
    notify: [sink.value],
    notifyHeartbeat: null,
    notifyCaFile: null,
    notifyHeadersFile: null,
    probes: false,
  };
  const client = openReceiverClient({
    ...new MemoryDirectory(time).context,
    settings,
    self: { version: '1' },
  } as never);
  onTestFinished(() => client.close?.());

  await client.send(sink.value, { headers: { subject: 'db-1 is missing' }, body: '' });
  expect(client.partialFailure?.(sink.value.name)).toContain('1 of 2 recipients');
  await vi.waitFor(async () => {
    await time.advance(60_000);
    expect(client.partialFailure?.(sink.value.name)).toBeNull();
  }, 20_000);
  expect(mails.map(({ recipients }) => recipients)).toEqual([['ops@example.org'], ['grey@example.org']]);
});

it('a message follows a Telegram group to its new id, which a restarted node still knows', async () => {
  const chats: unknown[][] = [];
  const server = createHttpServer((request, response) => {
    void json(request).then((body) => {
      const id = (body as { chat_id: string }).chat_id;
      chats.push([id, new URL(request.url ?? '', 'http://telegram').searchParams.get('chat_id')]);
      const refusal = { ok: false, error_code: 400, parameters: { migrate_to_chat_id: -1_004_503_599_627_370 } };
      response.writeHead(id === '-42' ? 400 : 200).end(JSON.stringify(id === '-42' ? refusal : { ok: true }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const sink = readSink(`telegram:http://127.0.0.1:${(server.address() as AddressInfo).port}/bot1:a?chat_id=-42`);
  if (!sink.ok) throw new Error(sink.reason);
  const directory = new MemoryDirectory(new VirtualTime());
  const settings = {
    notify: [sink.value],
    notifyHeartbeat: null,
    notifyCaFile: null,
    notifyHeadersFile: null,
    probes: false,
  };
  for (let run = 0; run < 2; run++) {
    const client = openReceiverClient({ ...contextOf({ settings }, directory), storage: directory.storage });
    await client.send(sink.value, { headers: {}, body: JSON.stringify({ text: 'shop is down', chat_id: '-42' }) });
    await client.close?.();
  }
  const moved = ['-1004503599627370', '-1004503599627370'];
  expect(chats).toEqual([['-42', '-42'], moved, moved]);
});

it('a line is dead only if the machine of the receiver gives no answer at all', async () => {
  let receivedBytes = 0;
  const server = createServer((socket) => socket.on('data', (data) => (receivedBytes += data.length)));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = new URL(`http://chat.test:${(server.address() as AddressInfo).port}/`);
  const toLoopback: LookupFunction = (_host, _options, done) => done(null, [{ address: '127.0.0.1', family: 4 }]);
  const withoutDns: LookupFunction = (_host, _options, done) => done(new Error('EAI_AGAIN'), []);
  expect(await reaches(url, toLoopback)).toBe(true);
  expect(await reaches(url, withoutDns)).toBe(false);
  await new Promise((resolve) => server.close(resolve));
  expect(receivedBytes).toBe(0);
  expect(await reaches(url, toLoopback)).toBe(true);
});

it.each([
  ['http://localhost:9093/', true],
  ['http://10.96.0.7/', true],
  ['http://[fd00::7]/', true],
  ['http://alerts.monitoring/', true],
  ['http://chat.example/', false],
  ['http://unresolved.example/', false],
])('the receiver %s is local: %s', (address, expected) => {
  const known = { 'alerts.monitoring': ['10.96.0.7'], 'chat.example': ['203.0.113.2'] };
  const recall = vi.spyOn(AddressMemory.prototype, 'recall').mockImplementation((host) => known[host as never] ?? []);
  onTestFinished(() => recall.mockRestore());
  const sink = readSink(address);
  if (!sink.ok) throw new Error(sink.reason);
  const settings = { notify: [], notifyHeartbeat: null, notifyCaFile: null, notifyHeadersFile: null, probes: false };
  const { context } = new MemoryDirectory(new VirtualTime());
  const client = openReceiverClient({ ...context, settings, self: { version: '1' } } as never);
  expect(client.isLocal?.(sink.value)).toBe(expected);
});
