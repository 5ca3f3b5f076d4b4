/**
 * Chooses the services that are examined beside the path of a failing site. The graph lacks a service whose clients the kernel
 * does not name, such as an application behind a Unix socket, and the new errors of that service may be the only sign.
 */
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { usersOf } from '../../machine/processes.ts';
import { isContainerUnit, purposeOf } from '../../machine/unit-names.ts';

/** On a larger machine, the users of the further services are not read. */
const maxRanked = 256;

/** Returns the running services and containers, except this node. The services with a user of their own come first. */
export function listOtherServices(machine: Machine): string[] {
  const ownGroup = /^0::(.+)$/m.exec(machine.read('/proc/self/cgroup'))?.[1];
  const services = (machine.inventory(scanIntervalMs).workloads() ?? []).filter(({ name, path }) => {
    const isService = path.startsWith('/system.slice/') && name.endsWith('.service') && purposeOf(name) === undefined;
    return path !== ownGroup && (isService || isContainerUnit(name));
  });
  const applications = services
    .slice(0, maxRanked)
    .filter(({ name, directory }) => isContainerUnit(name) || usersOf(machine, directory).some((user) => user !== 0));
  return [...new Set([...applications, ...services].map(({ name }) => name))];
}
