/** Parsers for names: in certificates and commands. */
import { qualifiedNameOf } from './places.ts';
import type { NodeSummary } from './types.ts';

const minIdDigits = 8;

/**
 * The only URI of a certificate, from its subject alternative names as Node.js formats them
 * (`URI:spiffe://starling/node/..., DNS:a.example`). Null if there is none or more than one, and if a name is quoted:
 * a quoted name can contain what looks like another name.
 */
export function soleUri(subjectAltName: string | undefined): string | null {
  if (subjectAltName === undefined || subjectAltName.includes('"')) return null;
  const uris = subjectAltName.split(', ').filter((name) => name.startsWith('URI:'));
  return uris.length === 1 ? (uris[0] as string).slice('URI:'.length) : null;
}

/** Returns the only URI of a certificate. Node.js throws if the list of alternative names is empty, which means no URI. */
export function soleUriOf(certificate: { readonly subjectAltName: string | undefined } | undefined): string | null {
  try {
    return soleUri(certificate?.subjectAltName);
  } catch {
    return null;
  }
}

/**
 * The nodes that a person means by `text`: a name, `CLUSTER/NAME`, or at least the first eight digits of an id. A node that
 * replaced another node has the same name, so absent nodes are left out if a matching node is alive.
 */
export function findNodes<Node extends Pick<NodeSummary, 'id' | 'name' | 'state'>>(
  nodes: readonly Node[],
  text: string,
): readonly Node[] {
  const named = nodes.filter((node) => node.name === text || qualifiedNameOf(node) === text);
  const matching =
    named.length > 0 || text.length < minIdDigits ? named : nodes.filter(({ id }) => id.startsWith(text));
  const alive = matching.filter(({ state }) => state === 'alive');
  return alive.length > 0 ? alive : matching;
}

/** Returns true if a name contains the wanted text, in any case. */
export function containsName(name: string, wanted: string): boolean {
  return name.toLowerCase().includes(wanted.toLowerCase());
}
