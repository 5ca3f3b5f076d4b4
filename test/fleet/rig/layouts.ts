/** Fleets that many tests start from. */
import type { FleetSpec } from './fleet.ts';
import { gigabyte, type MachineSpec } from './machine.ts';
import type { ServiceSpec } from './service.ts';

/** Returns `host-1`, `host-2` and so on, without services of their own. The first two hosts are senders. */
export function hosts(count: number, specOf: (number: number) => Partial<MachineSpec> = () => ({})): MachineSpec[] {
  return Array.from({ length: count }, (_, i) => ({ name: `host-${i + 1}`, isSender: i < 2, ...specOf(i + 1) }));
}

export const nginx: ServiceSpec = { name: 'nginx', ports: [80], memoryBytes: 3e7, cpu: 0.05 };
export const redis: ServiceSpec = { name: 'redis-server', uid: 103, ports: [6_379], memoryBytes: gigabyte, cpu: 0.1 };
export const postgresql: ServiceSpec = { name: 'postgresql@15-main', program: 'postgres', uid: 101, ports: [5_432] };
export const application: ServiceSpec = {
  name: 'shop',
  program: 'node',
  uid: 33,
  ports: [8_080],
  calls: ['db-1:6379'],
  startup: '4s',
  memoryBytes: gigabyte / 2,
  cpu: 0.4,
  responseMs: 30,
};

export const shopChecks = {
  shop: { url: 'http://shop.example/' },
  checkout: { url: 'http://shop.example/checkout' },
  'app-1': { url: 'http://app-1:8080/health' },
  'app-2': { url: 'http://app-2:8080/health' },
  database: { url: 'tcp://db-1:6379' },
  search: { url: 'http://search-1:9200/' },
} as const;

/**
 * A shop of three tiers in three zones. nginx on lb-1 balances between app-1 and app-2, which use Redis on db-1. search-1 runs an
 * unrelated service. ops-1, lb-1 and search-1 send notifications.
 */
export function shop(changes: Partial<FleetSpec> = {}): FleetSpec {
  const search = { name: 'search', program: 'java', uid: 34, ports: [9_200], memoryBytes: 2 * gigabyte, cpu: 0.2 };
  return {
    machines: [
      { name: 'ops-1', zone: 'zone-a', isSender: true },
      {
        name: 'lb-1',
        zone: 'zone-b',
        isSender: true,
        services: [{ ...nginx, balances: ['app-1:8080', 'app-2:8080'] }],
      },
      { name: 'app-1', zone: 'zone-a', services: [application] },
      { name: 'app-2', zone: 'zone-b', services: [application] },
      { name: 'db-1', zone: 'zone-c', services: [redis] },
      { name: 'search-1', zone: 'zone-c', isSender: true, services: [search] },
    ],
    aliases: { 'shop.example': 'lb-1' },
    policy: { checks: shopChecks },
    ...changes,
  };
}
