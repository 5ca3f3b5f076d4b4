<script setup lang="ts">
/** What follows the charts of a machine: what it does not measure, its connection, and all its values. */
import { computed, ref, watch } from 'vue';
import { printable, tcpReasonTexts } from '@starling/contract';
import {
  formatDateTime,
  formatMetric,
  formatRoundTrip,
  formatSpan,
  threeDigits,
  type Quantity,
} from '../../domain/format.ts';
import { type KnownNode, routeLabel, sendingText } from '../../domain/network-view.ts';
import { absenceDescriptions, absenceReason } from '../../domain/node-state.ts';
import { markOfText } from '../../domain/proof-text.ts';
import { useChosenProof } from '../../stores/chosen-proof.ts';
import { useNetwork } from '../../stores/network.ts';
import type { NodeDetails } from '../../stores/node-detail.ts';
import FactList, { type Fact } from './FactList.vue';
import MetricList from './MetricList.vue';

const props = defineProps<{ known: KnownNode; details: NodeDetails; setupTitle: string | undefined }>();
const slots = defineSlots<{ past?: () => unknown; setup?: (section: { open: () => void }) => unknown }>();
const network = useNetwork();
const nodeId = props.known.node.id;
const showsValues = ref(false);
const showsSetup = ref(false);

function openSetup(): void {
  showsSetup.value = true;
}

const unmeasured = computed(() => props.details.detail.value?.node.unmeasured ?? []);

const proof = useChosenProof().of(nodeId);
const alteredTexts = computed(() => [...(proof?.evidence.value?.alteredTexts.values() ?? [])]);
const hasAlteredLabel = computed(() => alteredTexts.value.some(({ field }) => field !== 'name'));
watch(hasAlteredLabel, (isAltered) => (showsSetup.value ||= isAltered), { immediate: true });

function factOf(field: string, term: string, text: string): Fact {
  const altered = alteredTexts.value.find((one) => one.field === field);
  return altered === undefined ? { term, text } : { term, text: altered.sent ?? '–', mark: markOfText(altered) };
}

const labels = computed<Fact[]>(() => {
  const { version, absence, labels: own } = props.known.node;
  const reason = absenceReason(props.known.node);
  const alteredKeys = alteredTexts.value.flatMap(({ field }) => /^label (.*)/s.exec(field)?.[1] ?? []);
  const keys = new Set([...Object.keys(own), ...alteredKeys]);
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
    ...[...keys].map((key) => factOf(`label ${key}`, printable(key), own[key] ?? '')),
    factOf('version', 'version', version || '–'),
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
    {
      term: 'Replies in',
      text: text(formatRoundTrip(peer.roundTripSeconds)),
      title:
        'The time until the process answers a ping: the round trip of the network, plus the time that both processes wait for their CPU',
    },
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
</script>

<template>
  <div class="stack details">
    <div v-if="slots.past" class="sections">
      <slot name="past" />
    </div>
    <details class="values" :open="showsSetup" @toggle="showsSetup = ($event.target as HTMLDetailsElement).open">
      <summary>
        <strong>{{ setupTitle ?? 'Details' }}</strong>
      </summary>
      <div class="sections">
        <slot name="setup" :open="openSetup" />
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
.sections :deep(h2) {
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
</style>
