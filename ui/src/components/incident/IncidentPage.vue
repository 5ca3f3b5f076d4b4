<script setup lang="ts">
/** The page of one incident: what happened, where and when, what changed before, who was notified, what to do, and the chart. */
import { computed } from 'vue';
import { describeChangesBefore, joinIncident, printable } from '@starling/contract';
import { formatCount, formatDateTime } from '../../domain/format.js';
import { describeDuration, describeNotification, fillAdvice, splitCode } from '../../domain/incident-text.js';
import { nameOf } from '../../domain/network-view.js';
import { isAboutService } from '../../stores/checks.js';
import { pageTimeMs } from '../../stores/clock.js';
import { useIncident } from '../../stores/incidents.js';
import { useNetwork } from '../../stores/network.js';
import { usePage } from '../../stores/page.js';
import SeverityIcon from '../SeverityIcon.vue';
import SilenceNote from '../SilenceNote.vue';
import IncidentChart from './IncidentChart.vue';
import IncidentCheck from './IncidentCheck.vue';
import IncidentFrame from './IncidentFrame.vue';

/** The component is created anew for each incident. */
const props = defineProps<{ id: string }>();
const maxNames = 20;
const stripMs = 86_400_000;

const network = useNetwork();
const page = usePage();
const { answer, error } = useIncident(props.id);

const shown = computed(() => {
  if (answer.value === null) return null;
  const { whole, pageMsOf } = answer.value;
  const { meaning, advice } = whole ?? answer.value;
  const victims = whole?.affected ?? [];
  const incident = joinIncident(whole?.cause ?? answer.value.incident, victims);
  const { finding, start, end } = incident;
  const { value: view } = network.newest;
  const untilMs = end === null ? null : pageMsOf(end);
  return {
    id: incident.id,
    outcome: incident.outcome,
    incident,
    victims,
    finding,
    fromMs: pageMsOf(start),
    untilMs,
    /** The strip of a check covers the last day. */
    hasStrip: isAboutService(finding) && (untilMs === null || untilMs > pageTimeMs() - stripMs),
    /** Nodes that were forgotten meanwhile have no page. */
    nodes: finding.subject.nodes.flatMap((id) => (view?.nodes.has(id) ? { id, name: nameOf(view, id) } : [])),
    changes: describeChangesBefore([finding]),
    explanations: { 'What it means': meaning, 'What to do': fillAdvice(advice, finding) },
    /** The incident has the worst value. This is the present value, if it differs. */
    present: network.presentFindings.value.find(
      ({ key, text }) => end === null && key === finding.key && text !== finding.text,
    ),
  };
});
const timeText = (atMs: number): string => formatDateTime(new Date(atMs).toISOString());
</script>

<template>
  <IncidentFrame
    :title="shown === null ? 'Incident' : printable(shown.finding.sentence)"
    :error="error"
    :is-loading="shown === null"
  >
    <template v-if="shown !== null">
      <dl>
        <dt>Severity</dt>
        <dd>
          <SeverityIcon :severity="shown.untilMs === null ? shown.finding.severity : 'info'" />
          {{ shown.untilMs === null ? '' : 'was' }} {{ shown.finding.severity }}
          <span class="secondary"
            >(finding <code class="mono">{{ printable(shown.finding.cause) }}</code>)</span
          >
          <SilenceNote v-if="shown.untilMs === null" :findings="[shown.finding]" />
        </dd>
        <template v-if="shown.present">
          <dt>Now</dt>
          <dd>{{ shown.present.text }}</dd>
        </template>
        <dt>Where</dt>
        <dd class="nodes">
          <span v-if="shown.nodes.length === 0 || shown.finding.subject.type === 'zone'">{{
            printable(shown.finding.name)
          }}</span>
          <a
            v-for="node in shown.nodes.slice(0, maxNames)"
            :key="node.id"
            :href="page.addressOf(node.id)"
            @click.exact.prevent="page.node = node.id"
            >{{ node.name }}</a
          >
          <span v-if="shown.nodes.length > maxNames">and {{ formatCount(shown.nodes.length - maxNames) }} more</span>
        </dd>
        <dt>When</dt>
        <dd>
          {{ shown.untilMs === null ? 'since' : 'from' }} {{ timeText(shown.fromMs) }}
          <template v-if="shown.untilMs !== null">to {{ timeText(shown.untilMs) }}</template>
          ({{ describeDuration(shown.incident) }})
        </dd>
        <template v-if="shown.victims.length > 0">
          <dt>Affected</dt>
          <dd>
            <p v-for="victim in shown.victims.slice(0, maxNames)" :key="victim.id">
              {{ printable(victim.finding.sentence) }} <span class="secondary">({{ describeDuration(victim) }})</span>
            </p>
            <p v-if="shown.victims.length > maxNames">and {{ formatCount(shown.victims.length - maxNames) }} more</p>
          </dd>
        </template>
        <dt>What changed</dt>
        <dd>
          <p v-for="change in shown.changes" :key="change">{{ change }}</p>
          <p v-if="shown.changes.length === 0" class="secondary">No related change is recorded.</p>
        </dd>
        <dt>Notified</dt>
        <dd :class="{ secondary: shown.finding.notified === undefined }">{{ describeNotification(shown.incident) }}</dd>
        <template v-for="(text, title) in shown.explanations" :key="title">
          <dt>{{ title }}</dt>
          <dd>
            <component
              :is="part.isCode ? 'code' : 'span'"
              v-for="(part, i) in splitCode(text)"
              :key="i"
              :class="{ mono: part.isCode }"
              >{{ part.text }}</component
            >
          </dd>
        </template>
      </dl>
      <IncidentCheck v-if="shown.hasStrip" :finding="shown.finding" />
      <IncidentChart
        v-if="shown.nodes[0] !== undefined && shown.finding.subject.nodes.length === 1"
        :key="shown.outcome"
        :incident="shown"
        :node="shown.nodes[0]"
      />
    </template>
  </IncidentFrame>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: max-content minmax(0, 1fr);
  gap: 8px 24px;
  margin-bottom: 16px;
  overflow-wrap: anywhere;
}
dt {
  color: var(--text-muted);
}
.nodes {
  display: flex;
  flex-wrap: wrap;
  gap: 0 12px;
}
@media (max-width: 760px) {
  dl {
    display: block;
  }
  dd {
    margin-bottom: 8px;
  }
}
</style>
