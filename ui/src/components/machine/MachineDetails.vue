<script setup lang="ts">
/** What follows the charts of a machine: its incidents, what it does not measure, its connection, and the proof of its values. */
import { computed, ref } from 'vue';
import { describeFinding, printable, tcpReasonTexts } from '@starling/contract';
import { useClipboard } from '@vueuse/core';
import {
  formatCount,
  formatDateTime,
  formatMetric,
  formatRoundTrip,
  formatSince,
  formatSpan,
  inGroups,
  threeDigits,
  type Quantity,
} from '../../domain/format.js';
import type { DatedIncident } from '../../domain/logged-incidents.js';
import { type KnownNode, routeLabel, sendingText } from '../../domain/network-view.js';
import { absenceDescriptions, absenceReason } from '../../domain/node-state.js';
import { useNetwork } from '../../stores/network.js';
import type { NodeDetails } from '../../stores/node-detail.js';
import IncidentLink from '../incident/IncidentLink.vue';
import SeverityIcon from '../SeverityIcon.vue';
import FactList, { type Fact } from './FactList.vue';
import MachineExpectations from './MachineExpectations.vue';
import MetricList from './MetricList.vue';
import VerifiedBadge from './VerifiedBadge.vue';

const props = defineProps<{ known: KnownNode; details: NodeDetails; incidents: readonly DatedIncident[] }>();
const network = useNetwork();
const { copy, copied } = useClipboard({ legacy: true });
const nodeId = props.known.node.id;
const showsValues = ref(false);
/** The section opens by itself for a missing port or mount, because it has the button that retires them. */
const showsSetup = ref(false);

const maxIncidents = 10;
/** Newest first. Incidents that last are findings. */
const ended = computed(() =>
  props.incidents
    .flatMap(({ untilMs, ...incident }) => (untilMs === null ? [] : { ...incident, ms: untilMs - incident.fromMs }))
    .slice(-maxIncidents)
    .reverse(),
);

const unmeasured = computed(() => props.details.detail.value?.node.unmeasured ?? []);

const labels = computed<Fact[]>(() => {
  const { version, absence, labels: own } = props.known.node;
  const reason = absenceReason(props.known.node);
  return [
    ...(absence === undefined || reason === null
      ? []
      : [
          {
            term: 'Reason',
            text: reason,
            title: `${absenceDescriptions[absence.reason]}. Reported by Kubernetes at ${formatDateTime(absence.since)}`,
          },
        ]),
    ...Object.entries(own).map(([term, text]) => ({ term: printable(term), text })),
    { term: 'version', text: version || '–' },
  ];
});

const connection = computed<Fact[]>(() => {
  const view = network.view.value;
  const node = props.known.node;
  if (view === null || node.via === null) return [];
  const peer = view.peers.find((candidate) => candidate.id === nodeId);
  const text = ({ number, unit }: Quantity) => `${number} ${unit}`;
  const route: Fact = {
    term: 'Route',
    text: `${routeLabel(view, node)}, ${node.hops} ${node.hops === 1 ? 'hop' : 'hops'}`,
    ...(node.via === node.id ? {} : { nodeId: node.via }),
  };
  if (peer === undefined) return [route];
  return [
    route,
    { term: 'Round trip', text: text(formatRoundTrip(peer.roundTripSeconds)) },
    { term: 'Loss', text: peer.lossRatio === null ? '–' : `${threeDigits(peer.lossRatio * 100)} %` },
    { term: 'Transport', text: peer.tcpReason === undefined ? 'QUIC' : `TCP: ${tcpReasonTexts[peer.tcpReason]}` },
    { term: 'Open for', text: formatSpan(peer.connectedSeconds) },
    { term: 'Sent', text: text(formatMetric(peer.bytesSent, 'By', '')) },
    { term: 'Received', text: text(formatMetric(peer.bytesReceived, 'By', '')) },
    {
      term: 'Sends',
      text: sendingText(peer),
      title: 'Whether new records are sent to this peer at once, or announced and sent on request',
    },
  ];
});

