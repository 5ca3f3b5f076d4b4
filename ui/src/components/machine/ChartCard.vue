<script setup lang="ts">
/** One chart: its title, the values at the cursor, and the plot. */
import { computed, onBeforeUnmount, ref, useTemplateRef, watch } from 'vue';
import { useElementSize, useIntersectionObserver } from '@vueuse/core';
import { legendOf, type PlotContent } from '../../domain/chart-content.js';
import { formatQuantity, formatSince } from '../../domain/format.js';
import type { Period } from '../../domain/view-history.js';
import { usePage } from '../../stores/page.js';
import { plotHeight, TimePlot } from './time-plot.js';

const props = defineProps<{
  content: PlotContent;
  /** Follows the title, such as `66.2 GiB free`. */
  note: string;
  /** Null: the newest values. */
  cursorMs: number | null;
}>();
const emit = defineEmits<{ point: [atMs: number | null]; zoom: [period: Period] }>();
const page = usePage();
const container = useTemplateRef<HTMLElement>('container');
const { width } = useElementSize(container);

/** A machine may have a hundred charts: each is drawn when it comes near the window. */
const wasSeen = ref(false);
useIntersectionObserver(container, ([entry]) => (wasSeen.value ||= entry?.isIntersecting === true));

let plot: TimePlot | null = null;
let drawnForm = '';
watch(
  [() => props.content, () => page.colourScheme, width, wasSeen],
  () => {
    const isWanted = wasSeen.value && width.value > 0;
    const form = isWanted ? `${page.colourScheme} ${props.content.lines.map(({ label }) => label).join()}` : '';
    if (form === drawnForm) {
      plot?.resize(Math.floor(width.value));
      plot?.show(props.content);
      return;
    }
    drawnForm = form;
    plot?.destroy();
    plot = null;
    if (!isWanted || container.value === null) return;
    plot = new TimePlot(container.value, Math.floor(width.value), props.content, {
      point: (atMs) => emit('point', atMs),
      zoom: (period) => emit('zoom', period),
    });
  },
  { flush: 'post' },
);
onBeforeUnmount(() => plot?.destroy());

const legend = computed(() => {
  const { chart, period, forecasts } = props.content;
  const ofValues = legendOf(props.content, props.cursorMs).map(({ value, oldAtMs, ...entry }) => {
    const quantity = formatQuantity(value, chart.unit, chart.name);
    const note = oldAtMs === null ? '' : ` (last reported ${formatSince(oldAtMs, period.toMs)})`;
    return { ...entry, text: `${quantity}${note}` };
  });
  const ofForecasts = forecasts.map(({ colour, fullAtMs }) => ({
    label: 'forecast',
    colour,
    style: 'dotted',
    text: `full at ${formatSince(fullAtMs, period.toMs)}`,
  }));
  return [...ofValues, ...ofForecasts];
});

const description = computed(() => {
  const { chart, lines } = props.content;
  const ranges = lines.map(({ label, values }) => {
    const known = values.filter((value) => value !== null);
    const [low, high] = [Math.min(...known), Math.max(...known)].map((one) =>
      formatQuantity(one, chart.unit, chart.name),
    );
    return `${label} from ${low} to ${high}`;
  });
  return `${chart.title}: ${ranges.join(', ')}`;
});
</script>

<template>
  <figure class="card" tabindex="-1" data-testid="chart" :data-title="content.chart.title">
    <figcaption>
      <span class="title"
        ><strong>{{ content.chart.title }}</strong> <span class="muted">{{ note }}</span></span
      >
      <span class="legend small">
        <span v-for="({ label, colour, style, text }, i) in legend" :key="i" class="entry"
          ><span class="key" :style="{ borderTop: `2px ${style} var(${colour})` }" /><span class="secondary">{{
            label
          }}</span>
          {{ text }}</span
        >
      </span>
    </figcaption>
    <div
      ref="container"
      role="img"
      :aria-label="description"
      :style="{ height: `${plotHeight}px` }"
      @mouseleave="emit('point', null)"
    />
  </figure>
</template>

<style scoped>
.card {
  display: flex;
  flex-direction: column;
  justify-content: space-between;
  gap: 4px;
  min-width: 0;
  margin: 0;
  padding: 10px 0 6px;
  overflow: hidden;
  border: 1px solid var(--border);
  border-radius: 6px;
  background: var(--surface);
  scroll-margin: 56px;
}
.card:focus {
  outline: 2px solid var(--accent);
}
.legend {
  display: flex;
  flex-wrap: wrap;
  gap: 0 12px;
}
figcaption {
  padding: 0 12px;
  overflow-wrap: anywhere;
}
.key {
  display: inline-block;
  width: 10px;
  margin-right: 4px;
  vertical-align: 3px;
}
.card :deep(.u-select) {
  background: color-mix(in srgb, var(--accent) 18%, transparent);
}
.card :deep(.u-cursor-x) {
  border-right: 1px solid var(--edge);
}
</style>
