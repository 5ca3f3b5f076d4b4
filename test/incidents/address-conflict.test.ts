import { expect, onTestFinished } from 'vitest';
import { eventually } from '../support/eventually.js';
import { Fleet, incident } from './fleet/fleet.js';
import { Namespace } from './fleet/namespace.js';

incident(
  'a device that keeps taking the IP address of a host causes one finding about a flapping connection',
  async () => {
    const fleet = await Fleet.start({ hosts: 4, senders: [1, 2] });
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
      eventually(what, () => announce(owner).then(holds), 60_000, 500);
    const takeAddress = async (count: number) => {
      // Host 3 stays without peers for longer than an ordinary reconnection takes.
      await whileOwnedBy(intruder, `${host.name} has been missing for a while`, async () =>
        (await fleet.view())?.nodes.some(
          ({ name, state, ageSeconds }) => name === host.name && state === 'failed' && ageSeconds > 15,
        ),
      );
      await intruder.run('ip link set eth0 down');
      await whileOwnedBy(host.namespace, `${host.name} has counted outage ${count}`, async () => {
        const record = await fleet.get<{ value: { count: number } | null }>(`/v1/nodes/${host.name}/records/outages`);
        return record?.value?.count === count;
      });
    };
    const flapping = /^host-3: its connection is flapping/;

    await takeAddress(1);
    await takeAddress(2);
    await fleet.untilMessage(flapping);
    const told = await fleet.finalTexts();
    await takeAddress(3);
    await fleet.untilFindings([flapping]);
    expect(await fleet.finalTexts()).toEqual(told);
    expect(told.filter((text) => /flapping/.test(text))).toHaveLength(1);
  },
);
