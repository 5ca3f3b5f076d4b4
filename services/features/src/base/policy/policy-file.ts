/** Watches a policy file for changes by polling, which also notices when Kubernetes swaps a volume's symlink. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Result } from '@starling/gossip/format';
import { loadTextFile } from '@starling/runtime';
import { maxPolicyBytes } from './packing.js';

const pollMs = 2_000;
/** A changed file is read again after this time, since it may be half written. */
const settleMs = 300;

export class PolicyFile {
  readonly #path: string;
  #content: Result<string> | null = null;
  #nextPollAtMs = Number.NEGATIVE_INFINITY;

  constructor(path: string) {
    this.#path = path;
  }

  /** Resolves to the policy file's content if it has changed since the last call, and otherwise to null. */
  async poll(monotonicMs: number): Promise<Result<string> | null> {
    if (monotonicMs < this.#nextPollAtMs) return null;
    // Allow no further poll until this read has finished. Otherwise reads would pile up if the file system hangs.
    this.#nextPollAtMs = Number.POSITIVE_INFINITY;
    const content = await this.#read();
    const isNew =
      this.#content === null ||
      (!isSame(content, this.#content) && isSame(content, await sleep(settleMs).then(() => this.#read())));
    this.#nextPollAtMs = monotonicMs + pollMs;
    return isNew ? (this.#content = content) : null;
  }

  async #read(): Promise<Result<string>> {
    try {
      return { ok: true, value: await loadTextFile(this.#path, maxPolicyBytes) };
    } catch (error) {
      return { ok: false, reason: `the file cannot be read: ${(error as Error).message}` };
    }
  }
}

function isSame(a: Result<string>, b: Result<string>): boolean {
  return a.ok ? b.ok && a.value === b.value : !b.ok && a.reason === b.reason;
}
