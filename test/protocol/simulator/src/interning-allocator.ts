/**
 * Shares equal bundles and credentials among all nodes of a simulation. With a copy for each of a thousand nodes they would
 * not fit into memory.
 */
import { equalBytes, type Allocator, SlabAllocator, type DecodedBundle, signaturePrefix } from '@starling/gossip';
import { type CredentialResult, verdictOn } from './process.ts';

/** The maps are cleared at this size. Nodes keep what they hold; later nodes share a new copy. */
const maxEntries = 20_000;

interface Verdict {
  readonly credential: Uint8Array;
  readonly result: CredentialResult;
}

export class InterningMemory implements Allocator {
  /** Messages are read soon, so all nodes share the slabs. */
  readonly #messages = new SlabAllocator();
  /** By the beginning of the signature. */
  readonly #bundles = new Map<number, DecodedBundle>();
  readonly #verdicts = new Map<number, Verdict>();

  allocate(count: number): Uint8Array {
    return this.#messages.allocate(count);
  }

  /** Returns the same object for equal bytes. */
  retainBundle(bundle: DecodedBundle): DecodedBundle {
    const known = this.#bundles.get(signaturePrefix(bundle.bytes));
    if (known !== undefined && equalBytes(known.bytes, bundle.bytes)) return known;
    return remember(this.#bundles, bundle.bytes, bundle.detached());
  }

  /** Returns the bytes that `verdict` keeps, if there are any. */
  retainCredential(credential: Uint8Array): Uint8Array {
    const known = this.#verdicts.get(signaturePrefix(credential));
    return known !== undefined && equalBytes(known.credential, credential) ? known.credential : credential.slice();
  }

  /** Returns the same verdict for equal credentials. */
  verdict(credential: Uint8Array): CredentialResult {
    const known = this.#verdicts.get(signaturePrefix(credential));
    if (known !== undefined && equalBytes(known.credential, credential)) return known.result;
    const own = credential.slice();
    return remember(this.#verdicts, own, { credential: own, result: verdictOn(own) }).result;
  }
}

function remember<T>(kept: Map<number, T>, signed: Uint8Array, value: T): T {
  if (kept.size >= maxEntries) kept.clear();
  kept.set(signaturePrefix(signed), value);
  return value;
}
