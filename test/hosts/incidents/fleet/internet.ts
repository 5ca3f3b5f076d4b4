/**
 * Test hosts on a played internet, and behind real routers that translate addresses and admit nothing from outside. The
 * internet is a bridge in a namespace without a way out, and has a range for documentation, which counts as public.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { paths, type PeersResponse } from '@starling/contract';
import type { NetworkOptions } from '../../../../services/network/src/library/api.ts';
import { writeLeaf } from '../../../processes/integration/node-process.ts';
import { createTestAuthority, type TestAuthority } from '../../../support/authority.ts';
import { rulesOnSharedMachine } from './fleet.ts';
import { Host } from './host.ts';
import { Namespace } from './namespace.ts';

/** A bridge with the addresses `RANGE.1` to `RANGE.253`, whose gateway is `RANGE.254`. */
export interface Segment {
  readonly namespace: Namespace;
  readonly range: string;
}

export interface RouterOptions {
  /** The first three numbers of the addresses behind the router. */
  readonly range: string;
  /** The last numbers of the router's addresses in the outer segment. */
  readonly numbers: readonly number[];
  /** By default, the router is connected to the internet. */
  readonly outer?: Segment;
  /** If true, each host appears under the outer address with its own last number, as a cloud machine does. */
  readonly isOneToOne?: boolean;
}

export const publicRange = '203.0.113';
const seedNumbers = [1, 2];
const seeds = seedNumbers.map((seed) => `${publicRange}.${seed}:9740`);

export class Internet implements Segment {
  readonly namespace: Namespace;
  readonly range = publicRange;
  readonly #authority: TestAuthority;
  readonly #folder = mkdtempSync(join(tmpdir(), 'starling-internet-'));
  readonly #namespaces: Namespace[];

  private constructor(namespace: Namespace, authority: TestAuthority) {
    this.namespace = namespace;
    this.#authority = authority;
    this.#namespaces = [namespace];
  }

  /** The caller must call `close`. */
  static async open(): Promise<Internet> {
    const internet = new Internet(await Namespace.open(), await createTestAuthority());
    const folder = internet.#folder;
    writeFileSync(join(folder, 'ca.crt'), internet.#authority.root);
    writeFileSync(join(folder, 'rules.json'), JSON.stringify(rulesOnSharedMachine));
    writeFileSync(join(folder, 'resolv.conf'), 'nameserver 127.0.0.1\n');
    mkdirSync(join(folder, 'reader'));
    writeLeaf(join(folder, 'reader'), await internet.#authority.issue(['spiffe://starling/gateway/test']));
    await internet.namespace.run(`${bridgeScript(publicRange)}
      nft 'table ip internet {
        counter strays {};
        chain in { type filter hook prerouting priority 0; ip daddr != ${publicRange}.0/24 counter name strays drop; };
      }'`);
    return internet;
  }

  /** Starts `seed-1` and `seed-2`. */
  async startSeeds(): Promise<void> {
    for (const number of seedNumbers) await this.startHost(`seed-${number}`, this, number);
  }

  async addRouter({ range, numbers, outer = this, isOneToOne = false }: RouterOptions): Promise<Segment> {
    const namespace = await Namespace.open();
    const link = `router-${this.#namespaces.push(namespace)}`;
    await outer.namespace.run(`
      ip link add ${link} type veth peer name wan netns ${namespace.pid}
      ip link set ${link} master bridge0 up`);
    const translations = isOneToOne
      ? numbers.map((number) => `oifname wan ip saddr ${range}.${number} snat to ${outer.range}.${number};`)
      : ['oifname wan masquerade;'];
    await namespace.run(`${bridgeScript(range)}
      ${numbers.map((number) => `ip address add ${outer.range}.${number}/24 dev wan`).join('\n')}
      ip link set wan up
      ip route add default via ${outer.range}.254
      echo 1 >/proc/sys/net/ipv4/ip_forward
      nft 'table ip router {
        counter uplink {};
        chain translate { type nat hook postrouting priority 100; ${translations.join(' ')} };
        chain own { type filter hook input priority 0; iifname wan drop; };
        chain pass { type filter hook forward priority 0; iifname wan ct state new drop; };
        chain in { type filter hook prerouting priority -450; iifname wan counter name uplink; };
        chain out { type filter hook postrouting priority 200; oifname wan counter name uplink; };
      }'`);
    return { namespace, range };
  }

  /** Starts a host without labels that finds its own address, as a joined host does. */
  async startHost(name: string, { namespace, range }: Segment, number: number): Promise<Host> {
    const host = await Host.open({
      name,
      address: `${range}.${number}`,
      zone: '',
      folder: join(this.#folder, name),
      authority: this.#authority,
      hub: namespace,
      settings: {
        STARLING_LABELS: '',
        STARLING_LISTEN: '0.0.0.0:9740',
        STARLING_ADVERTISE_IPS: 'auto',
        STARLING_TRUST_DIR: this.#folder,
        STARLING_RULES: join(this.#folder, 'rules.json'),
        STARLING_SEEDS: seeds.join(),
      },
    });
    this.#namespaces.push(host.namespace);
    await host.namespace.run(`
      ip route add default via ${range}.254
      mount --bind '${this.#folder}/resolv.conf' /etc/resolv.conf`);
    await host.start();
    return host;
  }

  /** Issues the certificate of a replica, and returns its options for a process in the namespace of the internet. */
  async admitProgram(name: string, port: number): Promise<NetworkOptions> {
    const certificateDir = join(this.#folder, name);
    mkdirSync(certificateDir);
    writeLeaf(certificateDir, await this.#authority.issue([`spiffe://starling/program/${name}`]));
    const listen = `${publicRange}.254:${port}`;
    const dataDir = join(certificateDir, 'data');
    return { name, listen, seeds, certificateDir, trustDir: this.#folder, dataDir, ephemeral: true };
  }

  /** Returns the sorted names of a host's peers, or none if the host does not answer. No route leads to a host from outside. */
  async peersOf({ namespace, address }: Host): Promise<string[]> {
    const reader = join(this.#folder, 'reader');
    const text = await namespace.run(
      `curl -fsk -m 15 --cert '${reader}/tls.crt' --key '${reader}/tls.key' https://${address}:9741${paths.peers} || true`,
    );
    return text === '' ? [] : (JSON.parse(text) as PeersResponse).peers.map(({ name }) => name ?? '').sort();
  }

  /** Returns the number of packets that have reached the internet with a private destination. */
  async strayPackets(): Promise<number> {
    return (await readCounter(this.namespace)).packets;
  }

  /** Returns the IP bytes that have crossed the uplink of a router, in both directions. */
  async uplinkBytes(router: Segment): Promise<number> {
    return (await readCounter(router.namespace)).bytes;
  }

  async close(): Promise<void> {
    await Promise.all(this.#namespaces.map((namespace) => namespace.close()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The bridge gets a random hardware address of its own, which stays when ports are added. */
function bridgeScript(range: string): string {
  return `
    ip link add bridge0 type bridge
    ip link set bridge0 address "$(cat /sys/class/net/bridge0/address)"
    ip address add ${range}.254/24 dev bridge0
    ip link set bridge0 up`;
}

/** Each namespace has one counter. */
async function readCounter(namespace: Namespace): Promise<{ readonly packets: number; readonly bytes: number }> {
  const [, packets, bytes] = /packets (\d+) bytes (\d+)/.exec(await namespace.run('nft list counters')) ?? [];
  return { packets: Number(packets), bytes: Number(bytes) };
}
