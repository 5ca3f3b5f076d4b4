/**
 * Watches one kind of object in the whole cluster, or only in the namespaces in which the role permits that. The API has no
 * request for several namespaces, so each of them gets its own informer.
 */
import type { KubernetesObject } from '@kubernetes/client-node';
import { Informer, type InformerOptions } from '@starling/telemetry/kubernetes';

export interface CollectionOptions<Source extends KubernetesObject, Value> extends InformerOptions<Source, Value> {
  /** Absent for the whole cluster. */
  readonly namespaces?: readonly string[] | undefined;
}

export interface WatchOptions extends Pick<
  CollectionOptions<KubernetesObject, unknown>,
  'nowMs' | 'random' | 'limits' | 'namespaces'
> {
  /** Called when a resource cannot be watched, and with null when it can again. */
  readonly onErrorChanged: (resource: string, error: string | null) => void;
}

export interface Collection<Value> extends Pick<
  Informer<KubernetesObject, Value>,
  'values' | 'isCurrent' | 'isPolled' | 'hasSettled' | 'isForbidden' | 'stop'
> {
  /** The namespaces that are left out because the role lacks a right there. */
  readonly forbiddenNamespaces?: readonly string[];
}

export function watchCollection<Source extends KubernetesObject, Value>(
  options: CollectionOptions<Source, Value>,
): Collection<Value> {
  const { namespaces } = options;
  if (namespaces === undefined) return new Informer(options);
  const parts = namespaces.map((namespace) => ({ namespace, informer: new Informer({ ...options, namespace }) }));
  const all = parts.map(({ informer }) => informer);
  // A namespace that is deleted takes its role with it, which must not end the watch of the other namespaces.
  const isLeftOut = ({ isForbidden, isPolled }: (typeof all)[number]): boolean => isForbidden && !isPolled;
  const permitted = (): typeof all => all.filter((informer) => !isLeftOut(informer));
  return {
    get values(): readonly Value[] {
      return permitted().flatMap(({ values }) => values);
    },
    get isCurrent(): boolean {
      return permitted().length > 0 && permitted().every(({ isCurrent }) => isCurrent);
    },
    get isPolled(): boolean {
      return permitted().some(({ isPolled }) => isPolled);
    },
    get hasSettled(): boolean {
      return all.every(({ hasSettled }) => hasSettled);
    },
    get isForbidden(): boolean {
      return all.every(({ isForbidden }) => isForbidden);
    },
    get forbiddenNamespaces(): readonly string[] {
      return parts.flatMap(({ namespace, informer }) => (isLeftOut(informer) ? namespace : []));
    },
    stop: () => all.forEach((informer) => informer.stop()),
  };
}
