import type { LookupFunction } from 'node:net';
import { ProblemError } from '@starling/contract';
import type { Certificates } from '@starling/runtime/certificates';
import type { TargetSettings } from './target-list.ts';
import { Target } from './target.ts';

export interface TargetsOptions {
  /** At least one; the first is the designated one. */
  readonly configured: readonly [TargetSettings, ...TargetSettings[]];
  readonly cluster: string;
  readonly certificates: Certificates;
  /** Resolves the host names of the targets. */
  readonly lookup?: LookupFunction | undefined;
}

/**
 * The nodes that can be shown: the targets from the settings and from the targets file, which may change at any time.
 */
export class Targets {
  /** Shown unless a request selects another one, and while it answers. */
  readonly designated: Target;
  readonly #cluster: string;
  readonly #lookup: LookupFunction | undefined;
  readonly #configured: readonly Target[];
  #additional: readonly Target[] = [];
  #certificates: Certificates;
  #revokedKeys: readonly string[] = [];

  constructor({ configured: [first, ...others], cluster, certificates, lookup }: TargetsOptions) {
    this.#lookup = lookup;
    this.#cluster = cluster;
    this.#certificates = certificates;
    // The designated node is the source of the revocations, and itself reports that it is revoked.
    this.designated = new Target(first, cluster, certificates, lookup);
    this.#configured = [this.designated, ...others.map((settings) => this.#create(settings))];
  }

  get all(): readonly Target[] {
    return [...this.#configured, ...this.#additional];
  }

  names(): { name: string }[] {
    return this.all.map(({ name }) => ({ name }));
  }

  /** @throws ProblemError for an unknown name */
  get(name: string): Target {
    const target = this.all.find((one) => one.name === name);
    if (target !== undefined) return target;
    const names = this.all.map((one) => one.name).join(', ');
    throw new ProblemError(
      'unknown-target',
      `The gateway has no target "${name}". The available targets are ${names}.`,
    );
  }

  /** Replaces the additional targets. Returns the removed ones, for the caller to close: streams may still use them. */
  setAdditional(additional: readonly TargetSettings[]): Target[] {
    const before = this.#additional;
    this.#additional = additional.map(
      (settings) =>
        before.find(({ name, url }) => name === settings.name && url.href === settings.url.href) ??
        this.#create(settings),
    );
    return before.filter((target) => !this.#additional.includes(target));
  }

  /** The name of the node at this address; null if none answers. */
  async nameAt(url: URL): Promise<string | null> {
    const target = this.#create({ name: url.host, url });
    const self = await target.readSelf();
    target.close();
    return self?.asOf.name ?? null;
  }

  renew(certificates: Certificates): void {
    this.#certificates = certificates;
    for (const target of this.all) target.renew(certificates);
  }

  setRevokedKeys(keyIds: readonly string[]): void {
    if (keyIds.join() === this.#revokedKeys.join()) return;
    this.#revokedKeys = keyIds;
    for (const target of this.all) if (target !== this.designated) target.reconnect(this.#certificates);
  }

  close(): void {
    for (const target of this.all) target.close();
  }

  #create(settings: TargetSettings): Target {
    return new Target(settings, this.#cluster, this.#certificates, this.#lookup, () => this.#revokedKeys);
  }
}
