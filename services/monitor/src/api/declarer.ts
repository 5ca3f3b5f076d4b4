/** Reads the field `declaredBy` of a site, which nodes send as `KIND NAME`, such as `Ingress shop/web` or `port 8080`. */

export interface Declarer {
  /** Such as `Ingress`, `container` or `port`. A web server, such as `nginx`, is a kind without a name. */
  readonly kind: string;
  readonly name: string;
  /** The Kubernetes namespace or the Compose project; empty if the name has none. */
  readonly namespace: string;
}

export function declarerOf({ declaredBy }: { readonly declaredBy: string }): Declarer {
  const [, kind = '', name = '', namespace = ''] = /^(\S*) ?((?:([^/]*)\/)?.*)/.exec(declaredBy) ?? [];
  return { kind, name, namespace };
}
