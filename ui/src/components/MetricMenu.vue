<script setup lang="ts">
/** Chooses the value that the graph or the map shows of each member: a few useful values, and a search for the rest. */
import { computed, ref } from 'vue';
import { DropdownMenuFilter } from 'reka-ui';
import { printedUnit } from '../domain/format.ts';
import { offeredMetrics } from '../domain/metric-menu.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import ChoiceMenu from './ChoiceMenu.vue';

/** `noun` stands in front of the chosen metric. */
defineProps<{ title: string; noun: string }>();
const { metrics, metric } = useNetwork();
const page = usePage();
const search = ref('');
const choices = computed(() =>
  offeredMetrics(metrics.value, metric.value?.id ?? '', search.value).map(({ id, name, title, unit }) => ({
    value: id,
    text: title,
    note: printedUnit(unit, name),
  })),
);
</script>

<template>
  <ChoiceMenu
    v-if="metric !== null"
    label="Choose a metric"
    :title="title"
    :choices="choices"
    :selected="metric.id"
    @choose="(id) => (page.metric = id)"
    @open="search = ''"
  >
    <span class="secondary">{{ noun }}</span> <span class="truncate">{{ metric.title }}</span>
    <template #search>
      <DropdownMenuFilter
        v-model="search"
        class="field search"
        placeholder="Search all values"
        aria-label="Search all values"
        auto-focus
      />
      <p v-if="choices.length === 0" class="menu-title secondary">No value matches.</p>
    </template>
  </ChoiceMenu>
</template>

<style scoped>
.search {
  width: 100%;
  margin-bottom: 4px;
}
</style>
