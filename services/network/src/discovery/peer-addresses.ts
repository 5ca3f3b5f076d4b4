/** Keeps the addresses of recent peers on disk, so that a node finds its network after a restart without a seed (PROTOCOL 6.11). */
import { isNodeId, type Now, type RememberedPeer, TokenBucket } from '@starling/gossip';
import { parseSeed, type StoredFile } from '@starling/runtime';

export const peerAddressesFile = {
  name: 'peer-addresses.json',
  maxBytes: 65_536,
  content: 'addresses of recent peers',
} as const;

/** Peers change often in a network with many restarts, so only this many changes are saved at once, and then one in five minutes. */
const maxSavesAtOnce = 30;
const savesPerSecond = 1 / 300;

export class PeerAddresses {
  readonly #file: StoredFile;
  readonly #clock: { now(): Now };
  readonly #saves: TokenBucket;
  #saved: readonly RememberedPeer[] = [];

  constructor(file: StoredFile, clock: { now(): Now }) {
    this.#file = file;
    this.#clock = clock;
    this.#saves = new TokenBucket(savesPerSecond, maxSavesAtOnce, clock.now().monotonicMs);
  }

  /** Resolves to null if there is no readable file. Never rejects. */
  async load(): Promise<readonly RememberedPeer[] | null> {
    const peers = await this.#file.read(parsePeers);
    this.#saved = peers ?? [];
    return peers;
  }

  /** Saves the peers if they have changed, unless too many changes were saved recently. */
  update(peers: readonly RememberedPeer[]): void {
    if (!this.#isSaved(peers) && this.#saves.tryTake(1, this.#clock.now().monotonicMs)) void this.save(peers);
  }

  /** Saves the peers if they have changed. Never rejects. */
  async save(peers: readonly RememberedPeer[]): Promise<void> {
    if (this.#isSaved(peers)) return;
    this.#saved = peers;
    await this.#file.write(`${JSON.stringify({ peers })}\n`);
  }

  /** The order changes with every connection, and is not worth a write. */
  #isSaved(peers: readonly RememberedPeer[]): boolean {
    if (this.#file.hasWriteError === true || peers.length !== this.#saved.length) return false;
    return peers.every(({ address, nodeId }) =>
      this.#saved.some((saved) => saved.address === address && saved.nodeId === nodeId),
    );
  }
}

/** @throws Error if the text is not a file of peers */
function parsePeers(text: string): RememberedPeer[] {
  const { peers } = JSON.parse(text) as { readonly peers?: unknown };
  if (!Array.isArray(peers)) throw new Error('The file has no list of peers');
  return peers.map(({ address, nodeId = null }: Partial<RememberedPeer>) => {
    const seed = parseSeed(String(address));
    if (!seed.ok || seed.value.type !== 'address' || (nodeId !== null && !isNodeId(nodeId)))
      throw new Error('A peer has an invalid address or id');
    return { address: seed.value.address, nodeId };
  });
}
