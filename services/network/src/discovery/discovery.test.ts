import { createSocket, type Socket } from 'node:dgram';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { openDiscovery } from './discovery.ts';
import { AddressMemory, parseSeed, type Seed } from '@starling/runtime';

const aRecord = 1;
let server: Socket | null = null;

afterEach(() => {
  server?.close();
  server = null;
});

/** A name server that knows the IPv4 addresses of some names. Other names do not exist. */
async function nameServer(table: Record<string, string[]>): Promise<string> {
  const socket = createSocket('udp4');
  server = socket;
  socket.on('message', (query, from) => {
    let at = 12;
    const labels: string[] = [];
    for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
      labels.push(query.toString('latin1', at + 1, at + 1 + length));
      at += 1 + length;
    }
    const records = query.readUInt16BE(at + 1) === aRecord ? (table[labels.join('.')] ?? []) : [];
    const head = Buffer.alloc(12);
    query.copy(head, 0, 0, 2);
    head.writeUInt16BE(table[labels.join('.')] === undefined ? 0x8183 : 0x8180, 2);
    head.writeUInt16BE(1, 4);
    head.writeUInt16BE(records.length, 6);
    const answers = records.map((ip) =>
      Buffer.from([0xc0, 12, 0, aRecord, 0, 1, 0, 0, 0, 1, 0, 4, ...ip.split('.').map(Number)]),
    );
    socket.send(Buffer.concat([head, query.subarray(12, at + 5), ...answers]), from.port, from.address);
  });
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  return `127.0.0.1:${socket.address().port}`;
}

/** The look-up of an operating system that knows no names. */
const lookup = () => Promise.reject(Object.assign(new Error('getaddrinfo ENOTFOUND'), { code: 'ENOTFOUND' }));

function seeds(...texts: string[]): Seed[] {
  return texts.map((text) => {
    const reading = parseSeed(text);
    if (!reading.ok) throw new Error(reading.reason);
    return reading.value;
  });
}

describe('parseSeed', () => {
  it('accepts addresses, names and services', () => {
    expect(seeds('10.0.0.1:9740', '[::1]:1', 'a.example.:2')).toEqual([
      { type: 'address', address: '10.0.0.1:9740' },
      { type: 'address', address: '[::1]:1' },
      { type: 'name', name: 'a.example.', port: 2 },
    ]);
    expect(seeds('[::ffff:10.0.0.1]:1', '[FD00:0::1]:1')).toEqual([
      { type: 'address', address: '10.0.0.1:1' },
      { type: 'address', address: '[fd00::1]:1' },
    ]);
  });

  it('refuses everything else, and quotes it in the reason', () => {
    for (const text of [
      'a.example',
      '1.2.3.4',
      '1.2.3:4',
      '300.1.1.1:1',
      '[1.2.3.4]:1',
      'a.example:0',
      'a.example:70000',
      'srv:_gossip._udp.a.example',
      ':1',
      'a b:1',
      '-a:1',
    ]) {
      const reading = parseSeed(text);
      expect(reading.ok ? text : reading.reason).toContain(`"${text}" is neither`);
    }
  });
});

