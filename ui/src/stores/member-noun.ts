/** The word for one member on its own page. The other pages use `memberNoun`, which fits all members. */
import { computed, type ComputedRef } from 'vue';
import { nounOfMembers } from '@starling/contract';
import { useNetwork } from './network.ts';

/** Returns `machine`, `pod` or `program`. */
export function useNounOf(nodeId: string): ComputedRef<string> {
  const { view, memberNoun } = useNetwork();
  return computed(() => {
    const known = view.value?.nodes.get(nodeId);
    return known === undefined ? memberNoun.value : nounOfMembers([known.node]);
  });
}
