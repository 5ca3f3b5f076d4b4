import { Counter, Registry } from 'prom-client';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasQuic } from '../../../../test/support/transport-endpoint.ts';
import { type Network, startTestNetwork, type TestMember, type TestMembers } from './index.ts';

async function start(count: number): Promise<{ members: TestMember[]; errors: string[] }> {
  const errors: string[] = [];
  const members = await startTestNetwork(count, { onError: ({ message }) => errors.push(message) });
  onTestFinished(async () => void (await Promise.all(members.map((member) => member.stop()))));
  return { members, errors };
}

const listedBy = (network: Network): string[] =>
  network
    .members()
    .map(({ name, state }) => `${name} ${state}`)
    .sort();

describe('startTestNetwork', () => {
  it('gives members that have joined, and keeps two networks apart', async () => {
    const [three, one] = await Promise.all([start(3), start(1)]);
    for (const member of three.members) {
      expect(listedBy(member)).toEqual(['member-1 alive', 'member-2 alive', 'member-3 alive']);
      expect(member.address).toMatch(/^127\.0\.0\.1:[1-9]\d*$/);
    }
    expect(one.members.map(listedBy)).toEqual([['member-1 alive']]);
    if (hasQuic) expect([...three.errors, ...one.errors]).toEqual([]);
  });

  it('gives members whose events all arrive in order, also the last events before a stop', async () => {
    const [a, ...others] = (await start(3)).members as TestMembers<3>;
    const seen = others.map((member) => {
      const numbers: (number | 'gap')[] = [];
      member.onBroadcast(
        'keys',
        ({ value }) => numbers.push(Buffer.from(value).readUInt32BE()),
        () => numbers.push('gap'),
      );
      return numbers;
    });
    const sent = Array.from({ length: 500 }, (_, number) => number);
    const buffer = Buffer.alloc(130);
    for (const number of sent) {
      buffer.writeUInt32BE(number);
      await a.broadcast('keys', buffer);
    }
    await a.stop();
    await expect.poll(() => seen).toEqual([sent, sent]);
    await expect(a.broadcast('keys', buffer)).rejects.toThrow('The network has stopped.');
  });

  it('gives members that still gossip after the first member has stopped', async () => {
    const [a, b, c] = (await start(3)).members as TestMembers<3>;
    await a.stop();
    await expect.poll(() => listedBy(c)).toContain('member-1 left');
    const received = new Promise((resolve) =>
      b.subscribe('heat', ({ origin, value }) => resolve(`${origin.name}: ${Buffer.from(value).toString()}`)),
    );
    await c.publish('heat', Buffer.from('21'));
    expect(await received).toBe('member-3: 21');
  });

  it('lets a test read the published numbers at once, also those of a new series', async () => {
    const [member] = (await start(1)).members as TestMembers<1>;
    const registry = new Registry();
    const labelNames = ['status', 'route'];
    const requests = new Counter({ name: 'requests', help: 'Requests', labelNames, registers: [registry] });
    member.metricsFrom(registry);
    member.metric('queue_length', { type: 'gauge' }, () => Promise.resolve(1.5));
    member.metric('unknown', { type: 'gauge' }, () => undefined);
    member.metric('system.reserved', { type: 'gauge' }, () => 1);
    expect(await member.readMetrics()).toEqual({ queue_length: 1.5 });
    requests.inc({ status: 200, route: '/' });
    expect(await member.readMetrics()).toEqual({ queue_length: 1.5, 'requests_total{route="/",status="200"}': 1 });
  });

  it('lets a test read a new value while an earlier call of the reader hangs', async () => {
    const [member] = (await start(1)).members as TestMembers<1>;
    let calls = 0;
    member.metric('calls', { type: 'gauge' }, () => (++calls === 1 ? new Promise(() => undefined) : calls));
    await expect.poll(() => calls, { timeout: 10_000 }).toBe(1);
    expect(await member.readMetrics()).toEqual({ calls: 2 });
  });

  it('passes the errors of listeners to onError', async () => {
    const { members, errors } = await start(1);
    members[0]?.onMember(() => Promise.reject(new Error('broken listener')));
    await expect.poll(() => errors).toContainEqual(expect.stringContaining('broken listener'));
  });

  it('rejects a wrong number of members, and an unknown option', async () => {
    for (const count of [0, 11, 2.5, undefined])
      await expect(startTestNetwork(count as number)).rejects.toThrow(`from 1 to 10, but got ${count}.`);
    await expect(startTestNetwork(2, { seeds: [] } as object)).rejects.toThrow('"seeds" is no option');
  });
});
