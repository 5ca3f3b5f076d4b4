<script setup lang="ts">
/** Problems and events over time. It is also a slider that selects the time to show. */
import { computed, ref, useTemplateRef } from 'vue';
import { useElementSize } from '@vueuse/core';
import { formatSince, formatSpan, formatTimeOfDay } from '../domain/format.ts';
import { gapsBetween, ticksBetween } from '../domain/time-axis.ts';
import { layOutTimeline } from '../domain/timeline-layout.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import SeverityIcon from './SeverityIcon.vue';

/** `isThin`: one line, without texts. */
const props = defineProps<{ spanMs: number; isThin: boolean }>();
/** The user clicked on this entry. */
const emit = defineEmits<{ open: [key: string] }>();
const network = useNetwork();
const page = usePage();
const chart = useTemplateRef<HTMLElement>('chart');
const { width } = useElementSize(chart);

/** A position this close to the end selects the live view, pixels. */
const liveMargin = 6;
/** Room for the text of a bar, pixels. */
const labelWidth = 220;
/** A time closer to the end than this would be cut off, pixels. */
const tickWidth = 40;
/** The parts of the span by which the keys move. */
const keySteps: Readonly<Record<string, number>> = {
  ArrowLeft: -1 / 60,
  ArrowDown: -1 / 60,
  ArrowRight: 1 / 60,
  ArrowUp: 1 / 60,
  PageDown: -1 / 6,
  PageUp: 1 / 6,
};
/** Movement that makes a click a drag, pixels. */
const minDrag = 4;
/** Where the pointer went down, and on which entry; null while it is up. */
const pressed = ref<{ readonly x: number; readonly entry: string | null } | null>(null);

/** Moves by about a pixel, so that a long span is not drawn anew with each tick of the clock. */
const endMs = computed(() => {
  const step = Math.max(500, props.spanMs / 1_000);
  return Math.ceil(network.nowMs.value / step) * step;
});
const startMs = computed(() => endMs.value - props.spanMs);
const percent = (part: number) => `${(part * 100).toFixed(2)}%`;
const placeOf = (atMs: number) => percent((atMs - startMs.value) / props.spanMs);

const drawn = computed(() =>
  layOutTimeline(
    network.entries.value,
    startMs.value,
    endMs.value,
    props.isThin ? 0 : Math.min(0.6, labelWidth / Math.max(1, width.value)),
  ),
);
const ticks = computed(() =>
  ticksBetween(
    startMs.value,
    endMs.value - (props.spanMs * tickWidth) / Math.max(2 * tickWidth, width.value),
    new Date(endMs.value).getTimezoneOffset() * 60_000,
  ),
);
const gaps = computed(() => gapsBetween(network.past.known(), startMs.value, endMs.value));
/** Whether the events of the whole span are known. */
const isSpanKnown = computed(() => network.entries.value.some(({ fromMs }) => fromMs <= startMs.value));
const cursor = computed(() =>
  page.pastMs === null ? null : Math.min(1, Math.max(0, (page.pastMs - startMs.value) / props.spanMs)),
);

function selectTimeAt(event: PointerEvent) {
  const box = chart.value?.getBoundingClientRect();
  if (box === undefined || box.width === 0) return;
  const part = Math.max(0, (event.clientX - box.left) / box.width);
  page.pastMs = box.right - event.clientX < liveMargin ? null : startMs.value + part * props.spanMs;
}

function onDown(event: PointerEvent) {
  const target = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-entry]') : null;
  pressed.value = { x: event.clientX, entry: target?.dataset['entry'] ?? null };
  chart.value?.setPointerCapture(event.pointerId);
  if (target === null) selectTimeAt(event);
}

function onMove(event: PointerEvent) {
  if (pressed.value === null) return;
  if (pressed.value.entry !== null && Math.abs(event.clientX - pressed.value.x) < minDrag) return;
  pressed.value = { ...pressed.value, entry: null };
  selectTimeAt(event);
}

function onUp() {
  const entry = pressed.value?.entry ?? null;
  pressed.value = null;
  if (entry !== null) emit('open', entry);
}

/** Stops where data begins, so that one more step is needed to leave it. */
function step(part: number) {
  const fromMs = page.pastMs ?? network.nowMs.value;
  const toMs = Math.max(startMs.value, fromMs + part * props.spanMs);
  const isCrossed = (edgeMs: number) =>
    part < 0 ? edgeMs < fromMs - 1_000 && edgeMs > toMs : edgeMs > fromMs && edgeMs < toMs;
  const edges = network.past.starts().map((atMs) => Math.ceil(atMs / 1_000) * 1_000);
  const edgeMs = edges.find(isCrossed);
  if (edgeMs !== undefined) page.pastMs = edgeMs;
  else page.pastMs = toMs >= network.nowMs.value - 1_000 ? null : toMs;
}

function onKey(event: KeyboardEvent) {
  const part = keySteps[event.key];
  if (part !== undefined) step(part);
  else if (event.key === 'End') page.pastMs = null;
  else if (event.key === 'Home') page.pastMs = startMs.value;
  else return;
  event.preventDefault();
}

