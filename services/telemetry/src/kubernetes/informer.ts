/**
 * Keeps a local copy of one collection of the Kubernetes API with the informer of the official client, which stops at
 * every error. This wrapper starts the informer again, with exponential back-off. Meanwhile the copy stays as it was.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type KubernetesListObject,
  type KubernetesObject,
  ListWatch,
  type V1Status,
  Watch,
} from '@kubernetes/client-node';
import type { Random } from '@starling/gossip';
import { ApiServerError, type KubernetesClient, toApiServerError } from '@starling/network/kubernetes';
import { requestPage, requestWatch } from './watch-request.ts';

export interface InformerOptions<Source extends KubernetesObject, T> {
  readonly client: KubernetesClient;
  readonly apiVersion: string;
  readonly kind: string;
  /** The name of the collection, if it is not the kind with an `s`. */
  readonly plural?: string;
  /** Absent for a kind that has no namespaces. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Extracts what is kept of an object; a whole pod has 10 kB. */
  readonly read: (object: Source) => T;
  /**
   * Set for Events, and true for the events that are worth keeping. Events have no watch cache and no bookmarks, so the version
   * of a quiet watch expires every few minutes, and a list with a selector makes etcd read all events. The informer therefore
   * lists events only once, and later only asks for the present version. Events from a gap between two watches are lost.
   */
  readonly retains?: (value: T) => boolean;
  readonly onChanged?: (uid: string, value: T) => void;
  /** Called with the last known state. */
  readonly onDeleted?: (uid: string, value: T) => void;
  /** Called when the informer fails, and with null when it has recovered. */
  readonly onErrorChanged: (error: string | null) => void;
  readonly nowMs: () => number;
  readonly random: Random;
  /** Overrides the defaults, in tests. */
  readonly limits?: Partial<InformerLimits>;
}

const defaultLimits = {
  maxObjects: 5_000,
  /** Objects in one answer; a Node has up to 20 kB. */
  pageObjects: 250,
  /** How long the server is asked to keep a watch open, plus or minus a fifth, seconds. */
  watchS: 240,
  firstBackoffMs: 1_000,
  maxBackoffMs: 60_000,
  /** A watch that ended sooner counts as failed. */
  successMs: 5_000,
};
export type InformerLimits = Readonly<typeof defaultLimits>;

interface Kept<T> extends KubernetesObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly value: T;
}

/** The wait after this many consecutive failures: doubled each time, and spread, so that nodes do not return all at once. */
export function backoffMs(
  failures: number,
  random: Random,
  { firstBackoffMs, maxBackoffMs }: Pick<InformerLimits, 'firstBackoffMs' | 'maxBackoffMs'>,
): number {
  return Math.min(maxBackoffMs, firstBackoffMs * 2 ** (failures - 1)) * (0.5 + 0.5 * random());
}

export class Informer<Source extends KubernetesObject, T> {
  readonly #options: InformerOptions<Source, T>;
  readonly #limits: InformerLimits;
  readonly #stopping = new AbortController();
  readonly #listWatch: ListWatch<Kept<T>>;
  #failures = 0;
  #lastStatus = 0;
  #reported: string | null = null;
  #isListed = false;
  #isPolled = false;

