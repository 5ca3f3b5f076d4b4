/** The zone of this node and its members, by the labels that nodes publish (PROTOCOL 6.10). */
import { kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { readZone } from '../format/descriptor.ts';
import type { Origin } from './origin.ts';
import type { OriginTable } from './origins.ts';

export class Zone {
  readonly #origins: OriginTable;
  /** Null if this node has no zone. */
  #name: string | null = null;
  /** Without this node. */
  readonly #members = new Set<Origin>();

  constructor(origins: OriginTable) {
    this.#origins = origins;
  }

  get isNamed(): boolean {
    return this.#name !== null;
  }

  /** Other members of the zone that are alive or suspect. */
  get presentCount(): number {
    let count = 0;
    for (const { isPresent } of this.#members) if (isPresent) count += 1;
    return count;
  }

  /** Whether this node has a zone and the other is not known to be in it. */
  isFar(id: NodeId | null): boolean {
    if (this.#name === null) return false;
    const origin = this.#origins.get(id ?? '');
    return origin === undefined || !this.#members.has(origin);
  }

  /** Whether both nodes are known to be in the same zone, which need not be this node's zone. */
  isShared(a: NodeId | null, b: NodeId | null): boolean {
    const [one, other] = [a, b].map((id) => this.#origins.get(id ?? '')?.zone);
    return typeof one === 'string' && one === other;
  }

  /** The descriptor of this origin is new. */
  onDescriptor(origin: Origin): void {
    origin.zone = zoneOf(origin);
    if (!origin.isSelf) return this.#classify(origin);
    if (origin.zone === this.#name) return;
    this.#name = origin.zone;
    for (const other of this.#origins.all()) this.#classify(other);
  }

  #classify(origin: Origin): void {
    if (this.#name !== null && !origin.isSelf && origin.zone === this.#name) this.#members.add(origin);
    else this.#members.delete(origin);
  }

  forget(origin: Origin): void {
    this.#members.delete(origin);
  }
}

function zoneOf(origin: Origin): string | null {
  const payload = origin.currentBundle(kinds.descriptor)?.bundle.payload(kinds.descriptor);
  return payload ? readZone(payload) : null;
}
