<script setup lang="ts">
/** What the symbols of the graph mean. The legend lists only the symbols that are drawn. */
import { computed } from 'vue';
import { formatCount, formatSpan } from '../../domain/format.js';
import type { Mesh } from '../../domain/mesh.js';
import { useNetwork } from '../../stores/network.js';
import { usePage } from '../../stores/page.js';

/** `delaySeconds`: the usual age of a record on arrival; null before the first one. */
const props = defineProps<{ mesh: Mesh; reporters: number; delaySeconds: number | null }>();
const network = useNetwork();
const page = usePage();

const entries = computed(() => {
  if (page.pastMs !== null) return [{ kind: 'link', text: 'past connections are not recorded' }];
  if (props.reporters === 0) return [{ kind: 'link', text: 'asking the nodes for their connections ...' }];
  const { connections, edges } = props.mesh;
  const alive = [...(network.view.value?.nodes.values() ?? [])].filter(({ node }) => node.state === 'alive').length;
  const source =
    props.reporters < alive ? `, from asking ${formatCount(props.reporters)} of ${formatCount(alive)} nodes` : '';
  const delay = props.delaySeconds === null ? '' : `, ${formatSpan(props.delaySeconds)} old`;
  const all = [
    { kind: 'link', text: `${formatCount(connections)} ${connections === 1 ? 'connection' : 'connections'}${source}` },
    { kind: 'bad', text: 'bad link' },
    { kind: 'route', text: 'route of records' },
    { kind: 'record', text: `records reach ${network.fromName.value}${delay}` },
  ];
  return all.filter(({ kind }) => kind === 'link' || kind === 'record' || edges.some((edge) => edge.kind === kind));
});
</script>

<template>
  <ul class="legend small secondary" aria-label="Legend" data-testid="graph-legend">
    <li v-for="{ kind, text } in entries" :key="kind">
      <svg viewBox="0 0 16 8" width="16" height="8" aria-hidden="true">
        <path :d="kind === 'record' ? 'M10 4h0' : 'M0 4h16'" :class="`line-${kind}`" />
      </svg>
      {{ text }}
    </li>
  </ul>
</template>

<style scoped>
.legend {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  gap: 0 16px;
}
path {
  stroke: var(--edge);
}
.line-bad {
  stroke: var(--suspect);
  stroke-width: 2;
}
.line-route {
  stroke-dasharray: 1.5 3;
}
.line-record {
  stroke: var(--particle);
  stroke-width: 5;
  stroke-linecap: round;
}
</style>