  constructor(options: InformerOptions<Source, T>) {
    const { client, apiVersion, kind, namespace, labelSelector, fieldSelector, onChanged, onDeleted } = options;
    this.#options = options;
    this.#limits = { ...defaultLimits, ...options.limits };
    const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
    const { plural = `${kind.toLowerCase()}s` } = options;
    const path = `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}${scope}/${plural}`;
    this.#listWatch = new ListWatch(
      path,
      this.#watchOf(client),
      () =>
        this.#list(path).catch((error: unknown) => {
          this.#isPolled = false;
          throw error;
        }),
      false,
      labelSelector,
      fieldSelector,
      // The client's own back-off would also delay the next watch of a quiet collection, by up to 30 s.
      { delayFn: () => Promise.resolve() },
    );
    for (const verb of ['add', 'update'] as const)
      this.#listWatch.on(verb, ({ metadata, value }) => onChanged?.(metadata.name, value));
    this.#listWatch.on('delete', ({ metadata, value }) => onDeleted?.(metadata.name, value));
    this.#listWatch.on('error', (error) => void this.#restart(error));
    void this.#listWatch.start();
  }

  /** What is kept of each object. */
  get values(): readonly T[] {
    return this.#listWatch.list().map(({ value }) => value);
  }

  /** Whether the copy is complete, and no lasting error is known. */
  get isCurrent(): boolean {
    return this.#isListed && this.#reported === null;
  }

  /** Whether the role may list but not watch. The copy is then listed again after each back-off, at least once a minute. */
  get isPolled(): boolean {
    return this.#isPolled;
  }

  /** Whether the first list has either succeeded or failed for good. */
  get hasSettled(): boolean {
    return this.#isListed || this.#reported !== null;
  }

  /** Whether the API server has rejected the last request because the role lacks a right. */
  get isForbidden(): boolean {
    return this.#reported !== null && this.#lastStatus === 403;
  }

  stop(): void {
    this.#stopping.abort();
    void this.#listWatch.stop();
  }

  async #list(path: string): Promise<KubernetesListObject<Kept<T>>> {
    const { client, fieldSelector, labelSelector, retains } = this.#options;
    const { maxObjects, pageObjects } = this.#limits;
    if (retains !== undefined && this.#isListed) {
      const { metadata = {} } = await requestPage(client.config, path, { limit: 1 });
      return { metadata, items: this.#listWatch.list().filter(({ value }) => retains(value)) };
    }
    const items: Kept<T>[] = [];
    // A page may be short or empty, although more follow.
    for (let next: string | undefined; ;) {
      const query = { fieldSelector, labelSelector, limit: pageObjects, continue: next };
      const { items: page, metadata = {} } = await requestPage<Source>(client.config, path, query);
      items.push(...page.map((item) => this.#keep(item)).filter(({ value }) => retains?.(value) ?? true));
      if (retains !== undefined) items.splice(maxObjects);
      // An incomplete copy would look complete.
      if (items.length > maxObjects) throw new ApiServerError(0, `there are more than ${maxObjects} objects`);
      next = (metadata as { readonly continue?: string }).continue;
      if (!next) return { items, metadata };
    }
  }

  /** A watch with bookmarks, so that the version of a quiet collection does not expire. */
  #watchOf({ config }: KubernetesClient): Watch {
    const { nowMs, random } = this.#options;
    const { watchS, successMs } = this.#limits;
    const open: Watch['watch'] = async (path, given, onEvent, onEnd) => {
      this.#isListed = true;
      const openedAtMs = nowMs();
      const timeoutSeconds = Math.max(1, Math.round(watchS * (0.8 + 0.4 * random())));
      const request = new AbortController();
      // Makes the client list again. After any error event the version may be unusable, as after a restore of etcd.
      const expireVersion = () => onEvent('ERROR', { code: 410 });
      const onObject = (type: string, object: unknown) => {
        if (type !== 'ERROR') {
          this.#onSuccess();
          const kept = this.#keep(object as Source);
          // An event that is not kept still advances the version, as a deletion does.
          return onEvent(type === 'BOOKMARK' || this.#hasRoomFor(kept) ? type : 'DELETED', kept);
        }
        const { code = 0, message = '', details } = object as V1Status;
        expireVersion();
        if (code !== 410) throw new ApiServerError(code, message, 1_000 * (details?.retryAfterSeconds ?? 0));
      };
      let recovery: NodeJS.Timeout | undefined;
      const end = (error: unknown) => {
        clearTimeout(recovery);
        if (this.#stopping.signal.aborted) return;
        const status = error instanceof ApiServerError ? error.status : 0;
        this.#isPolled = status === 403;
        if (status === 410 || status === 504 || this.#isPolled) expireVersion();
        const isTooShort = nowMs() - openedAtMs < successMs;
        onEnd(error ?? (isTooShort ? new ApiServerError(0, 'the API server closes each watch immediately') : null));
      };
      if (this.#stopping.signal.aborted) return request;
      requestWatch(config, {
        path,
        query: { ...given, allowWatchBookmarks: true, timeoutSeconds },
        signal: request.signal,
        silenceMs: 1_000 * timeoutSeconds + 30_000,
        // A quiet collection may send nothing for a minute.
        onAnswered: () => (recovery = setTimeout(() => this.#onSuccess(), successMs).unref()),
        onEvent: onObject,
      }).then(() => end(null), end);
      return request;
    };
    return Object.assign(new Watch(config), { watch: open });
  }

  /** The client compares names, but the next pod of a StatefulSet has the same one: the uid takes its place. */
  #keep(object: Source): Kept<T> {
    const { uid = '', resourceVersion = '' } = object.metadata ?? {};
    return { metadata: { name: uid, resourceVersion }, value: this.#options.read(object) };
  }

  #hasRoomFor({ metadata, value }: Kept<T>): boolean {
    const { retains } = this.#options;
    if (retains === undefined) return true;
    const isKnown = this.#listWatch.get(metadata.name) !== undefined;
    return retains(value) && (isKnown || this.#listWatch.list().length < this.#limits.maxObjects);
  }

  #onSuccess(): void {
    this.#failures = 0;
    if (this.#reported !== null) this.#options.onErrorChanged(null);
    this.#reported = null;
  }

  async #restart(cause: unknown): Promise<void> {
    const { signal } = this.#stopping;
    if (signal.aborted) return;
    const { status, message, retryAfterMs } = toApiServerError(cause);
    this.#failures += 1;
    this.#lastStatus = status;
    // A single broken connection or expired version is normal; a refusal is not.
    if ((this.#failures > 1 || (status >= 400 && status !== 410)) && message !== this.#reported) {
      this.#reported = message;
      this.#options.onErrorChanged(message);
    }
    const waitMs = retryAfterMs + backoffMs(this.#failures, this.#options.random, this.#limits);
    await sleep(waitMs, undefined, { signal, ref: false }).catch(() => undefined);
    if (!signal.aborted) await this.#listWatch.start();
  }
}
