<script setup lang="ts">
/** What happened, and when: a chart with a slider, and the list of events below it. Folded, it is one line. */
import { computed, nextTick, ref, useTemplateRef } from 'vue';
import { useClipboard } from '@vueuse/core';
import { formatCount, formatSince, formatTimeOfDay } from '../domain/format.ts';
import { fittingSpan, type TimeSpan, timeSpanNames, timeSpans } from '../domain/time-axis.ts';
import { describeEnd, type EntryItem, type TimelineEntry } from '../domain/timeline-entries.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import ChoiceMenu from './ChoiceMenu.vue';
import SeverityIcon from './SeverityIcon.vue';
import TimelineChart from './TimelineChart.vue';

const network = useNetwork();
const page = usePage();
const { copy, copied } = useClipboard({ legacy: true });

const maxRows = 100;
const automatic = 'automatic';
const choices = [
  { value: automatic, text: 'Automatic' },
  ...timeSpanNames.map((name) => ({ value: name, text: `Last ${timeSpans[name].text}` })),
];

const entries = computed(() => {
  const oldestMs = network.nowMs.value - timeSpans['24h'].ms;
  const known = network.entries.value.filter(
    ({ fromMs, untilMs }) => fromMs <= network.shownMs.value + 1_000 && (untilMs ?? network.nowMs.value) >= oldestMs,
  );
  const routine = known.filter(({ isRoutine }) => isRoutine);
  return [...known.filter(({ isRoutine }) => !isRoutine).slice(0, maxRows), ...routine];
});
/** Wide enough for all problems, or for all events if there is no problem. Also includes the selected past time. */
const span = computed<TimeSpan>(() => {
  if (page.span !== null) return page.span;
  const problems = network.entries.value.filter(({ isProblem }) => isProblem);
  const times = (problems.length > 0 ? problems : network.entries.value).map(({ fromMs }) => fromMs);
  return fittingSpan(page.pastMs === null ? times : [...times, page.pastMs], network.nowMs.value);
});

/** The timeline is folded at first, because the cards already state every present problem. */
const isOpen = ref(false);

/** The time of day, or the date if that was more than a day ago. */
function timeText({ isRoutine, fromMs }: TimelineEntry): string {
  return isRoutine ? '' : (formatSince(fromMs, network.nowMs.value).split(' ')[0] ?? '');
}

const hasPage = ({ node, problem }: EntryItem): boolean => node !== null || problem !== null;

function show({ node, problem }: EntryItem): void {
  if (problem?.page) page.showPage(null, problem.page);
  else if (node !== null) page.node = node;
}

const opened = ref<string | null>(null);
function open({ key, items: [first, ...others] }: TimelineEntry) {
  if (others.length > 0) opened.value = opened.value === key ? null : key;
  else if (first !== undefined) show(first);
}

const list = useTemplateRef('list');
async function openFromChart(key: string) {
  isOpen.value = true;
  const index = entries.value.findIndex((entry) => entry.key === key);
  const entry = entries.value[index];
  if (entry !== undefined && opened.value !== key) open(entry);
  await nextTick();
  list.value?.children[index]?.scrollIntoView({ block: 'nearest' });
}
</script>

