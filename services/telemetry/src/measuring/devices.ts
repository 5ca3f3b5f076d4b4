/** Which disks and network interfaces to count. The kernel knows how they depend on one another; their names do not tell. */
import { basename } from 'node:path';
import type { Files } from '../machine/files.ts';

/** Where the kernel keeps devices without a parent, and the disks that NVMe multipath adds on top of the paths to a disk. */
const virtualDevice = /\/devices\/virtual\/(?:block|net|nvme-subsystem)\//;

/** Hardware has a parent device: a disk controller, a bus or a hypervisor. */
function isHardware({ readLink, stat }: Files, path: string): boolean {
  const target = readLink(path);
  return target === '' ? stat(`${path}/device`) !== null : !virtualDevice.test(target);
}

/**
 * Returns the disks among the devices of /proc/diskstats. Partitions and devices on top of disks (RAID, LVM, loop, NVMe
 * multipath) would count the same data again.
 */
export function findDisks(names: readonly string[], machine: Files): readonly string[] {
  const pathOf = (name: string) => `/sys/block/${name.replaceAll('/', '!')}`;
  const whole = names.filter((name) => machine.stat(pathOf(name)) !== null);
  if (whole.length === 0) {
    const all = new Set(names);
    return names.filter((name) => !all.has(diskOfPartition(name) ?? ''));
  }
  const hardware = whole.filter((name) => isHardware(machine, pathOf(name)));
  if (hardware.length > 0) return hardware;
  // A machine without disks of its own may use one over the network.
  return whole.filter(
    (name) => machine.list(`${pathOf(name)}/slaves`).length === 0 && machine.stat(`${pathOf(name)}/loop`) === null,
  );
}

/** The kernel names a partition after its disk: with a number, after a `p` if the disk itself ends with a digit. */
function diskOfPartition(name: string): string | undefined {
  const [, endsWithDigit, endsWithLetter] = /^(?:(.*\d)p|(.*\D))\d+$/.exec(name) ?? [];
  return endsWithDigit ?? endsWithLetter;
}

/**
 * Returns the interfaces in /proc/net/dev that connect this machine. Loopback, and interfaces on top of others
 * (bridges, bonds, tunnels, VLANs), would count the same data again.
 */
export function findInterfaces(names: readonly string[], machine: Files): readonly string[] {
  const pathOf = (name: string) => `/sys/class/net/${name}`;
  const masterOf = (name: string) => basename(machine.readLink(`${pathOf(name)}/master`));
  const lowersOf = (name: string) =>
    machine.list(pathOf(name)).flatMap((entry) => (entry.startsWith('lower_') ? [entry.slice('lower_'.length)] : []));
  const external = names.filter((name) => name !== 'lo');
  const hardware = new Set(external.filter((name) => isHardware(machine, pathOf(name))));
  if (hardware.size > 0)
    // Some drivers put one hardware interface on top of another: the accelerated one of a virtual machine, the ports of a switch.
    return [...hardware].filter(
      (name) =>
        !hardware.has(masterOf(name)) &&
        !lowersOf(name).some((lower) => hardware.has(lower) && masterOf(lower) !== name),
    );
  // In a container, the other end of the interface is outside.
  const isLinkedOutside = (name: string) =>
    machine.read(`${pathOf(name)}/iflink`) !== machine.read(`${pathOf(name)}/ifindex`);
  const independent = external.filter((name) => masterOf(name) === '' && lowersOf(name).length === 0);
  const linked = independent.filter(isLinkedOutside);
  return linked.length > 0 ? linked : independent;
}
