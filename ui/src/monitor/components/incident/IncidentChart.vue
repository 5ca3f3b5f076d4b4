<script setup lang="ts">
/** The charts that explain an incident of one machine, with the incident as a band. */
import { computed, ref } from 'vue';
import { contentOf, firstKnownMs, type PlotContent, type PlotTick } from '../../../domain/chart-content.ts';
import { chartsForFindings, explains, withFindings } from '../../domain/chart-findings.ts';
import { formatSince } from '../../../domain/format.ts';
import { chartWindowOf } from '../../domain/incident-text.ts';
import type { DatedIncident } from '../../domain/logged-incidents.ts';
import { peakMsOf } from '../../domain/report-charts.ts';
import { pageTimeMs } from '../../../stores/clock.ts';
import { useMachineHistory } from '../../../stores/machine-history.ts';
import { useMonitorNetwork } from '../../stores/network.ts';
import MachineChart from '../../../components/machine/MachineChart.vue';

/** The component is created anew when the incident ends. */
const props = defineProps<{
  incident: DatedIncident;
  node: { readonly id: string; readonly name: string };
  ticks: readonly PlotTick[];
}>();
const network = useMonitorNetwork();

/** If no chart explains the incident, as for an absence, these many charts show the state of the machine. */
const generalCharts = 2;
const changeTimesMs = (props.incident.finding.changes ?? []).map(({ time }) => Date.parse(time));
const timeWindow = chartWindowOf(
  Math.min(props.incident.fromMs, ...changeTimesMs),
  props.incident.untilMs,
  pageTimeMs(),
);
const history = useMachineHistory(props.node.id, () => timeWindow);
const cursorMs = ref<number | null>(null);

const present = computed(() => network.presentFindings.value.find(({ key }) => key === props.incident.finding.key));

const isRunning = computed(() => network.newest.value?.nodes.get(props.node.id)?.node.state === 'alive');

const cards = computed(() => {
  const { value: answer } = history.answer;
  if (answer === null) return [];
  const { finding, untilMs } = props.incident;
  const charts = chartsForFindings(answer.metrics, [finding]);
  const explaining = charts.filter((chart) => explains(chart, finding));
  const marked = {
    // A forecast needs the present value, and the incident has the worst value.
    findings: [untilMs === null ? (present.value ?? finding) : finding],
    incidents: [props.incident],
    changes: props.ticks,
    isLive: untilMs === null && present.value !== undefined,
    isGeneral: explaining.length === 0,
  };
  const facts = { ...answer, median: undefined, mark: (content: PlotContent) => withFindings(content, marked) };
  return (marked.isGeneral ? charts.slice(0, generalCharts) : explaining)
    .filter((chart) => Number.isFinite(firstKnownMs(contentOf(chart, facts))))
    .map((chart) => ({ chart, facts, definitions: answer.metrics }));
});

/** The legend of an incident that has ended shows the values of its peak. */
function restingMsOf(content: PlotContent): number | null {
  const { fromMs, untilMs } = props.incident;
  return untilMs === null ? null : peakMsOf(content, fromMs, untilMs);
}

function noteOf(content: PlotContent): string {
  const atMs = cursorMs.value ?? restingMsOf(content);
  return `on ${props.node.name}${atMs === null ? '' : `, values at ${formatSince(atMs, pageTimeMs())}`}`;
}
</script>

<template>
  <div v-if="cards.length > 0" class="chart-grid">
    <MachineChart
      v-for="card in cards"
      :key="card.chart.key"
      v-model:cursor-ms="cursorMs"
      v-bind="card"
      :node-id="node.id"
      :time-window="timeWindow"
      :may-ask="isRunning"
      :note-of="noteOf"
      :resting-ms-of="restingMsOf"
    />
  </div>
  <p v-else-if="history.answer.value !== null || history.error.value !== null" class="secondary">
    No values are known for this period.
  </p>
</template>