const bindings = {
  named: 'issued for this node',
  'first-come': 'belongs to the first node that used it',
  shared: 'shared by several nodes',
};
const certificate = computed<Fact[]>(() => {
  const node = props.details.detail.value?.node;
  if (node === undefined) return [];
  const record = {
    term: 'Record',
    text: `sequence ${formatCount(node.sequence)}, incarnation ${formatCount(node.incarnation)}`,
  };
  const leaf = node.certificate;
  if (leaf === null) return [record];
  const leftSeconds = (Date.parse(leaf.notAfter) - network.shownMs.value) / 1_000;
  const left = leftSeconds < 0 ? 'expired' : `${formatSpan(leftSeconds)} left`;
  return [
    record,
    { term: 'Valid until', text: `${formatDateTime(leaf.notAfter)}, ${left}` },
    { term: 'Binding', text: bindings[leaf.binding] },
    { term: 'URI', text: leaf.uri, mono: true },
    { term: 'Fingerprint', text: inGroups(leaf.fingerprint), mono: true },
    { term: 'Root', text: inGroups(leaf.rootFingerprint), mono: true },
  ];
});
</script>

<template>
  <div class="stack details">
    <div v-if="ended.length > 0" class="sections">
      <section class="wide" aria-label="Past incidents">
        <h2>Past incidents</h2>
        <ul>
          <li v-for="{ id, finding, fromMs, ms } in ended" :key="id">
            <SeverityIcon :severity="finding.severity" />
            <span class="muted">&nbsp;{{ formatSince(fromMs, network.nowMs.value) }}&nbsp;</span>
            <IncidentLink :incident="id">{{ printable(describeFinding(finding)) }}</IncidentLink>
            <span v-if="ms > 0" class="secondary">&nbsp;for {{ formatSpan(ms / 1_000) }}</span>
          </li>
        </ul>
      </section>
    </div>
    <details class="values" :open="showsSetup" @toggle="showsSetup = ($event.target as HTMLDetailsElement).open">
      <summary><strong>Ports, mounts and other details</strong></summary>
      <div class="sections">
        <MachineExpectations class="wide" :node-id="nodeId" @fault="showsSetup = true" />
        <section v-if="unmeasured.length > 0" aria-label="Not measured">
          <h2>Not measured</h2>
          <ul>
            <li v-for="{ kind, source, reason } in unmeasured" :key="`${kind} ${source} ${reason}`">
              {{ printable(kind === 'collector' ? source : `${kind} ${source}`)
              }}<span class="secondary">: {{ printable(reason) }}</span>
            </li>
          </ul>
        </section>
        <section>
          <h2>Labels</h2>
          <FactList :facts="labels" />
        </section>
        <section v-if="connection.length > 0">
          <h2>Connection to {{ network.fromName.value }}</h2>
          <FactList :facts="connection" columns />
        </section>
      </div>
    </details>
    <details class="values" @toggle="showsValues = ($event.target as HTMLDetailsElement).open">
      <summary><strong>All values</strong></summary>
      <MetricList v-if="showsValues" :known="known" :details="details" />
    </details>
    <VerifiedBadge :node-id="nodeId" :details="details">
      <h3>Node id</h3>
      <div class="identity">
        <code class="mono">{{ inGroups(nodeId) }}</code>
        <button type="button" class="button" @click="copy(nodeId)">{{ copied ? 'Copied' : 'Copy' }}</button>
      </div>
      <FactList :facts="certificate" />
    </VerifiedBadge>
  </div>
</template>

<style scoped>
.details {
  gap: 8px;
  margin-top: 20px;
  overflow-wrap: anywhere;
}
.sections {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(min(100%, 400px), 1fr));
  gap: 16px 12px;
  margin-bottom: 8px;
}
.sections > * {
  padding: 0 13px;
}
.wide {
  grid-column: 1 / -1;
}
.sections :deep(h2),
h3 {
  margin: 4px 0;
}
.values {
  padding: 6px 12px;
  border: 1px solid var(--border);
  border-radius: var(--radius);
}
summary {
  cursor: pointer;
}
.identity {
  display: flex;
  align-items: baseline;
  gap: 12px;
}
</style>
