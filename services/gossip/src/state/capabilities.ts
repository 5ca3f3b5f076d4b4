/** Tracks which nodes have announced a kind of record or a capability (PROTOCOL 4.14). A node that has announced nothing has none. */
import type { EngineConfig } from '../config.ts';
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import { equalBytes, type NodeId } from '../format/bytes.ts';
import { type Capabilities, decodeCapabilities, protocolCapabilities } from '../format/capabilities.ts';
import { eventsKind } from '../format/events.ts';
import type { Origin } from './origin.ts';
import type { OriginTable } from './origins.ts';
import type { PeerConnection, PeerTable } from './peers.ts';

/** The number of a kind, or the name of a capability. */
export type Capability = number | string;

/** The kinds that the engine reads itself. */
const protocolKinds: readonly number[] = [
  kinds.credential,
  kinds.descriptor,
  kinds.sample,
  kinds.farewell,
  kinds.slowSample,
  kinds.dismissals,
  kinds.lostPeers,
  kinds.watched,
  kinds.capabilities,
  eventsKind,
];

/** @param paceNames the names by which a scraped node announces its pace; null if nobody scrapes this node */
export function ownCapabilities(
  { understoodKinds = [], capabilities = [], isIdleEnabled, compression }: EngineConfig,
  paceNames: readonly string[] | null,
): Capabilities {
  const isScraped = paceNames !== null;
  const names = Object.values(protocolCapabilities)
    .filter((name) => isIdleEnabled === true || name !== protocolCapabilities.idle)
    .filter((name) => compression !== undefined || name !== protocolCapabilities.deflate)
    // The application announces this capability, because it has to give the answers.
    .filter((name) => name !== protocolCapabilities.asks)
    .filter((name) => !isScraped || (name !== protocolCapabilities.sparse && name !== protocolCapabilities.rests));
  return {
    kinds: [...protocolKinds, ...understoodKinds],
    names: [...names, ...capabilities, ...(paceNames ?? [])],
  };
}

export class AnnouncedCapabilities {
  readonly #origins: OriginTable;
  readonly #peers: PeerTable;
  /** Most nodes publish the same bytes, so one decoded record serves them all. */
  #last: { readonly payload: Uint8Array; readonly decoded: Capabilities | null } | null = null;
  readonly #decodedByBundle = new WeakMap<DecodedBundle, Capabilities | null>();

  constructor(origins: OriginTable, peers: PeerTable) {
    this.#origins = origins;
    this.#peers = peers;
  }

  /** The record of an earlier life does not count: the peer may have restarted with other capabilities. */
  peerHas({ id, hello }: PeerConnection, capability: Capability): boolean {
    const origin = id === null ? undefined : this.#origins.get(id);
    if (origin === undefined || hello === null || origin.incarnation < hello.incarnation) return false;
    return this.originHas(origin, capability);
  }

  /** The other present members, and the peers, that have not announced it. Visits every member: not for each message. */
  nodesWithout(capability: Capability): NodeId[] {
    const lacking = new Set<NodeId>();
    for (const origin of this.#origins.all())
      if (origin.isPresent && !origin.isSelf && !this.originHas(origin, capability)) lacking.add(origin.id);
    for (const peer of this.#peers.connected())
      if (peer.id !== null && !this.peerHas(peer, capability)) lacking.add(peer.id);
    return [...lacking];
  }

  originHas(origin: Origin, capability: Capability): boolean {
    const bundle = origin.currentBundle(kinds.capabilities)?.bundle;
    const decoded = bundle === undefined ? null : (this.#decodedByBundle.get(bundle) ?? this.#decode(bundle));
    if (decoded === null) return false;
    return typeof capability === 'number' ? decoded.kinds.includes(capability) : decoded.names.includes(capability);
  }

  #decode(bundle: DecodedBundle): Capabilities | null {
    const payload = bundle.payload(kinds.capabilities);
    if (payload === null) return null;
    if (this.#last === null || !equalBytes(this.#last.payload, payload))
      this.#last = { payload: payload.slice(), decoded: decodeCapabilities(payload) };
    this.#decodedByBundle.set(bundle, this.#last.decoded);
    return this.#last.decoded;
  }
}
