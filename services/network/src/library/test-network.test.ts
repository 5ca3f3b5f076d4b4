import { describe, expect, it, onTestFinished } from 'vitest';
import { hasQuic } from '../../../../test/support/transport-endpoint.js';
import { type Network, startTestNetwork, type TestMembers } from './index.js';

async function start(count: number): Promise<{ members: Network[]; errors: string[] }> {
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
