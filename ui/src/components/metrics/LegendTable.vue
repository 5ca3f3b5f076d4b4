<script setup lang="ts">
/** The legend of a large chart: each line with its value at the cursor, and with its change or its mean. */
import { computed } from 'vue';
import { legendOf, type PlotContent } from '../../domain/chart-content.ts';
import { formatQuantity, formatSince } from '../../domain/format.ts';
import {
  changeOf,
  type DatedSeries,
  describeLastStep,
  lastKnownStepOf,
  summarize,
  summaryKindOf,
} from '../../domain/series-plot.ts';
import { pageTimeMs } from '../../stores/clock.ts';

const props = defineProps<{ content: PlotContent; cursorMs: number | null; dated: DatedSeries }>();
const summary = computed(() => summaryKindOf(props.dated.response));

const rows = computed(() => {
  const { chart, lines } = props.content;
  const { response, fromMs } = props.dated;
  const lastStep = lastKnownStepOf(response);
  const format = (value: number | null): string => formatQuantity(value, chart.unit, chart.name);
  return legendOf(props.content, props.cursorMs).map(({ label, colour, value }, i) => {
    const values = lines[i]?.values ?? [];
    const total = summary.value === 'Change' ? changeOf(values, response) : summarize(values, summary.value);
    const sign = summary.value === 'Change' && total !== null && total > 0 ? '+' : '';
    const ownStep = values.findLastIndex((one) => one !== null);
    const endsEarly = props.cursorMs === null && ownStep >= 0 && ownStep < lastStep;
    const note = endsEarly
      ? `until ${formatSince(fromMs + 1_000 * response.stepSeconds * (ownStep + 1), pageTimeMs())}`
      : '';
    return { label, colour, note, value: format(value), total: i < lines.length ? sign + format(total) : '' };
  });
});
</script>

<template>
  <table class="ruled" data-testid="legend">
    <thead>
      <tr>
        <th scope="col"><span class="visually-hidden">Line</span></th>
        <th scope="col" class="moment">
          {{ cursorMs === null ? describeLastStep(dated, pageTimeMs()) : `At ${formatSince(cursorMs, pageTimeMs())}` }}
        </th>
        <th scope="col" class="secondary" title="Over the whole range">{{ summary }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="({ label, colour, note, value, total }, i) in rows" :key="i" :data-line="label">
        <th scope="row">
          <span class="key" :style="{ background: `var(${colour})` }" />{{ label }}
          <span v-if="note !== ''" class="small secondary">{{ note }}</span>
        </th>
        <td>{{ value }}</td>
        <td class="secondary">{{ total }}</td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
th,
td {
  padding: 5px 0 5px 12px;
  text-align: right;
  white-space: nowrap;
}
.moment {
  min-width: 9em;
  font-weight: 600;
  white-space: normal;
}
th:first-child {
  width: 100%;
  padding-left: 0;
  text-align: left;
  white-space: normal;
  overflow-wrap: anywhere;
}
.key {
  display: inline-block;
  width: 10px;
  height: 10px;
  margin-right: 8px;
  border-radius: 2px;
}
</style>
