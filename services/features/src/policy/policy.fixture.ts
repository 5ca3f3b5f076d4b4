import { type Policy, readPolicy } from './policy.js';

/** Reads a policy that must be valid. An object is written as JSON first. */
export async function validPolicy(content: string | object): Promise<Policy> {
  const read = await readPolicy(typeof content === 'string' ? content : JSON.stringify(content));
  if (!read.ok || read.value.errors.length > 0) throw new Error(read.ok ? read.value.errors.join('; ') : read.reason);
  return read.value;
}
