/**
 * Finds the containers that offer metrics, and the address of each. The address comes from the engine, and not from the
 * container's own interfaces, which a container with NET_ADMIN could give any address.
 */
import { BlockList, isIPv4 } from 'node:net';
import type { ContainerEngine } from '../../machine/container-engine.ts';
import type { ListedContainer } from '../../machine/engine-api.ts';
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { readDeclaration } from './declaration.ts';
import { badLabel, type Obstacle, type Page, type Target, unreadable } from './target.ts';

export interface ContainerHost extends Pick<Machine, 'interfaces' | 'inventory'> {
  readonly engine: Pick<ContainerEngine, 'containers' | 'error' | 'runOf'>;
}

type Place = Pick<Page, 'address' | 'port'>;

export async function findContainerTargets(host: ContainerHost, followsPrometheus: boolean): Promise<Target[]> {
  const { engine } = host;
  const targets: Target[] = [];
  let networks: BlockList | undefined;
  const isNear = (address: string): boolean =>
    (networks ??= attachedNetworks(host)).check(address, isIPv4(address) ? 'ipv4' : 'ipv6');
  for (const container of engine.containers) {
    const { id, unit, replicaOf, metricsLabels, project, isOfCompose, isTransient } = container;
    // A container of `docker compose run` has the labels of its service, but runs another command.
    const isOneOff = isTransient && project !== '' && !isOfCompose;
    const declaration = metricsLabels && !isOneOff ? readDeclaration(metricsLabels, [], followsPrometheus) : null;
    if (declaration === null) continue;
    const isReady = !container.isStarting && !container.isUnhealthy;
    const common = { id, name: serviceNameOf(unit), service: serviceNameOf(replicaOf ?? unit), isReady };
    const isStillOwn = (): boolean => stillRuns(engine, container);
    if (!declaration.ok) targets.push({ ...common, page: badLabel(declaration.reason) });
    // While the engine is silent, nobody knows which container has which address.
    else if (engine.error !== null) targets.push({ ...common, page: unreadable('the engine does not answer') });
    else if (!isStillOwn()) targets.push({ ...common, page: null });
    else {
      const place = await placeOf(host, container, declaration.value.port, isNear);
      targets.push({ ...common, page: 'reason' in place ? place : { ...declaration.value, ...place, isStillOwn } });
    }
  }
  return targets;
}

/** The event of an end arrives before the list changes. */
function stillRuns(engine: ContainerHost['engine'], { id, unit, addresses }: ListedContainer): boolean {
  const run = engine.runOf(unit);
  const listed = engine.containers.find((container) => container.id === id);
  const hasEnded = run?.id === id && run.exit !== null;
  return !hasEnded && listed?.state === 'running' && String(listed.addresses) === String(addresses);
}

async function placeOf(
  host: ContainerHost,
  container: ListedContainer,
  port: number,
  isNear: (address: string) => boolean,
): Promise<Place | Obstacle> {
  const owner = host.engine.containers.find(({ id }) => id === container.sharesNetworkWith) ?? container;
  if (owner.usesHostNetwork) return placeOnHost(host, container, port);
  // The networks of a rootless engine are hidden from the machine, which would route their addresses to a stranger.
  const address = owner.addresses?.find(isNear);
  if (address !== undefined) return { address, port };
  const published = owner.tcpPorts.find(({ containerPort }) => containerPort === port);
  if (published !== undefined) return { address: published.address ?? '127.0.0.1', port: published.port };
  return unreadable(`the node is on none of its networks; publish port ${port}`);
}

/** A container on the machine's network shares its address with all services of the machine. */
async function placeOnHost(host: ContainerHost, { unit }: ListedContainer, port: number): Promise<Place | Obstacle> {
  const ports = await host.inventory(scanIntervalMs).ports();
  if (ports === null) return unreadable('the ports of the machine cannot be read');
  const traits = ports.find(({ name }) => name === String(port))?.owner?.traits;
  const owner = traits?.container ?? traits?.unit ?? unit;
  return owner === unit ? { address: '127.0.0.1', port } : unreadable(`port ${port} belongs to another service`);
}

function attachedNetworks({ interfaces }: ContainerHost): BlockList {
  const networks = new BlockList();
  for (const { address, cidr, internal } of Object.values(interfaces() ?? {}).flatMap((list) => list ?? []))
    if (cidr !== null && !internal)
      networks.addSubnet(address, Number(cidr.split('/')[1]), isIPv4(address) ? 'ipv4' : 'ipv6');
  return networks;
}
