/** Which key each node of a network uses. */
import type { NodeSummary } from '@starling/contract';
import { decodeCertificate, decodeCredential, parseSpiffeId } from '@starling/gossip/format';
import { keyIdOf } from '@starling/runtime/certificates';
import type { ApiClient } from '../api-client.ts';

export interface KeyedNode extends Pick<NodeSummary, 'id' | 'name' | 'state' | 'stopReason'> {
  /** Null if all nodes share it. */
  readonly key: string | null;
}

const parallelRequests = 8;

/** `onError` gets a node whose record cannot be read, for example because it has just been removed. */
export async function fetchKeyedNodes(
  api: ApiClient,
  onError: (error: unknown, node: Omit<KeyedNode, 'key'>) => void,
): Promise<KeyedNode[]> {
  const { nodes, keys = {} } = await api.ask('listNodes');
  const found = nodes.flatMap((node): KeyedNode | [] => {
    const key = keys[node.id];
    return key === undefined ? [] : { ...node, key };
  });
  // A node of 0.9.0 lists no keys, so each record is read.
  const waiting = nodes.filter(({ id }) => keys[id] === undefined).values();
  const work = async (): Promise<void> => {
    for (const node of waiting)
      await api.ask('getNodeRecord', {}, node.id).then(
        ({ credential }) => found.push({ ...node, key: ownKeyOf(credential) }),
        (error: unknown) => onError(error, node),
      );
  };
  await Promise.all(Array.from({ length: parallelRequests }, work));
  return found;
}

function ownKeyOf(credential: string): string | null {
  const [der] = decodeCredential(Buffer.from(credential, 'base64'))?.chain ?? [];
  const leaf = der === undefined ? null : decodeCertificate(der);
  return leaf === null || leaf.uris.some((uri) => parseSpiffeId(uri)?.form === 'shared') ? null : keyIdOf(leaf);
}
