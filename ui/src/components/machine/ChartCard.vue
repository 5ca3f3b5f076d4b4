<script setup lang="ts">
/** Draws every chart of the web UI: its title, the values at the cursor, and the plot. */
import { computed, onBeforeUnmount, ref, useTemplateRef, watch } from 'vue';
import { useElementSize, useIntersectionObserver } from '@vueuse/core';
import { firstKnownMs, legendOf, type PlotContent } from '../../domain/chart-content.ts';
import { formatQuantity, formatSince } from '../../domain/format.ts';
import type { ChartAddress } from '../../domain/series-question.ts';
import { zoomedPeriod } from '../../domain/series.ts';
import type { Period } from '../../domain/view-history.ts';
import { usePage } from '../../stores/page.ts';
import MetricLink from '../metrics/MetricLink.vue';
import { TimePlot } from './time-plot.ts';

const props = defineProps<{
  content: PlotContent;
  /** Follows the title, such as `66.2 GiB free`. */
  note: string;
  /** Null: the newest values. */
  cursorMs: number | null;
  /** Takes the place of the plot while no line has a value. */
  emptyText?: string | undefined;
  /** Makes the title a link to this chart on the page "Metrics". */
  address?: ChartAddress | undefined;
  /** A large chart has the slot `legend` beside its plot. */
  isLarge?: boolean;
  /** The newest signed value of each line, which replaces the end of that line while the pointer is elsewhere. */
  signedNumbers?: readonly (number | null)[] | undefined;
}>();
const emit = defineEmits<{ point: [atMs: number | null]; zoom: [period: Period] }>();
const page = usePage();
const container = useTemplateRef<HTMLElement>('container');
const { width, height } = useElementSize(container);
const canDraw = document.createElement('canvas').getContext('2d') !== null;
const obstacle = computed(() => {
  if (!Number.isFinite(firstKnownMs(props.content))) return props.emptyText ?? 'No values are known for this period.';
  return canDraw ? null : 'This browser cannot draw charts.';
});

/** A machine may have a hundred charts: each is drawn when it comes near the window. */
const wasSeen = ref(false);
useIntersectionObserver(container, ([entry]) => (wasSeen.value ||= entry?.isIntersecting === true));

let plot: TimePlot | null = null;
let drawnForm = '';
watch(
  [() => props.content, () => page.colourScheme, width, height, wasSeen],
  () => {
    const { lines, isStacked } = props.content;
    const size = { width: Math.floor(width.value), height: Math.floor(height.value) };
    const isWanted = wasSeen.value && size.width > 0 && obstacle.value === null;
    const form = isWanted ? [page.colourScheme, isStacked, ...lines.map(({ colour }) => colour)].join() : '';
    if (form === drawnForm) {
      plot?.resize(size);
      plot?.show(props.content);
      return;
    }
    drawnForm = form;
    plot?.destroy();
    plot = null;
    if (!isWanted || container.value === null) return;
    plot = new TimePlot(container.value, size, props.content, {
      point: (atMs) => emit('point', atMs),
      zoom: ({ fromMs, toMs }) => emit('zoom', zoomedPeriod(fromMs, toMs)),
    });
  },
  { flush: 'post' },
);
onBeforeUnmount(() => plot?.destroy());

const legend = computed(() => {
  const { chart, period, forecasts } = props.content;
  const ofValues = legendOf(props.content, props.cursorMs).map(({ value, oldAtMs, ...entry }, i) => {
    const signed = props.cursorMs === null ? props.signedNumbers?.[i] : undefined;
    const quantity = formatQuantity(signed === undefined ? value : signed, chart.unit, chart.name);
    const note = oldAtMs === null ? '' : ` (last reported ${formatSince(oldAtMs, period.toMs)})`;
    return { ...entry, text: `${quantity}${note}`, isSigned: typeof signed === 'number' };
  });
  const ofForecasts = forecasts.map(({ colour, fullAtMs }) => ({
    label: 'forecast',
    colour,
    style: 'dotted',
    text: `full at ${formatSince(fullAtMs, period.toMs)}`,
    isSigned: false,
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
  <figure class="card" :class="{ large: isLarge }" tabindex="-1" data-testid="chart" :data-title="content.chart.title">
    <figcaption>
      <slot name="head">
        <span class="title"
          ><MetricLink v-if="address !== undefined" :address="address" title="Open in Metrics"
            ><strong>{{ content.chart.title }}</strong></MetricLink
          ><strong v-else>{{ content.chart.title }}</strong> <span class="muted">{{ note }}</span></span
        >
        <span class="legend small">
          <span v-for="({ label, colour, style, text, isSigned }, i) in legend" :key="i" class="entry"
            ><span class="key" :style="{ borderTop: `2px ${style} var(${colour})` }" /><span class="secondary">{{
              label
            }}</span>
            {{ text
            }}<span v-if="isSigned" class="good" title="From the newest signed record" data-testid="signed-number">
              ✓</span
            ></span
          >
        </span>
      </slot>
    </figcaption>
    <div class="drawing">
      <div class="frame">
        <div
          ref="container"
          class="plot"
          :role="obstacle === null ? 'img' : undefined"
          :aria-label="obstacle === null ? description : undefined"
          @mouseleave="emit('point', null)"
        />
        <p v-if="obstacle !== null" class="obstacle muted">{{ obstacle }}</p>
      </div>
      <div v-if="isLarge" class="side">
        <slot name="legend" />
        <p v-if="note !== ''" class="small muted">{{ note }}</p>
      </div>
    </div>
    <div class="foot" :class="{ small: !isLarge }">
      <slot name="proof">
        <p v-if="obstacle === null" class="small secondary" data-testid="unverified">curve not verified</p>
      </slot>
      <slot />
    </div>
  </figure>
</template>

<style scoped>
.card {
  display: flex;
  flex-direction: column;
  gap: 4px;
  min-width: 0;
  margin: 0;
  padding: 10px 0 2px;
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
figcaption,
.foot {
  padding: 0 12px;
  overflow-wrap: anywhere;
}
figcaption {
  flex: 1;
}
.title a {
  color: inherit;
  text-decoration-color: var(--border-strong);
  text-underline-offset: 3px;
}
.title a:hover {
  color: var(--accent);
}
.frame {
  position: relative;
  height: 132px;
}
.plot,
.obstacle {
  position: absolute;
  inset: 0;
}
.obstacle {
  display: grid;
  place-content: center;
  padding: 0 24px;
  text-align: center;
}
.large {
  gap: 12px;
  padding-block: 12px;
}
.large .drawing {
  display: grid;
  grid-template-columns: minmax(0, 1fr) clamp(300px, 26%, 420px);
}
.large .frame {
  height: clamp(240px, 100vh - 330px, 480px);
}
.side {
  padding: 0 16px 0 8px;
}
@media (max-width: 900px) {
  .large .drawing {
    grid-template-columns: minmax(0, 1fr);
  }
  .large .frame {
    height: 240px;
  }
  .side {
    padding: 0 12px;
  }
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