<template>
  <section class="timeline" :class="isOpen ? 'open' : 'folded'" aria-label="Timeline">
    <header class="head">
      <h2>
        <button type="button" class="fold" :aria-expanded="isOpen" @click="isOpen = !isOpen">
          <span class="muted" aria-hidden="true">{{ isOpen ? '▾' : '▸' }}</span> Timeline
        </button>
      </h2>
      <ChoiceMenu
        label="Span of the timeline"
        title="Show the"
        :choices="choices"
        :selected="page.span ?? automatic"
        @choose="(value) => (page.span = timeSpanNames.find((name) => name === value) ?? null)"
      >
        last {{ timeSpans[span].text }}
      </ChoiceMenu>
      <span v-if="isOpen" class="legend small secondary"><span class="hatched" /> no values recorded</span>
      <template v-if="page.pastMs !== null">
        <button type="button" class="button" @click="copy(page.address())">
          {{ copied ? 'Copied' : 'Copy link' }}
        </button>
        <button type="button" class="button live" @click="page.pastMs = null">Live</button>
      </template>
    </header>
    <TimelineChart :span-ms="timeSpans[span].ms" :is-thin="!isOpen" @open="openFromChart" />
    <ol v-if="isOpen" ref="list" class="entries" aria-label="Events, newest first">
      <li v-for="entry in entries" :key="entry.key" data-testid="event-row" :data-severity="entry.severity">
        <button
          type="button"
          class="entry"
          :disabled="entry.items.length === 1 && !entry.items.some(hasPage)"
          :aria-expanded="entry.items.length > 1 ? opened === entry.key : undefined"
          @click="open(entry)"
        >
          <time class="muted" :datetime="new Date(entry.fromMs).toISOString()">{{ timeText(entry) }}</time>
          <SeverityIcon :severity="entry.severity" />
          <span class="text truncate"
            >{{ entry.text }} <span class="secondary">{{ describeEnd(entry) }}</span></span
          >
        </button>
        <ol v-if="opened === entry.key" class="items">
          <li v-for="item in entry.items.slice(-maxRows)" :key="item.key">
            <time class="muted">{{ formatTimeOfDay(item.atMs) }}</time>
            <button v-if="hasPage(item)" type="button" class="link" @click="show(item)">
              {{ item.text }}
            </button>
            <span v-else>{{ item.text }}</span>
          </li>
          <li v-if="entry.items.length > maxRows" class="secondary">
            {{ formatCount(entry.items.length - maxRows) }} earlier ones are not listed.
          </li>
        </ol>
      </li>
      <li v-if="entries.length === 0" class="panel-text secondary">
        No events yet. {{ network.memberTitle.value }}s that join, fail or leave are listed here.
      </li>
    </ol>
  </section>
</template>

<style scoped>
.timeline {
  display: grid;
  grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
  height: 196px;
  border-top: 1px solid var(--border);
}
/* Room for the events of an opened entry. */
.timeline:has(ol ol) {
  height: min(50vh, 340px);
}
.folded {
  grid-template: auto / auto minmax(0, 1fr);
  height: auto;
}
.fold {
  min-height: 24px;
}
.head {
  display: flex;
  align-items: center;
  gap: 8px;
  min-height: 32px;
  padding: 2px 12px 2px 16px;
}
.head :deep(.button) {
  height: 24px;
}
.legend {
  display: flex;
  align-items: center;
  gap: 6px;
  margin-left: auto;
}
.hatched {
  width: 16px;
  height: 12px;
  border: 1px solid var(--border);
  background: repeating-linear-gradient(-45deg, var(--border-strong) 0 1px, transparent 1px 4px);
}
.live {
  color: var(--accent);
}
.entries {
  overflow: auto;
  padding: 2px 0;
}
.entry {
  display: grid;
  grid-template-columns: minmax(40px, max-content) 12px minmax(0, 1fr);
  align-items: center;
  gap: 8px;
  width: 100%;
  min-height: 24px;
  padding: 0 16px;
  text-align: left;
}
.entry:not(:disabled):hover {
  background: var(--hover);
}
.entry:disabled {
  cursor: default;
}
.items {
  padding: 0 16px 8px 84px;
}
.items li {
  display: flex;
  gap: 8px;
}
/* On narrow pages the list comes last and is shown in full. */
@media (max-width: 760px) {
  .timeline,
  .timeline:has(ol ol) {
    grid-template: none / minmax(0, 1fr);
    height: auto;
  }
  .entries {
    overflow: visible;
  }
  .text {
    white-space: normal;
  }
  .entry {
    align-items: baseline;
    min-height: 36px;
    padding-block: 8px;
  }
  .head:has(.live) {
    justify-content: flex-end;
  }
  .head:has(.live) .legend {
    display: none;
  }
  .head h2 {
    margin-right: auto;
  }
  .head :deep(.button) {
    height: 36px;
  }
  .items {
    padding-left: 36px;
  }
}
</style>
