/** Finds the nodes behind a host name: the target `*=https://host:port` stands for all of them. */
import { isIPv6 } from 'node:net';
import { gatewayLimits } from './gateway-limits.ts';
import { isTargetName, type TargetSettings } from './target-list.ts';
import { resolveWithSystem } from '@starling/runtime';

export interface TargetDiscoveryOptions {
  /** Names that other targets have. */
  readonly taken: readonly string[];
  /** The name of the node at this address; null if none answers. */
  readonly nameAt: (url: URL) => Promise<string | null>;
  /** Addresses of a host name. Rejects if there are none. */
  readonly resolve?: (host: string) => Promise<readonly string[]>;
  /** Between two resolutions of a host name. */
  readonly intervalMs?: number;
}

/** Name of a target that stands for several. */
export const allNodes = '*';

export class TargetDiscovery {
  readonly #taken: readonly string[];
  readonly #nameAt: TargetDiscoveryOptions['nameAt'];
  readonly #resolve: (host: string) => Promise<readonly string[]>;
  readonly #intervalMs: number;
  /** By host and port as configured. */
  readonly #found = new Map<string, { readonly atMs: number; readonly targets: readonly TargetSettings[] }>();

  constructor({
    taken,
    nameAt,
    resolve = resolveWithSystem,
    intervalMs = gatewayLimits.discoveryIntervalMs,
  }: TargetDiscoveryOptions) {
    this.#taken = taken;
    this.#nameAt = nameAt;
    this.#resolve = resolve;
    this.#intervalMs = intervalMs;
  }

  /** Replaces each target `*` by the nodes behind it. A name that cannot be resolved keeps its last nodes. */
  async expand(targets: readonly TargetSettings[]): Promise<TargetSettings[]> {
    const named = targets.filter(({ name }) => name !== allNodes);
    const found = await Promise.all(
      targets.filter(({ name }) => name === allNodes).map(({ url }) => this.#nodesBehind(url)),
    );
    const byName = new Map([...found.flat(), ...named].map((target) => [target.name, target]));
    for (const name of this.#taken) byName.delete(name);
    return [...byName.values()].slice(0, gatewayLimits.maxTargets - this.#taken.length);
  }

  async #nodesBehind(url: URL): Promise<readonly TargetSettings[]> {
    const known = this.#found.get(url.host);
    if (known !== undefined && performance.now() - known.atMs < this.#intervalMs) return known.targets;
    const before = new Map(known?.targets.map((target) => [target.url.host, target]));
    const addresses = await this.#resolve(url.hostname).catch(() => null);
    const urls = [...(addresses ?? [])]
      .sort()
      .slice(0, gatewayLimits.maxTargets)
      .map((address) => new URL(`https://${isIPv6(address) ? `[${address}]` : address}:${url.port}`));
    const targets = await Promise.all(
      urls.map(async (one) => {
        const name = before.get(one.host)?.name ?? (await this.#nameAt(one));
        return name !== null && isTargetName(name) ? [{ name, url: one }] : [];
      }),
    );
    const current = addresses === null ? (known?.targets ?? []) : targets.flat();
    this.#found.set(url.host, { atMs: performance.now(), targets: current });
    return current;
  }
}
