<script setup lang="ts">
/** The metrics that match the search. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { refDebounced } from '@vueuse/core';
import { formatCount } from '../domain/format.ts';
import { addressOfQuestion, questionOfMatch } from '../domain/series-question.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import { useMetricList } from '../stores/series.ts';
import MetricLink from './metrics/MetricLink.vue';

const maxMetrics = 8;
const { memberNoun: noun } = useNetwork();
const page = usePage();
/** Each search for metrics asks all machines, so it waits until the user stops typing. */
const words = refDebounced(
  computed(() => page.search.trim()),
  400,
);
const isSettled = computed(() => words.value === page.search.trim() && words.value.length > 1);
const list = useMetricList(() => (isSettled.value ? words.value : null));

const metrics = computed(() =>
  (list.answer.value?.metrics ?? []).map((metric) => ({
    name: metric.name,
    title: printable(metric.title),
    address: addressOfQuestion(questionOfMatch(metric, words.value)),
    labels: printable(metric.labels.flatMap(({ values }) => (values.length <= 3 ? values : [])).join(', ')),
    machines: `${formatCount(metric.machines)} ${noun.value}${metric.machines === 1 ? '' : 's'}`,
  })),
);
</script>

<template>
  <p v-if="metrics.length === 0 && list.error.value !== null" class="panel padded failed" role="alert">
    The metrics could not be searched. {{ list.error.value }}
  </p>
  <section v-else-if="metrics.length > 0" class="panel padded" data-testid="matching-metrics">
    <h2>Matching metrics</h2>
    <ul class="entries">
      <li v-for="{ name, title, address, labels, machines } in metrics.slice(0, maxMetrics)" :key="name">
        <span class="what"
          ><MetricLink data-match :address="address">{{ title }}</MetricLink>
          <span class="secondary">&nbsp;{{ labels }}</span></span
        >
        <span class="secondary">{{ machines }}</span>
      </li>
      <li v-if="metrics.length > maxMetrics" class="secondary">
        {{ formatCount(metrics.length - maxMetrics) }} more match. Add a word to the search.
      </li>
    </ul>
  </section>
</template>
