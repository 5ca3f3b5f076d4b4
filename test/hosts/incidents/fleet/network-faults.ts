/** Faults of the network between the hosts of a fleet. None of them affects the gateway or the webhook. */
import { eventually } from '../../../support/eventually.ts';
import { TestHosts, type FleetOptions } from './fleet.ts';
import type { Host } from './host.ts';

/** Six hosts in two zones that judge their links over a short window. Resolves when all of them measure. */
export async function startNetwork(options: Partial<FleetOptions> = {}): Promise<TestHosts> {
  const fleet = await TestHosts.start({
    hosts: 6,
    settings: { STARLING_NETWORK_WINDOW: '10s' },
    ...options,
  });
  const isMeasured = async () =>
    !/not measured/.test((await fleet.starling('network')).output) && (await leastUptime(fleet)) > 12;
  await eventually('all links are measured', async () => (await isMeasured()) || null, 120_000, 3_000);
  return fleet;
}

/** Of the nodes, as they last published it, seconds. */
async function leastUptime(fleet: TestHosts): Promise<number> {
  const nodes = (await fleet.view())?.nodes ?? [];
  return nodes.length === 0 ? 0 : Math.min(...nodes.map(({ values }) => values['process.uptime'] ?? 0));
}

export function zoneOf(fleet: TestHosts, zone: string): Host[] {
  return fleet.hosts.filter((host) => host.zone === zone);
}

/** Which packets are dropped, as nftables matches them. */
export const packets = {
  all: '',
  share: (ratio: number) => `numgen random mod 1000 < ${Math.round(1_000 * ratio)}`,
  largerThan: (bytes: number) => `ip length > ${bytes}`,
};

/** The receivers drop the packets, before they join fragments, so the senders get no error. */
export async function dropOneWay(senders: readonly Host[], receivers: readonly Host[], match: string): Promise<void> {
  const sources = senders.map(({ address }) => address).join(', ');
  const rules = `table ip faults {
    chain arrival {
      type filter hook prerouting priority -450
      iifname eth0 ip saddr { ${sources} } ${match} drop
    }
  }`;
  await Promise.all(receivers.map(({ namespace }) => namespace.run(`echo '${rules}' | nft -f -`)));
}

export async function dropBetween(one: readonly Host[], other: readonly Host[], match: string): Promise<void> {
  await dropOneWay(one, other, match);
  await dropOneWay(other, one, match);
}

export async function stopDropping(fleet: TestHosts): Promise<void> {
  await Promise.all(fleet.hosts.map(({ namespace }) => namespace.run('nft flush ruleset')));
}
