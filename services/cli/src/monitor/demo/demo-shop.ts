/**
 * The shop of the demo: a proxy, two applications and a database, which are real processes. On Linux, each process shares a
 * loopback address with one node, which then watches its port and learns its dependencies (STARLING_OWN_ADDRESS). Other
 * systems have only 127.0.0.1, so the shop belongs to no node there, and only its checks find a fault.
 */
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../installation.ts';
import { CommandError } from '../../usage.ts';
import type { ClusterPaths } from '../../cluster/cluster-paths.ts';
import { freePorts, portErrorCode } from '../../cluster/free-ports.ts';
import type { ServiceProcess } from '../../cluster/service-process.ts';

export interface ShopService {
  readonly name: string;
  /** The node to which the service belongs, or null. */
  readonly node: string | null;
  readonly address: string;
  readonly port: number;
  readonly needs: readonly string[];
}

export interface ShopPaths {
  readonly program: string;
  readonly policy: string;
  readonly accessLog: string;
  /** A service of the shop reads the fault that it shall show from this file. */
  readonly faultOf: (service: string) => string;
}

const design = [
  { name: 'shop', node: 'node-2', port: 8800, needs: ['app-1', 'app-2'] },
  { name: 'app-1', node: 'node-3', port: 8000, needs: ['database'] },
  { name: 'app-2', node: 'node-4', port: 8000, needs: ['database'] },
  { name: 'database', node: 'node-5', port: 5400, needs: [] },
] as const;
const minNodes = 5;
const startTimeoutMs = 30_000;

export function shopPaths({ state }: ClusterPaths): ShopPaths {
  return {
    program: join(packageRoot, 'services', 'cli', 'bin', 'shop-service.mjs'),
    policy: join(state, 'policy.yaml'),
    accessLog: join(state, 'shop-access.log'),
    faultOf: (service) => join(state, `${service}.fault`),
  };
}

/** Chooses addresses and ports. An address contains the port of the web UI, so that two demos never share an address. */
export async function planShop(nodeCount: number, uiPort: number): Promise<ShopService[]> {
  const sparePorts = await freePorts(design.length);
  const belongsToNodes = process.platform === 'linux' && nodeCount >= minNodes;
  return Promise.all(
    design.map(async (service, index): Promise<ShopService> => {
      const sparePort = sparePorts[index] ?? 0;
      if (!belongsToNodes) return { ...service, node: null, address: '127.0.0.1', port: sparePort };
      const address = `127.${index + 2}.${uiPort >> 8}.${uiPort & 255}`;
      const isFree = (await portErrorCode(service.port, address)) === null;
      return { ...service, address, port: isFree ? service.port : sparePort };
    }),
  );
}

const urlOf = ({ address, port }: ShopService): string => `http://${address}:${port}/health`;

/** Returns the environment of `bin/shop-service.mjs`. */
export function environmentOf(service: ShopService, shop: readonly ShopService[]): Record<string, string> {
  const upstreams = shop.filter(({ name }) => service.needs.includes(name)).map(urlOf);
  return { NAME: service.name, ADDRESS: service.address, PORT: String(service.port), UPSTREAMS: upstreams.join(' ') };
}

export function policyOf(shop: readonly ShopService[]): string {
  const checks = shop.map(
    (service) => `  ${service.name}:
    url: ${urlOf(service)}
    every: 3s
    timeout: 2s
    needs: [${service.needs.join(', ')}]
${service.node === null ? '' : `    machine: ${service.node}\n`}`,
  );
  return `# The policy of the demo. Edits take effect within seconds, and last until the next start.
# The nodes need a few minutes to learn the dependencies, so the checks also declare what they need.
checks:
${checks.join('')}`;
}

/** A node expects the ports that it finds at its start, so the shop must listen first. @throws CommandError */
export async function waitUntilListening({ address, port }: ShopService, member: ServiceProcess): Promise<void> {
  const endMs = performance.now() + startTimeoutMs;
  while (member.state === 'running' && performance.now() < endMs) {
    const socket = createConnection(port, address);
    const isConnected = await new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    });
    socket.destroy();
    if (isConnected) return;
    await sleep(25);
  }
  throw new CommandError(`${member.name} does not listen at ${address}:${port}. See ${member.program.log}`);
}
