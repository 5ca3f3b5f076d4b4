<script setup lang="ts">
/**
 * The chart of one question to the machines: any metric, by service or by machine. The chart asks only while it is on the
 * screen, and names the machines that did not answer. A small chart links to the page "Metrics", which has a large chart.
 */
import { computed, ref, useTemplateRef } from 'vue';
import { describeFlaws, printable, type SeriesResponse } from '@starling/contract';
import { useElementVisibility } from '@vueuse/core';
import type { PlotBand, PlotTick } from '../../domain/chart-content.ts';
import { formatQuantity, formatSince } from '../../domain/format.ts';
import {
  croppedSeries,
  describeEmptyPeriod,
  describeLastStep,
  emptyPlot,
  isDerived,
  joinedQuantiles,
  linkPeriodOf,
  perMinute,
  plotOfSeries,
  summarize,
} from '../../domain/series-plot.ts';
import {
  addressOfQuestion,
  checkDuration,
  type SeriesQuestion,
  singleQuestionsOf,
  usualGroupingOf,
} from '../../domain/series-question.ts';
import type { Period } from '../../domain/view-history.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import type { HistoryWindow } from '../../stores/machine-history.ts';
import { usePage } from '../../stores/page.ts';
import { telemetryOnlyText, useNetwork } from '../../stores/network.ts';
import { useSeries } from '../../stores/series.ts';
import ChangeList from '../machine/ChangeList.vue';
import ChartCard from '../machine/ChartCard.vue';
import LegendTable from './LegendTable.vue';

const props = defineProps<{
  title: string;
  question: SeriesQuestion;
  timeWindow: HistoryWindow;
  /** Returns the changes to mark, which may depend on the lines of the answer. */
  ticksOf?: ((response: SeriesResponse) => readonly PlotTick[]) | undefined;
  /** Periods to shade, such as incidents. */
  bands?: readonly PlotBand[] | undefined;
  /** The limit of a rule, in the unit of the answer, and the periods in which that rule would have fired. */
  threshold?: number | null | undefined;
  spans?: readonly Period[] | undefined;
  isLarge?: boolean;
  /** The chart takes no room if all machines have answered, and none has a value. */
  isOptional?: boolean;
  /** Names the only line of a chart that has no grouping. */
  lineName?: string | undefined;
}>();
const emit = defineEmits<{ zoom: [period: Period] }>();
const cursorMs = defineModel<number | null>('cursorMs', { default: null });
defineSlots<{
  controls?: () => unknown;
  actions?: (chart: {
    question: SeriesQuestion;
    response: SeriesResponse;
    period: Period;
    linkPeriod: Period;
  }) => unknown;
}>();

const limits = { small: 5, large: 10, most: 20 } as const;
const { memberNoun: noun } = useNetwork();
const page = usePage();
const showsMost = ref(false);
const isOnScreen = useElementVisibility(useTemplateRef<HTMLElement>('root'));
const { answer, error } = useSeries({
  questions: () => singleQuestionsOf(props.question),
  window: () => props.timeWindow,
  limit: () => limits[showsMost.value ? 'most' : props.isLarge ? 'large' : 'small'],
  isOnScreen: () => isOnScreen.value,
});

const dated = computed(() => {
  const joined = joinedQuantiles(answer.value ?? []);
  if (joined === null || props.lineName === undefined) return joined;
  const lines = joined.response.lines.map((line) => ({ ...line, name: line.name || (props.lineName ?? '') }));
  return { ...joined, response: { ...joined.response, lines } };
});
const content = computed(() => {
  if (dated.value === null) return emptyPlot(props.title);
  const spans = (props.spans ?? []).map((span) => ({ ...span, colour: '--suspect', label: '' }));
  const hasChosenTime = page.range !== null || page.zoom !== null;
  const plot = plotOfSeries(hasChosenTime ? dated.value : croppedSeries(dated.value), props.title, {
    threshold: props.threshold ?? null,
    bands: [...(props.bands ?? []), ...spans],
    ticks: props.ticksOf?.(dated.value.response) ?? [],
  });
  const isOfSitePage =
    usualGroupingOf(props.question.metric) === 'site' && !props.isLarge && plot.thresholds.length === 0;
  return isOfSitePage ? perMinute(plot) : plot;
});
const missing = computed(() => (dated.value ? describeFlaws(dated.value.response) : []));
const isAbsent = computed(
  () => props.isOptional && dated.value !== null && content.value.lines.length + missing.value.length === 0,
);
const emptyText = computed(() => {
  if (answer.value === null) return error.value ?? 'Loading ...';
  if (dated.value === null) return telemetryOnlyText;
  return missing.value.length > 0
    ? 'No values are known for this period.'
    : describeEmptyPeriod(noun.value, props.timeWindow.endMs === null);
});

const note = computed(() => {
  if (dated.value === null || isDerived(dated.value.response)) return '';
  const { chart, lines } = content.value;
  const { metric } = dated.value.response;
  const mean = summarize(
    lines.flatMap(({ values }) => values),
    'Mean',
  );
  if (metric.unit === 's/s' && metric.combine === 'sum') return '100 % is one CPU';
  if (props.isLarge || metric.unit !== 's' || mean === null) return '';
  return `mean ${formatQuantity(mean, chart.unit, chart.name)}`;
});
/** Says of which time the numbers above a small chart are. Only a step of a minute passes for the present. */
const heading = computed(() => {
  if (props.isLarge || dated.value === null) return note.value;
  if (cursorMs.value !== null) return `at ${formatSince(cursorMs.value, pageTimeMs())}`;
  const lastStep = dated.value.response.stepSeconds > 60 ? describeLastStep(dated.value, pageTimeMs()) : '';
  return [note.value, lastStep].filter((text) => text !== '').join('; ');
});
</script>

<template>
  <div ref="root" class="series-chart" :class="{ absent: isAbsent }">
    <ChartCard
      v-if="!isAbsent"
      :content="content"
      :note="heading"
      :cursor-ms="cursorMs"
      :empty-text="emptyText"
      :is-large="isLarge"
      :address="isLarge ? undefined : addressOfQuestion(question)"
      @point="cursorMs = $event"
      @zoom="emit('zoom', $event)"
    >
      <template v-if="isLarge" #head>
        <div class="controls">
          <slot name="controls" />
          <span v-if="dated !== null && content.lines.length > 0" class="controls actions">
            <slot
              name="actions"
              :question="question"
              :response="dated.response"
              :period="dated.period"
              :link-period="linkPeriodOf(dated)"
            />
          </span>
        </div>
      </template>
      <template v-if="isLarge && dated !== null && content.lines.length > 0" #legend>
        <LegendTable :content="content" :cursor-ms="cursorMs" :dated="dated" />
        <button v-if="dated.response.rest && !showsMost" type="button" class="link more" @click="showsMost = true">
          Show more lines
        </button>
      </template>
      <ChangeList v-if="isLarge" :changes="content.ticks" :period="content.period" :cursor-ms="cursorMs" />
      <p v-if="error !== null && answer !== null" role="alert" class="failed">Not up to date. {{ error }}</p>
      <p v-if="question.metric === checkDuration" class="secondary">Only passed probes have a response time.</p>
      <p v-for="sentence in missing" :key="sentence" class="secondary" data-testid="missing-machines">
        {{ printable(sentence) }}
      </p>
    </ChartCard>
  </div>
</template>

<style scoped>
.series-chart {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
}
/* The element stays on the screen, so that the chart appears with its first values. */
.absent {
  position: absolute;
  width: 1px;
  height: 1px;
}
.actions {
  margin-left: auto;
}
.more {
  min-height: 24px;
}
</style>
