<script setup lang="ts">
/** The colour scale of the nodes. */
import { computed } from 'vue';
import { colourAt } from '../domain/colour-scale.ts';
import { formatQuantity } from '../domain/format.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';

const network = useNetwork();
const page = usePage();

const legend = computed(() => {
  const metric = network.metric.value;
  if (metric === null) return null;
  const colours = Array.from({ length: 13 }, (_, i) => colourAt(i / 12, page.colourScheme));
  const { low, high } = network.scale.value;
  return {
    title: metric.title,
    low: formatQuantity(low, metric.unit, metric.name),
    high: formatQuantity(high, metric.unit, metric.name),
    background: `linear-gradient(to right, ${colours.join(', ')})`,
  };
});
</script>

<template>
  <p v-if="legend !== null" class="legend secondary">
    {{ legend.title }} {{ legend.low }} <span class="scale" :style="{ background: legend.background }" />
    {{ legend.high }}
  </p>
</template>

<style scoped>
.legend {
  flex: none;
  white-space: nowrap;
}
.scale {
  display: inline-block;
  width: 96px;
  height: 8px;
  margin: 0 4px;
  border-radius: 2px;
}
</style>