describe('openDiscovery', () => {
  it('resolves names to all their addresses, without duplicates', async () => {
    const servers = [await nameServer({ 'a.example': ['10.0.0.1', '10.0.0.2'] })];
    const errors: unknown[] = [];
    const discovery = openDiscovery(seeds('a.example:5', 'a.example:9740', '10.0.0.1:9740'), {
      servers,
      lookup,
      onErrorChanged: (...change) => errors.push(change),
    });
    expect([...(await discovery.discover())].sort()).toEqual([
      '10.0.0.1:5',
      '10.0.0.1:9740',
      '10.0.0.2:5',
      '10.0.0.2:9740',
    ]);
    expect(errors).toEqual([]);
  });

  it('finds a name in /etc/hosts that the name servers do not know', async () => {
    const errors: unknown[] = [];
    const discovery = openDiscovery(seeds('localhost:5'), {
      servers: [await nameServer({})],
      onErrorChanged: (...change) => errors.push(change),
    });
    expect(await discovery.discover()).toContain('127.0.0.1:5');
    expect(errors).toEqual([]);
  });

  it('prefers the look-up of the operating system to the name servers', async () => {
    const servers = [await nameServer({ 'a.example': ['10.0.0.1'] })];
    const discovery = openDiscovery(seeds('a.example:5'), {
      servers,
      lookup: async () => ['10.0.0.7', 'fd00::7'],
      onErrorChanged: () => undefined,
    });
    expect(await discovery.discover()).toEqual(['10.0.0.7:5', '[fd00::7]:5']);
  });

  it('falls back to the name servers when a look-up hangs, and does not start a second one meanwhile', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    try {
      const servers = [await nameServer({ 'a.example': ['10.0.0.1'] })];
      const answers: ((hosts: string[]) => void)[] = [];
      const hanging = () => new Promise<string[]>((resolve) => answers.push(resolve));
      const discovery = openDiscovery(seeds('a.example:5'), {
        servers,
        lookup: hanging,
        onErrorChanged: () => undefined,
      });
      for (let i = 0; i < 2; i++) {
        const found = discovery.discover();
        await vi.advanceTimersByTimeAsync(2_000);
        expect(await found).toEqual(['10.0.0.1:5']);
      }
      expect(answers).toHaveLength(1);
      answers[0]?.(['10.0.0.7']);
      await vi.advanceTimersByTimeAsync(0);
      const found = discovery.discover();
      answers[1]?.(['10.0.0.8']);
      expect(await found).toEqual(['10.0.0.8:5']);
    } finally {
      vi.useRealTimers();
    }
  });

  it('finds the other seeds while one name gets no answer', async () => {
    const lookup = (name: string) =>
      name === 'silent.example' ? new Promise<string[]>(() => undefined) : Promise.resolve(['10.0.0.7']);
    const discovery = openDiscovery(seeds('silent.example:5', '10.0.0.1:5', 'a.example:5'), {
      lookup,
      onErrorChanged: () => undefined,
    });
    const found: (readonly string[])[] = [];
    void discovery.discover((addresses) => found.push(addresses));
    expect(found).toEqual([['10.0.0.1:5']]);
    await new Promise((resolve) => setImmediate(resolve));
    expect(found.at(-1)).toEqual(['10.0.0.1:5', '10.0.0.7:5']);
  });

  it('puts additional addresses first', async () => {
    const additional = ['10.0.0.9:1', '127.0.0.1:1'];
    const discovery = openDiscovery(seeds('127.0.0.1:1', '127.0.0.2:1'), {
      additionalAddresses: () => additional,
      onErrorChanged: () => undefined,
    });
    expect(await discovery.discover()).toEqual(['10.0.0.9:1', '127.0.0.1:1', '127.0.0.2:1']);
  });

  it('never rejects, and reports each error once when it begins and once when it ends', async () => {
    const table: Parameters<typeof nameServer>[0] = {};
    const servers = [await nameServer(table)];
    const errors: unknown[] = [];
    const discovery = openDiscovery(seeds('b.example:5', '127.0.0.1:1'), {
      servers,
      lookup,
      onErrorChanged: (...change) => errors.push(change),
    });
    expect(await discovery.discover()).toEqual(['127.0.0.1:1']);
    expect(await discovery.discover()).toEqual(['127.0.0.1:1']);
    table['b.example'] = ['10.9.8.7'];
    expect(await discovery.discover()).toEqual(['10.9.8.7:5', '127.0.0.1:1']);
    expect(errors).toEqual([
      [
        'b.example:5',
        'the look-up by the operating system, which includes /etc/hosts, failed (the name does not exist), and so did the query to the name servers (the name does not exist)',
      ],
      ['b.example:5', null],
    ]);
  });
});

it('the recent peers that an earlier release has stored get the port of the seeds', async () => {
  const memory = new AddressMemory();
  memory.remember('recent peers', ['fd00::7']);
  const discovery = openDiscovery(seeds('pods.example:9740'), { memory, onErrorChanged: () => undefined });
  expect(await discovery.peersOfEarlierRelease()).toEqual(['[fd00::7]:9740']);
});

describe('while DNS fails', () => {
  /** Returns the addresses that a restarted node finds. Before the restart, DNS worked. */
  async function discoverAfterRestart(code: string): Promise<readonly string[]> {
    const options = { memory: new AddressMemory(), servers: [await nameServer({})], onErrorChanged: () => undefined };
    await openDiscovery(seeds('pods.example:9740'), { ...options, lookup: async () => ['10.0.0.1'] }).discover();
    const failing = () => Promise.reject(Object.assign(new Error(code), { code }));
    return openDiscovery(seeds('pods.example:9740'), { ...options, lookup: failing }).discover();
  }

  it('a seed stands for its last good addresses', async () => {
    expect(await discoverAfterRestart('EAI_AGAIN')).toEqual(['10.0.0.1:9740']);
  });

  it('a seed whose name was deleted has no addresses', async () => {
    expect(await discoverAfterRestart('ENOTFOUND')).toEqual([]);
  });
});
