import type { Needs } from '../feature/needs.ts';
import { applyPolicy, type Policy, readPolicy } from './policy.ts';

/** Parses a policy for a test, and throws if it is invalid. The policy may be given as text or as an object. */
export async function validPolicy(content: string | object): Promise<Policy> {
  const read = await readPolicy(typeof content === 'string' ? content : JSON.stringify(content));
  if (!read.ok || read.value.errors.length > 0) throw new Error(read.ok ? read.value.errors.join('; ') : read.reason);
  return read.value;
}

/** Returns the needs `policy` and `rule` of a feature, as a node without labels gets them from this policy. */
export async function needsOfPolicy(content: string | object): Promise<Needs<'policy' | 'rule'>> {
  const read = await validPolicy(content);
  const policy = applyPolicy(read, 'file', { name: 'self', labels: {} });
  return { policy: () => policy, rule: (name) => policy.ruleSet.rules[name] };
}
