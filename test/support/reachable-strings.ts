/** Reads an object's memory as a debugger does, including private fields. */
import { Session } from 'node:inspector/promises';

interface RemoteProperty {
  readonly value?: { readonly objectId?: string; readonly value?: unknown };
}

/** Returns each string that the root holds through fields, arrays, maps and sets. The variables of closures are not read. */
export async function reachableStrings(root: object): Promise<Set<string>> {
  const session = new Session();
  session.connect();
  const found = new Set<unknown>([root]);
  const bridge = { current: root, add: (...values: unknown[]) => values.forEach((value) => found.add(value)) };
  Reflect.set(globalThis, 'memoryBridge', bridge);
  const addPrivateFields = async (instance: object): Promise<void> => {
    bridge.current = instance;
    const { objectId = '' } = (await session.post('Runtime.evaluate', { expression: 'memoryBridge.current' })).result;
    const properties = await session.post('Runtime.getProperties', { objectId, ownProperties: true });
    const { privateProperties = [] } = properties as { readonly privateProperties?: readonly RemoteProperty[] };
    await session.post('Runtime.callFunctionOn', {
      objectId,
      functionDeclaration: '(...values) => memoryBridge.add(...values)',
      arguments: privateProperties.flatMap(({ value }) => value ?? []),
    });
  };
  try {
    // The loop also visits the values that it adds.
    for (const value of found) {
      if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue;
      bridge.add(...Object.entries(value).flat());
      if (value instanceof Map || value instanceof Set) bridge.add(...value);
      else if (!Array.isArray(value) && value.constructor !== Object) await addPrivateFields(value);
    }
  } finally {
    Reflect.deleteProperty(globalThis, 'memoryBridge');
    session.disconnect();
  }
  return new Set([...found].filter((value) => typeof value === 'string'));
}
