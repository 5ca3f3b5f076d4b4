<script setup lang="ts">
/** The gossip on a page of its own, with the answers about its connections, and the measured arrivals as a table. */
import { computed, defineAsyncComponent, ref, watch } from 'vue';
import { compareNames } from '@starling/contract';
import { answersOf } from '../../domain/mesh-answers.ts';
import { nameOf } from '../../domain/network-view.ts';
import { delayText, maxReporters } from '../../domain/spread.ts';
import { useMesh } from '../../stores/mesh.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { steadyComputed } from '../../stores/steady.ts';
import { useTrace } from '../../stores/trace.ts';
import MetricMenu from '../MetricMenu.vue';
import GossipPanel from './GossipPanel.vue';
import ReachCurve from './ReachCurve.vue';

/** The code that verifies records is loaded with the first click on a machine. */
const MachineProof = defineAsyncComponent(() => import('./MachineProof.vue'));

const network = useNetwork();
const page = usePage();
const { memberNoun: noun, memberTitle } = network;
const { mesh, unaskedCount } = useMesh(() => (network.view.value?.nodes.size ?? 0) > 1);
const answers = computed(() => (mesh.value && network.view.value ? answersOf(mesh.value, network.view.value) : []));

const selected = ref<string | null>(null);
/** The element that gets the focus back when the selected machine is closed. */
let opener: Element | null = null;
function select(id: string | null): void {
  selected.value = id;
  if (id !== null) opener = document.activeElement;
  else if (opener instanceof HTMLElement) opener.focus();
}

const origin = ref('');
const { trace, others, sentence } = useTrace(() => origin.value || null);
const nameOfNode = (id: string | null): string =>
  id === null || network.newest.value === null ? 'unknown' : nameOf(network.newest.value, id);
const signers = steadyComputed(() =>
  [...(network.newest.value?.nodes.values() ?? [])]
    .flatMap(({ node: { id, state } }) => (state === 'alive' ? { id, name: nameOfNode(id) } : []))
    .sort(compareNames),
);
watch(signers, (now) => {
  if (!now.some(({ id }) => id === origin.value)) origin.value = '';
});
const rows = computed(() => [
  ...(trace.value?.arrivals ?? []).map(({ node, via, delaySeconds, hops }) => ({
    node,
    cells: [delayText(delaySeconds), nameOfNode(via), String(hops)],
  })),
  ...(trace.value?.unreported ?? []).map((node) => ({ node, cells: ['no report', '', ''] })),
]);
</script>

<template>
  <article class="network">
    <h1 class="visually-hidden">Network</h1>
    <GossipPanel
      :trace="trace"
      :sentence="sentence"
      :mesh="mesh"
      :others="others"
      :unasked-count="unaskedCount"
      :selected="selected"
      is-full-page
      @select="select"
    >
      <MetricMenu :title="`Show on each ${noun}`" noun="value" />
    </GossipPanel>
    <div class="stack">
      <MachineProof
        v-if="selected !== null && mesh !== null && network.view.value?.nodes.has(selected)"
        :key="selected"
        :node-id="selected"
        :mesh="mesh"
        :view="network.view.value"
        @close="select(null)"
      />
      <section v-if="answers.length > 0" class="panel" aria-labelledby="answers-title">
        <header class="panel-head"><h2 id="answers-title">Connections</h2></header>
        <ul class="panel-text stack answers" data-testid="answers">
          <li v-for="{ text, isWarning } in answers" :key="text" :class="{ warning: isWarning }">{{ text }}</li>
        </ul>
      </section>
      <section v-if="signers.length > 1" class="panel" aria-labelledby="arrivals-title">
        <header class="panel-head">
          <h2 id="arrivals-title">Arrivals</h2>
          <label class="panel-actions secondary">
            Signed by
            <select v-model="origin" class="field" @change="page.isPaused = false">
              <option value="">each {{ noun }} in turn</option>
              <option v-for="{ id, name } in signers" :key="id" :value="id">{{ name }}</option>
            </select>
          </label>
        </header>
        <template v-if="trace !== null">
          <ReachCurve :trace="trace" :others="others" />
          <table class="ruled" data-testid="arrivals" :data-origin="nameOfNode(trace.origin)">
            <thead class="small secondary">
              <tr>
                <th v-for="title in [memberTitle, 'Delay', 'From', 'Hops']" :key="title" scope="col">{{ title }}</th>
              </tr>
            </thead>
            <tbody>
              <tr v-for="{ node, cells } in rows" :key="node" :data-arrival="nameOfNode(node)">
                <th scope="row" :title="nameOfNode(node)">{{ nameOfNode(node) }}</th>
                <td v-for="(cell, index) in cells" :key="index" :title="cell">{{ cell }}</td>
              </tr>
            </tbody>
          </table>
        </template>
        <p class="panel-text small secondary">
          A delay is the time that the record waited on each {{ noun }}, plus half the round trip of each connection.
          <template v-if="signers.length > maxReporters">About {{ maxReporters }} random {{ noun }}s report.</template>
        </p>
      </section>
    </div>
  </article>
</template>

<style scoped>
.network {
  display: grid;
  grid-template-columns: minmax(0, 1fr) clamp(340px, 32%, 520px);
  align-items: start;
  gap: 12px;
  padding: 12px 16px;
}
.answers {
  gap: 4px;
}
select {
  max-width: 230px;
}
table {
  width: calc(100% - 32px);
  margin: 0 16px 8px;
}
tbody {
  font-size: var(--font-size-small);
  white-space: nowrap;
}
tbody :is(th, td:nth-child(3)) {
  width: 45%;
  max-width: 0;
  overflow: hidden;
  text-overflow: ellipsis;
}
@media (max-width: 900px) {
  .network {
    grid-template-columns: minmax(0, 1fr);
    padding: 8px;
  }
}
</style>
