/** SPIFFE ids: the URI in a leaf certificate (PROTOCOL 3.1). */
import { isNodeId, type NodeId } from './bytes.ts';

export type SpiffeId =
  | { readonly form: 'node'; readonly cluster: string; readonly nodeId: NodeId }
  | { readonly form: 'leaf'; readonly cluster: string; readonly name: string }
  | { readonly form: 'program'; readonly cluster: string; readonly name: string }
  | { readonly form: 'shared'; readonly cluster: string }
  | { readonly form: 'gateway'; readonly cluster: string; readonly name: string };

const clusterName = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const leafName = /^[A-Za-z0-9._-]{1,128}$/;

export function isClusterName(text: string): boolean {
  return clusterName.test(text);
}

/** The tag of a cluster is the first 8 bytes of SHA-256 over this text (PROTOCOL 1.2). */
export function clusterTagInput(cluster: string): string {
  return `starling cluster\0${cluster}`;
}

/** Null for any other URI. */
export function parseSpiffeId(uri: string): SpiffeId | null {
  const [cluster = '', form = '', name = '', ...rest] = uri.startsWith('spiffe://')
    ? uri.slice('spiffe://'.length).split('/')
    : [];
  if (!isClusterName(cluster) || rest.length > 0) return null;
  if (form === 'node') return isNodeId(name) ? { form, cluster, nodeId: name } : null;
  if (form === 'leaf' || form === 'program' || form === 'gateway')
    return leafName.test(name) ? { form, cluster, name } : null;
  return uri === `spiffe://${cluster}/shared` ? { form: 'shared', cluster } : null;
}

/** Returns true for the verified URI of a program certificate. Admission asks for every bundle, so nothing is parsed. */
export function isProgramCertificate({ cluster, uri }: { readonly cluster: string; readonly uri: string }): boolean {
  return uri.startsWith('/program/', 'spiffe://'.length + cluster.length);
}

export function formatSpiffeId(id: SpiffeId): string {
  switch (id.form) {
    case 'node':
      return `spiffe://${id.cluster}/node/${id.nodeId}`;
    case 'leaf':
    case 'program':
    case 'gateway':
      return `spiffe://${id.cluster}/${id.form}/${id.name}`;
    case 'shared':
      return `spiffe://${id.cluster}/shared`;
  }
}
