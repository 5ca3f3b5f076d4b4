/** The proof of the chosen member, for the parts of the page that draw this member: the graph, the values and the charts. */
import { defineStore } from 'pinia';
import { shallowRef } from 'vue';
import type { Proof } from './proof.ts';

export const useChosenProof = defineStore('proof', () => {
  const chosen = shallowRef<Proof | null>(null);
  return {
    choose: (proof: Proof): void => void (chosen.value = proof),
    release: (proof: Proof): void => void (chosen.value === proof && (chosen.value = null)),
    of: (nodeId: string): Proof | null => (chosen.value?.nodeId === nodeId ? chosen.value : null),
    current: (): Proof | null => chosen.value,
  };
});
