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
    const untilState = (wanted: string, owner: Namespace) => {
      const hasState = async () => {
        await announce(owner);
        return (await fleet.view())?.nodes.some(({ name, state }) => name === host.name && state === wanted);
      };
      return eventually(`${host.name} is ${wanted}`, hasState, 60_000, 500);
    };
    const takeAddress = async () => {
      await untilState('failed', intruder);
      await intruder.run('ip link set eth0 down');
      await untilState('alive', host.namespace);
    };
    const flapping = /^host-3: its connection is flapping/;

    await takeAddress();
    await takeAddress();
    await fleet.untilMessage(flapping);
    const told = await fleet.finalTexts();
    await takeAddress();
    await fleet.untilFindings([flapping]);
    expect(await fleet.finalTexts()).toEqual(told);
    expect(told.filter((text) => /flapping/.test(text))).toHaveLength(1);
  },
);
