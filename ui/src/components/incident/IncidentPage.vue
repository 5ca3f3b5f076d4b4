<script setup lang="ts">
/** The page of one incident: its timeline, what to do, why its findings belong together, and the charts. */
import { computed } from 'vue';
import { joinIncident, printable } from '@starling/contract';
import { formatCount, formatDateTime, formatTimeOfDay } from '../../domain/format.js';
import { stepsOf } from '../../domain/incident-steps.js';
import { describeDuration, fillAdvice, splitCode } from '../../domain/incident-text.js';
import { nameOf } from '../../domain/network-view.js';
import { isAboutService } from '../../stores/checks.js';
import { pageTimeMs } from '../../stores/clock.js';
import { useIncident } from '../../stores/incidents.js';
import { useNetwork } from '../../stores/network.js';
import { usePage } from '../../stores/page.js';
import AcknowledgeButton from '../AcknowledgeButton.vue';
import SeverityIcon from '../SeverityIcon.vue';
import SilenceNote from '../SilenceNote.vue';
import IncidentChains from './IncidentChains.vue';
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
  const findings = [finding, ...victims.map((victim) => victim.finding)];
  const current = network.presentFindings.value.find(({ key }) => end === null && key === finding.key);
  const other = victims.find((victim) => view?.nodes.has(victim.finding.node) && victim.finding.node !== finding.node);
  const acknowledged = current?.acknowledged && { acknowledged: current.acknowledged };
  return {
    id: incident.id,
    outcome: incident.outcome,
    incident,
    victims: findings.slice(1),
    current,
    finding,
    fromMs: pageMsOf(start),
    untilMs,
    /** The strip of a check covers the last day. */
    services: untilMs === null || untilMs > pageTimeMs() - stripMs ? findings.filter(isAboutService) : [],
    /** The first victim on another machine, which gets charts too. */
    victim: other && {
      ...other,
      fromMs: pageMsOf(other.start),
      untilMs: other.end === null ? null : pageMsOf(other.end),
    },
    /** Nodes that were forgotten meanwhile have no page. */
    nodes: finding.subject.nodes.flatMap((id) => (view?.nodes.has(id) ? { id, name: nameOf(view, id) } : [])),
    steps: stepsOf({ ...incident, finding: { ...finding, ...acknowledged } }, victims.slice(0, maxNames)).map(
      (step) => ({
        ...step,
        clock: step.time === null ? '' : formatTimeOfDay(pageMsOf(step.time)),
      }),
    ),
    explanations: { 'What it means': meaning, 'What to do': fillAdvice(advice, finding) },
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
      <p class="facts">
        <span>
          <SeverityIcon :severity="shown.untilMs === null ? shown.finding.severity : 'info'" />
          {{ shown.untilMs === null ? `${shown.finding.severity} since` : `was ${shown.finding.severity} from` }}
          {{ timeText(shown.fromMs) }}
          <template v-if="shown.untilMs !== null">to {{ timeText(shown.untilMs) }}</template>
          ({{ describeDuration(shown.incident) }})
        </span>
        <a
          v-for="node in shown.nodes.slice(0, maxNames)"
          :key="node.id"
          :href="page.addressOf(node.id)"
          @click.exact.prevent="page.node = node.id"
          >{{ node.name }}</a
        >
        <span v-if="shown.nodes.length > maxNames">and {{ formatCount(shown.nodes.length - maxNames) }} more</span>
        <code class="mono secondary">{{ printable(shown.finding.cause) }}</code>
        <template v-if="shown.current">
          <span v-if="shown.current.text !== shown.finding.text">Now: {{ shown.current.text }}</span>
          <SilenceNote :findings="[shown.current]" />
          <AcknowledgeButton
            v-if="!shown.current.acknowledged && !shown.current.silence && !shown.current.isQuiet"
            :causes="[shown.current]"
          />
        </template>
      </p>
      <div class="columns">
        <div class="column">
          <section class="panel padded">
            <h2>What happened</h2>
            <ol data-testid="steps">
              <li v-for="({ clock, severity, label, text }, i) in shown.steps" :key="i">
                <span class="secondary">{{ clock }}</span>
                <SeverityIcon :severity="severity" />
                <span class="secondary">{{ label }}</span>
                <component :is="label === 'Cause' ? 'strong' : 'span'">{{ text }}</component>
              </li>
            </ol>
            <p v-if="shown.victims.length > maxNames" class="secondary">
              {{ formatCount(shown.victims.length - maxNames) }} more victims are not listed.
            </p>
          </section>
          <section v-for="(text, title) in shown.explanations" :key="title" class="panel padded">
            <h2>{{ title }}</h2>
            <component
              :is="part.isCode ? 'code' : 'span'"
              v-for="(part, i) in splitCode(text)"
              :key="i"
              :class="{ mono: part.isCode }"
              >{{ part.text }}</component
            >
          </section>
        </div>
        <div class="column">
          <IncidentChains v-if="shown.victims.length > 0" :cause="shown.finding" :victims="shown.victims" />
          <IncidentCheck v-if="shown.services.length > 0" :findings="shown.services" />
          <div v-if="shown.nodes[0] !== undefined && shown.finding.subject.nodes.length === 1">
            <IncidentChart :key="shown.outcome" :incident="shown" :node="shown.nodes[0]" />
          </div>
          <div v-if="shown.victim !== undefined && shown.services.length === 0">
            <IncidentChart
              :key="shown.victim.id + shown.victim.outcome"
              :incident="shown.victim"
              :node="{ id: shown.victim.finding.node, name: shown.victim.finding.name }"
            />
          </div>
        </div>
      </div>
    </template>
  </IncidentFrame>
</template>

<style scoped>
.facts,
.columns {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 12px 16px;
  margin-bottom: 12px;
}
.column {
  display: grid;
  flex: 1 1 440px;
  grid-template-columns: minmax(0, 1fr);
  align-self: start;
  gap: 12px;
}
li {
  display: grid;
  grid-template-columns: 60px 10px 60px minmax(0, 1fr);
  align-items: baseline;
  gap: 8px;
  padding: 6px 0;
  white-space: nowrap;
}
li > :last-child {
  white-space: normal;
}
li + li {
  border-top: 1px solid var(--border);
}
</style>
