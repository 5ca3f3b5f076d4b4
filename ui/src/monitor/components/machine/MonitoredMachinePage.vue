<script setup lang="ts">
/** The page of a machine with the monitor: what is wrong with the machine, what it serves and needs, and its incidents. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { describeFinding, titleOf } from '@starling/monitor/api';
import { explains, marksOfMachine } from '../../domain/chart-findings.ts';
import { formatSince } from '../../../domain/format.ts';
import { selectorOfNode } from '../../../domain/network-view.ts';
import { useIncidentLog } from '../../stores/incident-log.ts';
import { useMachineChanges } from '../../stores/machine-changes.ts';
import { useMonitorNetwork } from '../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import ChangesBefore from '../ChangesBefore.vue';
import FindingLink from '../incident/FindingLink.vue';
import QuietNote from '../QuietNote.vue';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import SilenceNote from '../SilenceNote.vue';
import MachineRoles from './MachineRoles.vue';
import MachineServices from './MachineServices.vue';
import SilenceButton from './SilenceButton.vue';
import UsageCharts from '../metrics/UsageCharts.vue';
import MachineExpectations from './MachineExpectations.vue';
import PastIncidents from './PastIncidents.vue';
import MachinePage from '../../../components/machine/MachinePage.vue';

/** The component is created anew for each node. */
const props = defineProps<{ nodeId: string }>();
const network = useMonitorNetwork();
const page = usePage();

const findings = computed(() => network.findingsByNode.value.get(props.nodeId) ?? []);
/** A fault of the whole cluster, such as dead DNS, affects this machine too. A check of another service does not. */
const listed = computed(() => [
  // The title of an incident names its harm already.
  ...findings.value.filter(({ key }) => !findings.value.some(({ harm }) => harm?.key === key)),
  ...network.findings.value.filter(
    ({ subject, evidence }) => subject.type === 'network' && subject.nodes.length === 0 && !('check' in evidence),
  ),
]);
const presentFindings = computed(() =>
  network.presentFindings.value.filter(({ subject }) => subject.nodes.includes(props.nodeId)),
);
const { incidents } = useIncidentLog(network.newest, presentFindings, { node: props.nodeId, from: '366d' });
const changes = useMachineChanges(props.nodeId, () => network.view.value?.nodes.has(props.nodeId) === true);
const marks = computed(() =>
  marksOfMachine({ findings: findings.value, incidents: incidents.value, changes: changes.answer.value }),
);
</script>

<template>
  <MachinePage
    :node-id="nodeId"
    :marks="marks"
    :hides-state="findings.length > 0"
    setup-title="Ports, mounts and other details"
  >
    <template #actions="{ known, name }">
      <SilenceButton
        v-if="page.pastMs === null"
        :name="name"
        :selectors="[{ node: selectorOfNode(network.view.value, nodeId), rule: '' }]"
        :findings="listed"
        :machine="known.node"
      />
    </template>
    <template #problems="{ charts }">
      <ul v-if="listed.length > 0" class="findings" aria-label="Problems">
        <li v-for="finding in listed" :key="finding.key">
          <SeverityIcon :severity="finding.severity" />
          <span
            ><strong>{{
              printable(finding.harm || finding.leads ? titleOf([finding]) : describeFinding(finding))
            }}</strong>
            <span v-if="finding.since !== null" class="secondary"
              >since {{ formatSince(Date.parse(finding.since), network.shownMs.value) }}</span
            >

            <QuietNote :findings="[finding]" />
            <SilenceNote :findings="[finding]" has-silence-list />
            <FindingLink :finding="finding" />
            <button
              v-if="charts?.has((chart) => explains(chart, finding))"
              type="button"
              class="link"
              @click="charts?.show((chart) => explains(chart, finding))"
            >
              Show chart
            </button>
            <ChangesBefore :findings="[finding]"
          /></span>
        </li>
      </ul>
    </template>
    <template #roles><MachineRoles :node-id="nodeId" /></template>
    <template #charts="{ timeWindow, cursorMs, point }">
      <UsageCharts
        :cursor-ms="cursorMs"
        :node="selectorOfNode(network.newest.value, nodeId)"
        :time-window="timeWindow"
        @update:cursor-ms="point"
        @zoom="page.zoom = $event"
      />
    </template>
    <template #sections><MachineServices :node-id="nodeId" /></template>
    <template v-if="incidents.some(({ untilMs }) => untilMs !== null)" #past>
      <PastIncidents class="wide" :incidents="incidents" />
    </template>
    <template #setup="{ open }">
      <!-- The section opens by itself for a missing port or mount, because it has the button that retires them. -->
      <MachineExpectations class="wide" :node-id="nodeId" @fault="open"
    /></template>
  </MachinePage>
</template>

<style scoped>
.findings {
  margin-top: 8px;
}
.findings li {
  display: flex;
  align-items: baseline;
  gap: 8px;
  padding: 2px 0;
}
.findings svg {
  flex: none;
}
.findings li > span > :not(:last-child) {
  margin-right: 12px;
}
.wide {
  grid-column: 1 / -1;
}
</style>
