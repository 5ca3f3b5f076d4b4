/** Chooses the addresses of a joined host: where its node listens, and which other nodes its gateway may ask. */
import { networkInterfaces } from 'node:os';
import { isLoopbackName } from '@starling/contract';
import { formatHostPort, parseSeed } from '@starling/runtime';
import type { Invitation } from './invitation.ts';

const defaultPort = 9_740;
const apiPort = 9_741;

export interface SeedTarget {
  readonly text: string;
  readonly host: string;
  readonly port: number;
}

/** Leaves out invalid seeds, which the node reports. */
export function seedTargetsOf(seeds: string): SeedTarget[] {
  return seeds.split(',').flatMap((part) => {
    const text = part.trim();
    const at = text.lastIndexOf(':');
    const host = text.slice(0, at).replaceAll(/[[\]]/g, '');
    return parseSeed(text).ok ? { text, host, port: Number(text.slice(at + 1)) } : [];
  });
}

/** The IP addresses of this machine that another machine could dial. */
export function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, address }) => !internal && !/^(?:fe80:|169\.254\.)/i.test(address))
    .map(({ address }) => address);
}

/**
 * Uses the port of the seed named like this host, or else the port that all seeds share. A host with IPv6 listens on
 * `[::]`, which serves both families, since the names of the seeds may have addresses of either family.
 */
export function listenAddressOf(
  { name, seeds }: Pick<Invitation, 'name' | 'seeds'>,
  addresses: readonly string[],
): string {
  const own = seeds.filter((seed) => seed.startsWith(`${name}:`) || seed.startsWith(`${name}.`));
  const ports = new Set((own.length > 0 ? own : seeds).map((seed) => seed.split(':').at(-1)));
  const port = ports.size === 1 ? [...ports].join('') : defaultPort;
  const usesIpv6 = seeds.some((seed) => seed.startsWith('[')) || addresses.some((address) => address.includes(':'));
  return `${usesIpv6 ? '[::]' : '0.0.0.0'}:${port}`;
}

/**
 * Returns the seeds, except this host, as targets of a gateway (`name=https://host:port`). The gateway fails over to them, and
 * draws their connections too.
 */
export function seedsAsTargets(seeds: string, ownName: string, addresses: readonly string[]): string[] {
  const urlsByName = new Map<string, string>();
  for (const { host } of seedTargetsOf(seeds)) {
    if (host === ownName || host.startsWith(`${ownName}.`) || addresses.includes(host) || isLoopbackName(host))
      continue;
    const isAddress = /^[\d.]+$|:/.test(host);
    const shortName = isAddress ? host.replaceAll(':', '-').replace(/^-+/, '') : host.replace(/\..*/, '');
    const name = urlsByName.has(shortName) ? host.slice(0, 63) : shortName;
    const url = `https://${formatHostPort({ host, port: apiPort })}`;
    if (![...urlsByName.values()].includes(url)) urlsByName.set(name, url);
  }
  return [...urlsByName].map(([name, url]) => `${name}=${url}`);
}
