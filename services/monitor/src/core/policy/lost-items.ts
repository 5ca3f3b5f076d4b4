/** Names the items in which a lost policy differs from the policy in force. */
import { isDeepStrictEqual } from 'node:util';
import { listOf } from '@starling/contract';
import { type DocumentNode, fieldsOf, InvalidValue, parseDocument } from './document.ts';

/**
 * Returns words such as `lacks checks.shop`, or null if the two policies have the same items.
 * @param onlyLacking true to ignore the items that the policy in force has changed or added
 */
export async function describeLostItems(
  lostText: string,
  textInForce: string,
  onlyLacking = false,
): Promise<string | null> {
  const lost = await itemsIn(lostText);
  const inForce = await itemsIn(textInForce);
  if (lost === null || inForce === null) return onlyLacking ? null : 'has another text';
  const shared = [...lost.keys()].filter((name) => inForce.has(name));
  const groups = {
    lacks: [...lost.keys()].filter((name) => !inForce.has(name)),
    'differs in': shared.filter((name) => !isDeepStrictEqual(lost.get(name), inForce.get(name))),
    adds: [...inForce.keys()].filter((name) => !lost.has(name)),
  };
  const parts = Object.entries(onlyLacking ? { lacks: groups.lacks } : groups).flatMap(([verb, names]) =>
    names.length > 0 ? `${verb} ${listOf(names)}` : [],
  );
  return parts.length === 0 ? null : parts.join(', and ');
}

/** Returns the values by names such as `checks.shop`, or null if the text is unreadable. */
async function itemsIn(text: string): Promise<Map<string, unknown> | null> {
  const document = await parseDocument(text);
  if (!document.ok || document.value?.type !== 'object') return null;
  const items = new Map<string, unknown>();
  try {
    for (const [section, node] of fieldsOf(document.value)) {
      if (node.type === 'object')
        for (const [name, item] of fieldsOf(node)) items.set(`${section}.${name}`, plainValueOf(item));
      else if (node.type !== 'null') items.set(section, plainValueOf(node));
    }
  } catch (error) {
    if (error instanceof InvalidValue) return null;
    throw error;
  }
  return items;
}

function plainValueOf(node: DocumentNode): unknown {
  if (node.type === 'object') return new Map([...fieldsOf(node)].map(([name, item]) => [name, plainValueOf(item)]));
  return node.type === 'array' ? (node.children ?? []).map(plainValueOf) : node.value;
}
