<script setup lang="ts">
/** The machine that was clicked in the graph: its key, the verification of its records, and its known connections. */
import { computed, onMounted, useTemplateRef } from 'vue';
import { formatDateTime, inGroups } from '../../domain/format.ts';
import type { Mesh } from '../../domain/mesh.ts';
import { describeLink } from '../../domain/mesh-answers.ts';
import { nameOf, type NetworkView } from '../../domain/network-view.ts';
import { usePage } from '../../stores/page.ts';
import { useProof } from '../../stores/proof.ts';
import FactList, { type Fact } from '../machine/FactList.vue';
import ProvenName from '../machine/ProvenName.vue';
import VerifiedBadge from '../machine/VerifiedBadge.vue';

/** The component is created anew for each node. */
const props = defineProps<{ nodeId: string; mesh: Mesh; view: NetworkView }>();
const emit = defineEmits<{ close: [] }>();
const page = usePage();
const proof = useProof(props.nodeId);
const heading = useTemplateRef<HTMLElement>('heading');
onMounted(() => heading.value?.focus());

const identity = computed((): Fact[] => {
  const leaf = proof.details.newest.value?.node.certificate;
  return [
    { term: 'Ed25519 key', text: inGroups(props.nodeId), mono: true },
    ...(leaf ? [{ term: 'Certificate', text: `valid until ${formatDateTime(leaf.notAfter)}` }] : []),
  ];
});
const connections = computed(() =>
  props.mesh.links
    .filter(({ from, to }) => from === props.nodeId || to === props.nodeId)
    .map((link) => ({
      peer: nameOf(props.view, link.from === props.nodeId ? link.to : link.from),
      text: describeLink(link, props.mesh),
    })),
);
const total = computed(() => props.mesh.attachments.get(props.nodeId)?.connections ?? 0);
</script>

<template>
  <section class="panel" aria-labelledby="proof-title" data-testid="proof" @keydown.esc.prevent="emit('close')">
    <header class="panel-head">
      <h2 id="proof-title" ref="heading" tabindex="-1"><ProvenName :name="nameOf(view, nodeId)" :proof="proof" /></h2>
      <span class="panel-actions">
        <a :href="page.addressOf(nodeId)" @click.exact.prevent="page.node = nodeId">Its page</a>
        <button type="button" class="link" @click="emit('close')">Close</button>
      </span>
    </header>
    <div class="panel-text body">
      <FactList :facts="identity" />
      <VerifiedBadge :proof="proof" is-in-graph />
      <ul aria-label="Connections">
        <li v-for="{ peer, text } in connections" :key="peer">
          {{ peer }} <span class="secondary">{{ text }}</span>
        </li>
        <li v-if="total > connections.length" class="secondary">
          The gateway knows {{ connections.length }} of its {{ total }} connections.
        </li>
      </ul>
    </div>
  </section>
</template>

<style scoped>
h2 {
  outline: none;
  overflow-wrap: anywhere;
}
.body {
  display: grid;
  gap: 8px;
}
</style>
