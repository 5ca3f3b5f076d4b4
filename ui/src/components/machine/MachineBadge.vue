<script setup lang="ts">
/** The verdict on the page of a member, with the member's id and certificate. */
import { computed } from 'vue';
import { useClipboard } from '@vueuse/core';
import { formatDateTime, formatSpan, inGroups } from '../../domain/format.ts';
import { useNetwork } from '../../stores/network.ts';
import type { Proof } from '../../stores/proof.ts';
import FactList, { type Fact } from './FactList.vue';
import VerifiedBadge from './VerifiedBadge.vue';

const props = defineProps<{ proof: Proof }>();
const network = useNetwork();
const { copy, copied } = useClipboard({ legacy: true });

const bindings = {
  named: 'issued for this key',
  'first-come': 'belongs to the first key that used it',
  shared: 'shared by several keys',
};
const certificate = computed((): Fact[] => {
  const leaf = props.proof.details.detail.value?.node.certificate ?? null;
  if (leaf === null) return [];
  const leftSeconds = (Date.parse(leaf.notAfter) - network.shownMs.value) / 1_000;
  const left = leftSeconds < 0 ? 'expired' : `${formatSpan(leftSeconds)} left`;
  return [
    { term: 'Valid until', text: `${formatDateTime(leaf.notAfter)}, ${left}` },
    { term: 'Binding', text: bindings[leaf.binding] },
    { term: 'URI', text: leaf.uri, mono: true },
    { term: 'Fingerprint', text: inGroups(leaf.fingerprint), mono: true },
    { term: 'Root', text: inGroups(leaf.rootFingerprint), mono: true },
  ];
});
</script>

<template>
  <VerifiedBadge :proof="proof">
    <h2>Id, which is its public key</h2>
    <div class="identity">
      <code class="mono">{{ inGroups(proof.nodeId) }}</code>
      <button type="button" class="button" @click="copy(proof.nodeId)">{{ copied ? 'Copied' : 'Copy' }}</button>
    </div>
    <FactList :facts="certificate" />
  </VerifiedBadge>
</template>

<style scoped>
h2 {
  margin: 8px 0 4px;
}
.identity {
  display: flex;
  align-items: baseline;
  gap: 12px;
}
</style>
