<script setup lang="ts">
/** Takes the place of a machine that the answering node does not list. */
import { computed } from 'vue';
import { fetchRevocations } from '../../api/rest.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';
import Notice from '../Notice.vue';

const props = defineProps<{ nodeId: string }>();
const network = useNetwork();
const { memberNoun: noun } = network;
const page = usePage();
const { answer } = usePoll({
  wanted: () => props.nodeId,
  intervalMs: () => 60_000,
  request: () => fetchRevocations(page.from),
});
const revocation = computed(() => answer.value?.revocations.find(({ node }) => node === props.nodeId));
</script>

<template>
  <Notice v-if="revocation !== undefined" title="Revoked">
    An operator revoked {{ revocation.name }} on {{ new Date(revocation.revokedAt).toLocaleString() }}. It needs a new
    identity and a new invitation to return.
  </Notice>
  <Notice v-else :title="`Unknown ${noun}`">
    {{ network.fromName.value }} does not know this {{ noun }}. It may have been removed after a long absence.
  </Notice>
</template>
