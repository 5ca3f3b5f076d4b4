<script setup lang="ts">
/** The report of one incident. The node has built the report, and this page only presents it. */
import { computed, ref } from 'vue';
import { muteNameOf } from '@starling/monitor/api';
import { outcomeLabels, ruleSeriesOf } from '@starling/monitor/ui';
import { formatCount, formatDateTime } from '../../../domain/format.ts';
import { nameOf } from '../../../domain/network-view.ts';
import { isOfProbes } from '../../domain/report-charts.ts';
import { useMonitorNetwork } from '../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { useReport } from '../../stores/report.ts';
import AcknowledgeButton from '../AcknowledgeButton.vue';
import MuteButton from '../policy/MuteButton.vue';
import SilenceNote from '../SilenceNote.vue';
import CopyMarkdown from './CopyMarkdown.vue';
import IncidentChart from './IncidentChart.vue';
import IncidentFrame from './IncidentFrame.vue';
import IncidentSeries from './IncidentSeries.vue';
import NoteDialog from './NoteDialog.vue';
import ReportAxis from './ReportAxis.vue';
import ReportCharts from './ReportCharts.vue';
import ReportFindings from './ReportFindings.vue';
import RowLines from './RowLines.vue';

/** The component is created anew for each incident. */
const props = defineProps<{ id: string }>();
const maxNames = 5;

const network = useMonitorNetwork();
const page = usePage();
const isWritingNote = ref(false);
const { answer, error, refresh } = useReport(props.id);

const shown = computed(() => {
  if (answer.value === null) return null;
  const { report, cause, pageMsOf, asOf } = answer.value;
  const { finding } = cause;
  const { value: view } = network.newest;
  const isOpen = report.end === null;
  const [from = '', to = ''] = [report.start, report.end ?? report.start].map((time) =>
    formatDateTime(new Date(pageMsOf(time)).toISOString()),
  );
  const until = to.startsWith(from.slice(0, 11)) ? to.slice(11) : to;
  /** Nodes that were forgotten meanwhile have no page. */
  const nodes = finding.subject.nodes.flatMap((id) => (view?.nodes.has(id) ? { id, name: nameOf(view, id) } : []));
  // The response time comes from the series that the page of the site and "Metrics" draw.
  const kept = report.charts.filter(({ metric }) => metric !== 'duration');
  const isOfRule = ruleSeriesOf(finding) !== undefined;
  // The history of the machine adds limits and forecasts while the incident lasts, and stands in if no chart was kept.
  const needsHistory = !isOfRule && ((isOpen && !kept.some(isOfProbes)) || kept.length === 0);
  const machine = needsHistory && finding.subject.nodes.length === 1 ? nodes[0] : undefined;
  return {
    ...answer.value,
    nowMs: pageMsOf(asOf.time),
    status: isOpen
      ? { label: report.severity === 'critical' ? 'Critical' : 'Warning', tone: report.severity }
      : { label: outcomeLabels[report.outcome], tone: report.outcome === 'resolved' ? 'good' : 'info' },
    period: isOpen
      ? `since ${from}, still open`
      : report.outcome === 'unknown'
        ? `from ${from}`
        : `from ${from} to ${until}`,
    current: network.presentFindings.value.find(({ key }) => isOpen && key === finding.key),
    nodes,
    machine,
    charts: machine === undefined ? kept : [],
    isOfRule,
    ticks: report.events.flatMap(({ type, time, text }) => (type === 'change' ? { atMs: pageMsOf(time), text } : [])),
    dated: { ...cause, fromMs: pageMsOf(cause.start), untilMs: cause.end === null ? null : pageMsOf(cause.end) },
  };
});
</script>

<template>
  <IncidentFrame :title="shown?.report.title ?? 'Incident'" :error="error" :is-loading="shown === null" is-report>
    <template v-if="shown !== null" #summary>
      <div class="summary">
        <p class="facts">
          <strong class="badge" :class="shown.status.tone">{{ shown.status.label }}</strong>
          <span class="secondary">{{ shown.period }}</span>
          <a
            v-for="node in shown.nodes.slice(0, maxNames)"
            :key="node.id"
            :href="page.addressOf(node.id)"
            @click.exact.prevent="page.node = node.id"
            >{{ node.name }}</a
          >
          <span v-if="shown.nodes.length > maxNames">and {{ formatCount(shown.nodes.length - maxNames) }} more</span>
          <SilenceNote
            v-if="shown.current || muteNameOf(shown.cause.finding) !== null"
            :findings="[shown.current ?? shown.cause.finding]"
          />
        </p>
        <p data-testid="overview"><RowLines :rows="shown.report.overview.filter(({ type }) => type !== 'run')" /></p>
      </div>
      <div class="buttons">
        <AcknowledgeButton
          v-if="shown.current && (shown.current.acknowledged || (!shown.current.silence && !shown.current.isQuiet))"
          :causes="[shown.current]"
        />
        <CopyMarkdown :is-primary="!shown.current" :markdown="shown.markdown" />
        <button type="button" class="button" @click="isWritingNote = true">Add a note</button>
        <MuteButton :cause="shown.current ?? shown.cause.finding" :victims="shown.victims" />
        <NoteDialog v-if="isWritingNote" :incident="id" @added="refresh" @close="isWritingNote = false" />
      </div>
    </template>
    <div v-if="shown !== null" class="stack">
      <dl data-testid="figures">
        <div v-for="{ label, value } in shown.report.figures" :key="label" class="panel padded">
          <dt class="secondary">{{ label }}</dt>
          <dd :class="{ long: value.length > 22 }">{{ value }}</dd>
        </div>
      </dl>
      <ReportAxis :report="shown.report" :now-ms="shown.nowMs" :page-ms-of="shown.pageMsOf" />
      <IncidentSeries
        v-if="shown.isOfRule"
        :key="`rule ${shown.cause.outcome}`"
        :incident="shown.dated"
        :series="shown.report.series"
        :ticks="shown.ticks"
      />
      <ReportFindings
        :report="shown.report"
        :commands="shown.report.overview.filter(({ type }) => type === 'run')"
        :page-ms-of="shown.pageMsOf"
        @changed="refresh"
      />
      <ReportCharts
        :report="shown.report"
        :charts="shown.charts"
        :ticks="shown.ticks"
        :now-ms="shown.nowMs"
        :page-ms-of="shown.pageMsOf"
      />
      <IncidentChart
        v-if="shown.machine !== undefined"
        :key="shown.cause.outcome"
        :incident="shown.dated"
        :node="shown.machine"
        :ticks="shown.ticks"
      />
      <IncidentSeries
        v-if="!shown.isOfRule"
        :key="`series ${shown.cause.outcome}`"
        :incident="shown.dated"
        :series="shown.report.series"
        :ticks="shown.ticks"
      />
    </div>
  </IncidentFrame>
</template>

<style scoped>
.summary {
  display: grid;
  flex: 1 1 420px;
  min-width: 0;
  gap: 6px;
}
.facts,
.buttons {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 8px 12px;
}
.buttons {
  align-self: end;
  gap: 8px;
}
.buttons :deep(.button) {
  height: 32px;
  padding: 0 12px;
}
.badge {
  padding: 1px 8px;
  border: 1px solid currentColor;
  border-radius: var(--radius);
  background: var(--surface);
}
dl {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(160px, 1fr));
  gap: 12px;
}
dd {
  font-size: 20px;
  font-weight: 600;
  line-height: 28px;
}
dd.long {
  font-size: var(--font-size);
  line-height: 20px;
}
</style>
