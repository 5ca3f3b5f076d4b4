/**
 * Lists this machine's IP addresses in order to detect changes. A published change names only the interface, because
 * addresses must not be revealed to other nodes.
 */
import type { NetworkInterfaceInfo } from 'node:os';
import type { PresentThing } from './presence.ts';

/**
 * Matches network interfaces that come and go with containers and guests, or that carry Kubernetes Service addresses.
 */
const virtualInterface = /^(?:veth|docker|br-|cali|cni|lxc|flannel|cilium|kube-|virbr|vnet|tap|podman)/;

export function addressesOf(interfaces: NodeJS.Dict<readonly NetworkInterfaceInfo[]>): PresentThing[] {
  const things = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses
      .filter(
        ({ internal, address }) => !internal && !virtualInterface.test(name) && !/^(?:fe80:|169\.254\.)/.test(address),
      )
      .map(({ address, family }) => ({
        key: `${name} ${family === 'IPv6' ? prefixOf(address) : address}`,
        subject: name,
      })),
  );
  return [...new Map(things.map((thing) => [thing.key, thing])).values()];
}

/**
 * Returns the first half of an IPv6 address. The second half is ignored, because privacy extensions replace it every
 * day.
 */
function prefixOf(address: string): string {
  const [start = ''] = address.split('::');
  return [...start.split(':'), '0', '0', '0'].slice(0, 4).join(':');
}
