<script setup lang="ts">
/** All values of one node, in groups. Counters are shown as rates. */
import { computed } from 'vue';
import { formatMetric, formatQuantity } from '../../domain/format.ts';
import { shownMetric } from '../../domain/metric-choice.ts';
import { groupMetrics } from '../../domain/metric-groups.ts';
import type { KnownNode } from '../../domain/network-view.ts';
import { isDown } from '../../domain/node-state.ts';
import { markOfValue } from '../../domain/proof-text.ts';
import { useChosenProof } from '../../stores/chosen-proof.ts';
import { useNetwork } from '../../stores/network.ts';
import type { NodeDetails } from '../../stores/node-detail.ts';
import { usePage } from '../../stores/page.ts';
import AlteredMark from './AlteredMark.vue';

/** `known` has the main metrics, for the past and until the details are there. */
const props = defineProps<{ known: KnownNode; details: NodeDetails }>();
const network = useNetwork();
const page = usePage();
const proof = useChosenProof().of(props.known.node.id);

/** As many as a node can report, in both groups (limits.maxMetrics). */
const maxRows = 256;
/** The page states these in words. */
const described = ['starling.source.unmeasured', 'starling.system.info'];

const groups = computed(() => {
  const detail = props.details.detail.value;
  const { node, readings } = detail ?? props.known;
  const definitions = detail?.metrics ?? network.view.value?.metrics;
  const lines = [...readings].slice(0, maxRows).flatMap(([id, value]) => {
    const definition = definitions?.get(id);
    // A node that is gone has no rates.
    if (definition === undefined || (value === null && isDown(node.state))) return [];
    const { name, title, unit } = shownMetric(id, definition);
    const total =
      definition.type === 'counter' ? `Total: ${formatQuantity(node.values[id], definition.unit, name)}` : '';
    const quantity = formatMetric(value, unit, name);
    return described.includes(name)
      ? []
      : [{ id, name, title, quantity, total, altered: proof?.alterationOf(definition) }];
  });
  return groupMetrics(lines);
});
</script>

<template>
  <div class="groups">
    <section v-for="group in groups" :key="group.title" :aria-label="group.title">
      <h2 class="secondary">{{ group.title }}</h2>
      <ul>
        <li v-for="line in group.metrics" :key="line.id">
          <button
            type="button"
            class="metric"
            :title="`${line.id}: chart it for the whole network`"
            @click="page.showChart({ metric: line.id })"
          >
            <span>{{ line.title }} <AlteredMark v-if="line.altered" :text="markOfValue(line.altered)" /></span>
            <span class="value" :title="line.total || undefined"
              >{{ line.quantity.number }}<span class="unit">{{ line.quantity.unit }}</span></span
            >
          </button>
        </li>
      </ul>
    </section>
  </div>
</template>

<style scoped>
.groups {
  columns: 320px;
  column-gap: 40px;
  margin-top: 8px;
}
section {
  padding-bottom: 16px;
  break-inside: avoid;
}
.metric {
  display: flex;
  justify-content: space-between;
  gap: 16px;
  width: 100%;
  padding: 2px 0;
  text-align: left;
}
.metric:hover {
  color: var(--accent);
}
.value {
  white-space: nowrap;
}
</style>
