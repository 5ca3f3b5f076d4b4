import { expect, onTestFinished } from 'vitest';
import { flappingLimits } from '../../../services/monitor/src/members/presence/flapping.ts';
import { eventually } from '../../support/eventually.ts';
import { TestHosts, incident } from './fleet/fleet.ts';
import { Namespace } from './fleet/namespace.ts';

incident(
  'a host whose IP address another device has taken is missing, and counts the outage when it returns',
  // A node counts no outage that a stall can explain, so a run in which a busy machine has stalled a node proves nothing.
  { retry: { count: 2, condition: /no node has stalled/ } },
  async () => {
    const fleet = await TestHosts.start({ hosts: 4, senders: [1, 2] });
    const host = fleet.host(3);
    const intruder = await Namespace.open();
    onTestFinished(() => intruder.close());
    await fleet.hub.run(`
    ip link add intruder type veth peer name eth0 netns ${intruder.pid}
    ip link set intruder master bridge0 up`);
    await intruder.run(`ip address add ${host.address}/24 dev eth0`);
    // Setting the hardware address, even to its present value, makes the kernel send a gratuitous ARP request.
    const announce = (namespace: Namespace) =>
      namespace.run(`
      echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify
      ip link set eth0 up
      ip link set eth0 address "$(ip -brief link show eth0 | awk '{ print $3 }')"`);
    const whileOwnedBy = (owner: Namespace, what: string, holds: () => Promise<boolean | undefined>) =>
      eventually(
        () => `${what}. Its log ends with: ${host.output.slice(-600)}`,
        () => announce(owner).then(holds),
        90_000,
        500,
      );
    const readRecord = async <Value>(name: string, kind: string) => {
      const read = () => fleet.get<{ value: Value | null }>(`/v1/nodes/${name}/records/${kind}`);
      return (await eventually('the gateway answers', read, 60_000)).value;
    };
    /** Returns the number of outages that the host has published. */
    const countOutages = async () => (await readRecord<{ count: number }>(host.name, 'outages'))?.count ?? 0;
    const readStalls = async () => {
      const records = await Promise.all(fleet.hosts.map(({ name }) => readRecord<object[]>(name, 'stalls')));
      return records.flatMap((stalls) => stalls ?? []);
    };
    /** Returns from the log of the host how often it has lost its last peer, and for how long it has had no peer. */
    const readIsolation = () => {
      const changes = [...host.output.matchAll(/"time":"([^"]+)".*"msg":"Peer (dis)?connected"/g)];
      let peers = 0;
      let count = 0;
      for (const [, , isClosed] of changes) {
        peers += isClosed === undefined ? 1 : -1;
        if (peers === 0) count += 1;
      }
      return { count, durationMs: peers > 0 ? 0 : Date.now() - Date.parse(changes.at(-1)?.[1] ?? '') };
    };

    // The host may keep one connection for a while after host-1 misses it, so both views decide.
    await whileOwnedBy(intruder, `${host.name} has been missing for a while`, async () => {
      const { nodes = [] } = (await fleet.view()) ?? {};
      const isMissing = nodes.some(
        ({ name, state, ageSeconds }) => name === host.name && state === 'failed' && ageSeconds > 15,
      );
      return isMissing && readIsolation().durationMs > 2 * flappingLimits.minOutageMs;
    });
    await intruder.run('ip link set eth0 down');
    await whileOwnedBy(
      host.namespace,
      `${host.name} has counted an outage`,
      async () => (await countOutages()) > 0 || (await readStalls()).length > 0,
    );
    if ((await countOutages()) === 0) expect(await readStalls(), 'no node has stalled').toEqual([]);
    // The host may win its address back for a moment, and then counts two outages.
    expect(await countOutages()).toBeLessThanOrEqual(readIsolation().count);
  },
);
