<script setup lang="ts">
/** The page of one machine: what it is, what is wrong with it, what it serves and needs, its charts, and then the details. */
import { computed, onMounted, useTemplateRef } from 'vue';
import { useTimeout } from '@vueuse/core';
import { printable } from '@starling/contract';
import { describeFinding, titleOf } from '@starling/monitor/api';
import { formatSince, formatSpan } from '../../domain/format.ts';
import { factsOf } from '../../domain/machine-facts.ts';
import { ageSeconds, nameOf, selectorOfNode } from '../../domain/network-view.ts';
import { isDown, stateDescriptions } from '../../domain/node-state.ts';
import { useIncidentLog } from '../../monitor/stores/incident-log.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useProof } from '../../stores/proof.ts';
import ChangesBefore from '../../monitor/components/ChangesBefore.vue';
import FindingLink from '../../monitor/components/incident/FindingLink.vue';
import QuietNote from '../../monitor/components/QuietNote.vue';
import SeverityIcon from '../SeverityIcon.vue';
import SilenceNote from '../../monitor/components/SilenceNote.vue';
import StateIcon from '../StateIcon.vue';
import ForgetButton from './ForgetButton.vue';
import MachineBadge from './MachineBadge.vue';
import MachineCharts from './MachineCharts.vue';
import MachineDetails from './MachineDetails.vue';
import MachineRoles from '../../monitor/components/machine/MachineRoles.vue';
import MachineServices from '../../monitor/components/machine/MachineServices.vue';
import ProvenName from './ProvenName.vue';
import UnknownNode from './UnknownNode.vue';
import SilenceButton from '../../monitor/components/machine/SilenceButton.vue';

/** The component is created anew for each node. */
const props = defineProps<{ nodeId: string }>();
const network = useNetwork();
const page = usePage();
/** The charts get this head start over the details below them, and over the code that verifies records. */
const detailsDelayMs = 600;
const areDetailsDue = useTimeout(detailsDelayMs);
const proof = useProof(props.nodeId, () => areDetailsDue.value);
const { details } = proof;
const heading = useTemplateRef<HTMLElement>('heading');
const charts = useTemplateRef('charts');

const known = computed(() => network.view.value?.nodes.get(props.nodeId) ?? null);
const name = computed(() => (network.view.value === null ? '' : nameOf(network.view.value, props.nodeId)));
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
const facts = computed(() => {
  const { value: detail } = details.newest;
  const described = detail === null ? [] : factsOf(detail.node, detail.metrics);
  if (known.value === null || (!isDown(known.value.node.state) && network.outdatedFor.value === null)) return described;
  return [...described, `last record ${formatSpan(ageSeconds(known.value, network.shownMs.value))} ago`];
});

onMounted(() => {
  scrollTo(0, 0);
  heading.value?.focus({ preventScroll: true });
});
</script>

<template>
  <article class="machine" data-testid="node-panel">
    <header class="padded head">
      <div class="title">
        <a :href="page.addressOf(null)" @click.exact.prevent="page.node = null">Overview</a>
        <span class="muted" aria-hidden="true">/</span>
        <h1 ref="heading" tabindex="-1"><ProvenName :name="name" :proof="proof" /></h1>
        <span
          v-if="known !== null && findings.length === 0"
          :class="known.node.state"
          :title="network.outdatedFor.value === null ? stateDescriptions[known.node.state] : undefined"
          ><StateIcon :state="known.node.state" /> {{ network.stateTextOf(known.node) }}</span
        >
        <SilenceButton
          v-if="known !== null && page.pastMs === null"
          :name="name"
          :selectors="[{ node: selectorOfNode(network.view.value, nodeId), rule: '' }]"
          :findings="listed"
          :machine="known.node"
        />
      </div>
      <p class="facts secondary" data-testid="machine-facts">{{ facts.join(' · ') }}</p>
      <ul v-if="listed.length > 0" class="findings" aria-label="Problems of this machine">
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
            <button v-if="charts?.has(finding)" type="button" class="link" @click="charts?.show(finding)">
              Show chart
            </button>
            <ChangesBefore :findings="[finding]"
          /></span>
        </li>
      </ul>
      <p v-if="known !== null && isDown(known.node.state) && page.pastMs === null">
        <ForgetButton :node-id="nodeId" :name="name" />
      </p>
      <MachineRoles v-if="known !== null" :node-id="nodeId" />
      <MachineBadge v-if="known !== null" class="badge" :proof="proof" />
    </header>
    <UnknownNode v-if="known === null" :node-id="nodeId" />
    <div v-else class="body">
      <MachineCharts ref="charts" :known="known" :details="details" :findings="findings" :incidents="incidents" />
      <MachineServices :node-id="nodeId" />
      <MachineDetails v-if="areDetailsDue" :known="known" :details="details" :incidents="incidents" />
    </div>
  </article>
</template>

<style scoped>
.head {
  border-bottom: 1px solid var(--border);
  background: var(--surface);
}
.title {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
}
.title a:not(:hover) {
  text-decoration: none;
}
h1 {
  margin-right: 4px;
  outline: none;
  font-size: var(--font-size-large);
  line-height: 24px;
}
.facts {
  min-height: 20px;
  margin-top: 2px;
}
.findings,
.badge {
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
.body {
  padding: 4px 16px 32px;
}
</style>
