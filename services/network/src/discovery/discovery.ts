/**
 * Resolves the seeds into addresses. Every call asks DNS again, because its answers change. While DNS fails, a seed stands
 * for its last good addresses (PROTOCOL 6.2).
 */
import { Resolver } from 'node:dns/promises';
import type { Address, SeedList } from '@starling/gossip';
import {
  AddressMemory,
  addressMemoryLimits,
  formatHostPort,
  isUnknownHostError,
  parseSeed,
  resolveWithSystem,
  type Seed,
} from '@starling/runtime';

/** Returns the IP literals of a name. Rejects when there are none. */
type Lookup = (name: string) => Promise<readonly string[]>;

export interface DiscoveryOptions {
  /** Called when a seed fails, when it fails for another reason, and with null when it can be resolved again. */
  readonly onErrorChanged: (seed: string, error: string | null) => void;
  /** Addresses that are already known from another source, such as EndpointSlices. */
  readonly additionalAddresses?: () => readonly Address[];
  /** Keeps the last good addresses across a restart. */
  readonly memory?: AddressMemory;
  /** The name servers and the look-up of the operating system, except in tests. */
  readonly servers?: readonly string[];
  readonly lookup?: Lookup;
}

export interface Discovery {
  /**
   * Passes all known addresses to `onFound`: at once, and again whenever a seed was resolved, so that a slow one does not
   * delay the others. Resolves with the last of them. Never rejects: a seed that does not exist has no addresses.
   */
  discover(onFound?: (addresses: readonly Address[]) => void): Promise<readonly Address[]>;
  /** Uses the signed seeds, and the seeds of the settings that are not retired (PROTOCOL 6.12). */
  setSeeds(list: SeedList): void;
  hasSeeds(): boolean;
  /** Resolves to the recent peers in a seed-addresses.json of a release up to 0.4.0. */
  peersOfEarlierRelease(): Promise<readonly Address[]>;
}

export const seedAddressesFile = {
  name: 'seed-addresses.json',
  maxBytes: addressMemoryLimits.fileBytes,
  content: 'addresses of the seeds',
} as const;

/** The entry of an old seed-addresses.json that holds the recent peers, without ports. No host name contains a space. */
const recentPeers = 'recent peers';

/** Timeout of a look-up by the operating system, milliseconds. */
const lookupMs = 2_000;
/** Timeout of a query to the name servers, milliseconds, and how often it is sent. */
const queryMs = 2_000;
const tries = 2;

export function openDiscovery(configured: readonly Seed[], options: DiscoveryOptions): Discovery {
  const errors = new Map<string, string>();
  const report = (seed: string, error: string | null) => {
    if ((errors.get(seed) ?? null) === error) return;
    if (error === null) errors.delete(seed);
    else errors.set(seed, error);
    options.onErrorChanged(seed, error);
  };
  const { memory = new AddressMemory() } = options;
  const boundedLookup = withTimeout(options.lookup ?? resolveWithSystem);
  let seeds = configured;
  /** The addresses of each name, by the text of its seed. */
  const answers = new Map<string, readonly Address[]>();
  const addressesOf = (seed: Seed): readonly Address[] =>
    seed.type === 'address' ? [seed.address] : (answers.get(textOf(seed)) ?? []);
  // All of them, so that the engine can choose at random: the system sorts them, and would give every node the same few.
  const known = () => [...new Set([...(options.additionalAddresses?.() ?? []), ...seeds.flatMap(addressesOf)])];
  return {
    async discover(onFound = () => undefined) {
      const resolver = new Resolver({ timeout: queryMs, tries });
      if (options.servers !== undefined) resolver.setServers(options.servers);
      onFound(known());
      await Promise.all(
        seeds.map(async (seed) => {
          if (seed.type === 'address') return;
          const text = textOf(seed);
          let hosts: readonly string[];
          try {
            hosts = await resolveName(seed.name, resolver, boundedLookup).finally(() => memory.loaded);
            memory.remember(seed.name, hosts);
            report(text, hosts.length === 0 ? 'it has no addresses' : null);
          } catch (error) {
            const isDnsDown = !isUnknownHostError((error as Error).cause);
            hosts = isDnsDown ? memory.recall(seed.name) : [];
            report(text, `${explain(error)}${hosts.length === 0 ? '' : '; the last good addresses are used'}`);
          }
          answers.set(
            text,
            hosts.map((host) => formatHostPort({ host, port: seed.port })),
          );
          onFound(known());
        }),
      );
      return known();
    },
    setSeeds(list) {
      const retired = new Set(parseValid(list.retired).map(textOf));
      const all = [...configured.filter((seed) => !retired.has(textOf(seed))), ...parseValid(list.seeds)];
      seeds = [...new Map(all.map((seed) => [textOf(seed), seed])).values()];
    },
    hasSeeds: () => seeds.length > 0,
    async peersOfEarlierRelease() {
      await memory.loaded;
      const port = configured.find((seed) => seed.type === 'name')?.port;
      return port === undefined ? [] : memory.recall(recentPeers).map((host) => formatHostPort({ host, port }));
    },
  };
}

function textOf(seed: Seed): string {
  return seed.type === 'address' ? seed.address : `${seed.name}:${seed.port}`;
}

/** Skips a seed that a later release has signed in an unknown form. */
function parseValid(texts: readonly string[]): Seed[] {
  return texts.map(parseSeed).flatMap((result) => (result.ok ? result.value : []));
}

/** Asks the operating system, like other programs, and if that fails the name servers. */
async function resolveName(name: string, resolver: Resolver, lookup: Lookup): Promise<readonly string[]> {
  try {
    return await lookup(name);
  } catch (local) {
    return queryAddresses(resolver, name).catch((remote: unknown) => {
      throw new Error(
        `the look-up by the operating system, which includes /etc/hosts, failed (${explain(local)}), and so did the query to the name servers (${explain(remote)})`,
        { cause: local },
      );
    });
  }
}

/** Queries the name servers for IPv4 and IPv6 addresses. Rejects when both queries fail. */
async function queryAddresses(resolver: Resolver, name: string): Promise<string[]> {
  const answers = await Promise.allSettled([resolver.resolve4(absolute(name)), resolver.resolve6(absolute(name))]);
  const found = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  const [first] = answers;
  if (found.length === 0 && first.status === 'rejected') throw first.reason;
  return found;
}

/** The trailing dot keeps the resolver from trying the search list. */
function absolute(name: string): string {
  return name.endsWith('.') ? name : `${name}.`;
}

/**
 * Limits the wait for a look-up by the operating system. Such a look-up occupies a thread and cannot be cancelled, so there is
 * at most one for each name.
 */
function withTimeout(lookup: Lookup): Lookup {
  const pending = new Map<string, Promise<readonly string[]>>();
  return async (name) => {
    const found = pending.get(name) ?? lookup(name).finally(() => pending.delete(name));
    pending.set(name, found);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_resolve, reject) => {
      timer = setTimeout(
        () => reject(Object.assign(new Error(`no answer within ${lookupMs / 1_000} s`), { code: 'ETIMEOUT' })),
        lookupMs,
      );
      timer.unref();
    });
    return Promise.race([found, timeout]).finally(() => clearTimeout(timer));
  };
}

function explain(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOTFOUND') return 'the name does not exist';
  if (code === 'ENODATA') return 'the name has no addresses';
  if (code === 'ETIMEOUT') return 'no answer in time';
  return code ?? message;
}
