/** The project's own shop (test/hosts/stack) as a stack of the trial. */
import type { ChildProcess } from 'node:child_process';
import { copyFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Fault, faultGroups, type Part } from '../stack/faults.ts';
import { basePorts, Shop, startSharedParts, startTraffic } from '../stack/shop.ts';
import { hostAddress, outside, Site, type Unit } from '../stack/site.ts';
import {
  type Address,
  type Case,
  control,
  type Group,
  type Page,
  type Rig,
  type Settings,
  type Stack,
} from './stack.ts';

type Faults = Readonly<Record<string, Fault>>;

/** A shop's number has two digits, so that the name of one shop never begins the name of another shop. */
const shopNumberOf = (site: number): number => 10 + site;
const sharedHosts = 5;
/** A host has only one port 80, so a shop without a typed check gets a host of its own for its balancer. */
const webHostOf = (site: number): number => sharedHosts + site;
const allFaults: Faults = Object.fromEntries(Object.values(faultGroups).flatMap((faults) => Object.entries(faults)));
/** Two cores carry only a few busy shops. These faults stand for a wait, an error and a broken release. */
const busyFaults = ['table-lock', 'cache-full', 'bad-release'];
const pages: readonly Page[] = [
  { path: 'coupon', perMinute: 6 },
  { path: 'checkout', form: 'product=1', perMinute: 6 },
];

class ShopRig implements Rig {
  readonly #cases: readonly Case[];
  readonly #settings: Settings;
  readonly #shops: Shop[] = [];
  readonly #endings: (() => Promise<void>)[] = [];
  #site!: Site;
  #nameServer!: Unit;

  constructor(cases: readonly Case[], settings: Settings) {
    this.#cases = cases;
    this.#settings = settings;
  }

  async up(): Promise<Address[]> {
    const { mode, product, hasChecks } = this.#settings;
    const isBusy = mode === 'busy';
    const onEnd = (end: () => Promise<void>): void => void this.#endings.unshift(end);
    const hosts = hasChecks ? sharedHosts : webHostOf(this.#cases.length);
    this.#site = await Site.open(hosts, { product, onEnd, hasLogs: mode !== 'default' });
    this.#nameServer = await startSharedParts(this.#site);
    for (const [index, { name }] of this.#cases.entries()) {
      const fault = allFaults[name];
      const usualReuse = isBusy ? 0.98 : 0.7;
      // Only a shop that keeps no connection to its login service needs the name server for each visit.
      const shop = new Shop(this.#site, shopNumberOf(index + 1), {
        reuse: fault?.cause === 'dnsmasq' ? 0 : usualReuse,
        webHost: hasChecks ? undefined : webHostOf(index + 1),
      });
      await shop.start(name === control || fault?.needsReplica === true);
      await fault?.prepare?.(shop);
      this.#shops.push(shop);
    }
    await startTraffic(this.#site, this.#shops, isBusy ? 50 : 1, isBusy ? 20 : 0);
    return this.#shops.map(({ name, url }) => ({ check: [name, `${url}/`], url: `${url}/` }));
  }

  spawnOutside(command: readonly string[]): ChildProcess {
    return this.#site.namespace(outside).spawn(command, {}, ['ignore', 'pipe', 'inherit']);
  }

  async watch(checks: Readonly<Record<string, string>>): Promise<void> {
    for (const { settings } of this.#site.fleet.hosts)
      if ('STARLING_NOTIFY' in settings) settings['STARLING_NOTIFY'] = `slack:http://${hostAddress(outside)}:9099/`;
    await this.#site.watch(checks);
  }

  async stage(name: string, site: number): Promise<void> {
    await allFaults[name]?.stage(this.#shops[site - 1] as Shop, this.#nameServer);
  }

  async report(): Promise<void> {
    const { folder, fleet } = this.#site;
    const { results } = this.#settings;
    for (const file of readdirSync(folder).filter((name) => name.endsWith('.log')))
      copyFileSync(join(folder, file), join(results, file));
    for (const { name, output, namespace } of fleet.hosts)
      writeFileSync(join(results, `${name}.log`), output + (await namespace.run('ss -tinHe state established')));
  }

  async down(): Promise<void> {
    for (const end of this.#endings) await end();
  }
}

/** Matches the words by which a finding names a part of a shop: its unit or its port. */
function namesOf(part: Part, shop: number): RegExp {
  if (part === 'dnsmasq') return /\bdnsmasq\b|\bport 53\b|\bDNS\b/;
  const port = part === 'worker' ? '' : `|\\bport ${basePorts[part] + shop}\\b`;
  return new RegExp(`\\b${part}${shop}\\b${port}`);
}

function caseOf(name: string): Case {
  const fault = allFaults[name];
  return {
    name,
    group: fault?.cause === 'worker' ? 'background' : undefined,
    pages,
    sparesVisitors: fault?.sparesFrontPage === true,
    isLate: fault?.isShared === true,
    expectationAt: (site) => {
      const shop = shopNumberOf(site);
      const frontPage = new RegExp(`\\b(?:shop-${shop}|host-${webHostOf(site)}:80)\\b`);
      // Some faults begin with the harmless failure of another part, so only the control answers for all its parts.
      const anyPart = new RegExp(`${frontPage.source}|\\b(?:[a-z]+|port \\d\\d)${shop}\\b`);
      if (fault === undefined) return { site: anyPart, frontPage };
      return { site: frontPage, frontPage, cause: namesOf(fault.cause, shop) };
    },
  };
}

function groupOf(names: readonly string[]): Group {
  return { cases: [control, ...names].map(caseOf), rigFor: (cases, settings) => new ShopRig(cases, settings) };
}

export const shop: Stack = {
  observedMs: 210_000,
  packages: {
    iproute2: '/bin/ip',
    nftables: '/usr/sbin/nft',
    e2fsprogs: '/sbin/mkfs.ext4',
    haproxy: '/usr/sbin/haproxy',
    postgresql: '/usr/lib/postgresql',
    pgbouncer: '/usr/sbin/pgbouncer',
    'redis-server': '/usr/bin/redis-server',
    'dnsmasq-base': '/usr/sbin/dnsmasq',
    'python3-psycopg2': '/usr/lib/python3/dist-packages/psycopg2',
    'python3-redis': '/usr/lib/python3/dist-packages/redis',
  },
  groupsIn: (mode) =>
    mode === 'busy' ? [groupOf(busyFaults)] : Object.values(faultGroups).map((faults) => groupOf(Object.keys(faults))),
};