const secondsBack = computed(() =>
  page.pastMs === null ? 0 : Math.max(0, Math.round((network.nowMs.value - page.pastMs) / 1_000)),
);
const valueText = computed(() =>
  page.pastMs === null ? 'live' : `${formatTimeOfDay(page.pastMs)}, ${formatSpan(secondsBack.value)} ago`,
);
</script>

<template>
  <div
    ref="chart"
    class="chart"
    :class="{ thin: isThin }"
    role="slider"
    tabindex="0"
    aria-label="Time shown"
    :aria-valuemin="-spanMs / 1_000"
    aria-valuemax="0"
    :aria-valuenow="-Math.min(secondsBack, spanMs / 1_000)"
    :aria-valuetext="valueText"
    @pointerdown.left="onDown"
    @pointermove="onMove"
    @pointerup="onUp"
    @pointercancel="pressed = null"
    @keydown="onKey"
  >
    <div
      v-for="gap in gaps"
      :key="gap.fromMs"
      class="gap"
      :style="{ left: placeOf(gap.fromMs), right: percent((endMs - gap.toMs) / spanMs) }"
    />
    <span v-for="atMs in ticks" :key="atMs" class="tick small secondary" :style="{ left: placeOf(atMs) }">{{
      formatSince(atMs, atMs)
    }}</span>
    <p
      v-if="drawn.bars.length === 0 && isSpanKnown && !isThin && !network.isTelemetryOnly.value"
      class="quiet small secondary"
    >
      No problems in this period
    </p>
    <div
      v-for="{ entry, at } in drawn.marks"
      :key="entry.key"
      class="mark"
      :data-entry="entry.key"
      :style="{ left: percent(at) }"
      :title="`${formatTimeOfDay(entry.fromMs)} ${entry.text}`"
    >
      <SeverityIcon :severity="entry.severity" />
    </div>
    <div
      v-for="{ entry, lane, start, end, label } in drawn.bars"
      :key="entry.key"
      class="bar small"
      :class="[entry.severity, label, { earlier: entry.fromMs < startMs }]"
      :data-entry="entry.key"
      :style="{ '--lane': lane, left: percent(start), width: percent(end - start) }"
      :title="`${formatTimeOfDay(entry.fromMs)} ${entry.text}`"
    >
      <span v-if="!isThin" class="label"
        ><SeverityIcon :severity="entry.severity" /><span class="truncate">{{ entry.text }}</span></span
      >
    </div>
    <div v-if="cursor !== null && page.pastMs !== null" class="later" :style="{ left: percent(cursor) }">
      <span class="cursor-time small" :class="{ before: cursor > 0.8 }">{{ formatTimeOfDay(page.pastMs) }}</span>
    </div>
  </div>
</template>

<style scoped>
.chart {
  position: relative;
  height: 84px;
  overflow: hidden;
  border-block: 1px solid var(--border);
  background: var(--surface);
  cursor: ew-resize;
  touch-action: pan-y;
  user-select: none;
}
.chart:focus-visible {
  outline-offset: -2px;
}
.chart > * {
  position: absolute;
}
.gap {
  inset-block: 0;
  background: repeating-linear-gradient(-45deg, var(--border) 0 1px, transparent 1px 6px);
}
.tick {
  inset-block: 0;
  padding-left: 4px;
  border-left: 1px solid var(--border-strong);
}
.quiet {
  top: 34px;
  left: 50%;
  padding: 0 8px;
  background: var(--surface);
  transform: translateX(-50%);
}
.mark,
.bar {
  cursor: pointer;
}
.mark {
  bottom: 2px;
  display: flex;
  margin-left: -5px;
}
.bar {
  --color: var(--text-muted);
  top: calc(17px + var(--lane) * 18px);
  height: 16px;
  min-width: 3px;
  border-left: 3px solid var(--color);
  background: color-mix(in srgb, var(--color) 22%, var(--surface));
}
.bar.earlier {
  border-left: 0;
}
.bar.critical {
  --color: var(--failed);
}
.bar.warning {
  --color: var(--suspect);
}
.label {
  position: absolute;
  inset: 0;
  display: flex;
  align-items: center;
  gap: 4px;
  padding: 0 4px;
  color: var(--text);
}
.label svg {
  flex: none;
}
.after .label,
.before .label {
  width: max-content;
  max-width: 220px;
  background: var(--surface);
}
.after .label {
  left: 100%;
}
.before .label {
  right: calc(100% + 3px);
  left: auto;
}
.thin {
  height: 32px;
  border-block: 0;
  background: none;
}
.thin .tick {
  border-color: var(--border);
}
.thin .bar {
  top: calc(17px + var(--lane) * 5px);
  height: 4px;
  background: var(--color);
}
.later {
  inset-block: 0;
  right: 0;
  border-left: 2px solid var(--accent);
  background: color-mix(in srgb, var(--accent) 14%, transparent);
}
.cursor-time {
  position: absolute;
  top: 0;
  left: 0;
  padding: 0 4px;
  background: var(--accent);
  color: var(--surface);
}
.cursor-time.before {
  right: 100%;
  left: auto;
}
</style>
