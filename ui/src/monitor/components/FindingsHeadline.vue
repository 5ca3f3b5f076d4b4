<script setup lang="ts">
/** The headline with the monitor's verdict on the network, or on the chosen namespace. */
import { computed } from 'vue';
import { groupByIncident, headlineOf } from '@starling/monitor/api';
import { formatCount, formatSince } from '../../domain/format.ts';
import { useMonitorNetwork } from '../stores/network.ts';
import { useMonitorPage } from '../stores/page.ts';
import Headline from '../../components/Headline.vue';

/** `workloadCount`: the number of workloads in the chosen namespace; null while that number is unknown. */
const props = defineProps<{ workloadCount: number | null }>();
const network = useMonitorNetwork();
const monitorPage = useMonitorPage();
const { isTelemetryOnly } = network;

const verdict = computed(() => {
  const nodes = [...(network.view.value?.nodes.values() ?? [])].map(({ node }) => node);
  if (monitorPage.namespace !== null && isWell.value && !isTelemetryOnly.value)
    return props.workloadCount === 0
      ? `No workload is watched in the namespace ${monitorPage.namespace}.`
      : `No outage is known in the namespace ${monitorPage.namespace}.`;
  const isAlone = nodes.length === 1 && nodes[0]?.state === 'alive';
  if (isAlone && network.chosenFindings.value.length === 0 && !isTelemetryOnly.value)
    return `No fault is known on ${network.fromName.value}.`;
  return headlineOf(nodes, network.chosenFindings.value, (iso) => formatSince(Date.parse(iso), network.shownMs.value));
});
const isWell = computed(() => groupByIncident(network.chosenFindings.value).every(({ isQuiet }) => isQuiet));
/** A fault outside the chosen namespace may still concern its team, so the view counts such incidents. */
const elsewhere = computed(() => {
  const others = groupByIncident(network.findings.value).filter(
    ({ cause, isQuiet }) => !isQuiet && !network.chosenFindings.value.includes(cause),
  );
  return others.length === 0
    ? ''
    : ` (${formatCount(others.length)} more ${others.length === 1 ? 'incident' : 'incidents'})`;
});
</script>

<template>
  <Headline :verdict="verdict" :has-alarms="!isWell">
    <template v-if="monitorPage.namespace !== null" #default>
      <a
        class="small"
        :href="monitorPage.addressOfNamespace(null)"
        @click.exact.prevent="monitorPage.showNamespace(null)"
        >Show all namespaces{{ elsewhere }}</a
      >
    </template>
  </Headline>
</template>
