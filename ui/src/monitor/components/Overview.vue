<script setup lang="ts">
/** The first screen. It answers three questions: is anything broken, how do the machines talk, and what runs here? */
import { computed, defineAsyncComponent, useTemplateRef } from 'vue';
import { compareNumerically, printable } from '@starling/contract';
import { allWorkloadsOf } from '@starling/monitor/api';
import { dependencyMapOf } from '../domain/dependency-map.ts';
import { graphOfNamespace, isCheckOfNamespace } from '../domain/namespace-view.ts';
import { nameOf } from '../../domain/network-view.ts';
import { labelOf } from '../../domain/node-groups.ts';
import { ServiceGraph } from '@starling/monitor/ui';
import { hasWords } from '../../domain/search-words.ts';
import { pageOfRow, type ServiceRow } from '../domain/service-rows.ts';
import { leadsFirstScreen } from '../../domain/spread.ts';
import { maxOverviewNodes } from '../../domain/vitals.ts';
import { useChecks } from '../stores/checks.ts';
import { emptyGraph, useGraph } from '../stores/graph.ts';
import { useMonitorNetwork } from '../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useMonitorPage } from '../stores/page.ts';
import { useServices } from '../stores/services.ts';
import { steadyComputed } from '../../stores/steady.ts';
import { useWorkloads } from '../stores/workloads.ts';
import ChoiceMenu from '../../components/ChoiceMenu.vue';
import LiveGossip from '../../components/gossip/LiveGossip.vue';
import GapsPanel from './GapsPanel.vue';
import FindingsHeadline from './FindingsHeadline.vue';
import IncidentCards from './IncidentCards.vue';
import MachinesPanel from '../../components/MachinesPanel.vue';
import DependencyPicture from './service/DependencyPicture.vue';
import ServiceList from './service/ServiceList.vue';
import MessagesPanel from './settings/MessagesPanel.vue';
import OverviewLayout from '../../components/OverviewLayout.vue';

const Outlook = defineAsyncComponent(() => import('./Outlook.vue'));
const PastUsage = defineAsyncComponent(() => import('./metrics/PastUsage.vue'));
const SearchResults = defineAsyncComponent(() => import('./SearchResults.vue'));
const PodsPanel = defineAsyncComponent(() => import('./PodsPanel.vue'));

const page = usePage();
const monitorPage = useMonitorPage();
const network = useMonitorNetwork();
const services = useServices();
const isSearching = computed(() => page.search.trim() !== '');
/** A list that is too long for one answer is searched by the node, for the first word. */
const found = useServices(() =>
  isSearching.value && services.isTruncated.value ? { name: page.search.trim().split(/\s+/)[0] ?? '' } : null,
);
const checksAnswer = useChecks().answer;
const wholeGraph = useGraph();
const workloads = useWorkloads().answer;
const layout = useTemplateRef('layout');
const machinesPanel = useTemplateRef('machinesPanel');
const isSmall = computed(() => (network.view.value?.nodes.size ?? 0) <= maxOverviewNodes);

/** A large fleet has a frame for each role, or else for each zone. The choice ignores faults, so that no box moves. */
const groupLabel = computed(() => {
  const labels = [page.group ?? '', 'role', 'pool', 'zone'];
  return labels.find((label) => network.labels.value.includes(label)) ?? '';
});
const machines = steadyComputed(() => {
  const { value: view } = network.view;
  if (view === null) return [];
  return [...view.nodes.values()].map(({ node }) => ({
    id: node.id,
    name: nameOf(view, node.id),
    group: isSmall.value ? '' : printable(labelOf(node, groupLabel.value)) || `other ${network.memberNoun.value}s`,
  }));
});
const findings = steadyComputed(() => network.chosenFindings.value);
const checks = computed(() => checksAnswer.value?.checks ?? []);
const graph = computed(() => wholeGraph.value ?? emptyGraph);
const namespaceGraph = computed(
  () => monitorPage.namespace && graphOfNamespace(graph.value, monitorPage.namespace, findings.value),
);
const map = computed(() => {
  const sites = checks.value.flatMap(({ name, entrance }) => (entrance ? name : []));
  return dependencyMapOf(new ServiceGraph(namespaceGraph.value || graph.value, sites), machines.value, findings.value);
});

const namespaces = steadyComputed(() => {
  const owners = network.findings.value.flatMap(({ owners: own = [], isQuiet }) => (isQuiet ? [] : own));
  const troubled = new Set(owners.map(({ namespace }) => namespace));
  return [...new Set(allWorkloadsOf(workloads.value).map(({ namespace }) => namespace))]
    .sort((a, b) => Number(troubled.has(b)) - Number(troubled.has(a)) || compareNumerically(a, b))
    .map((name) => ({ value: name, text: printable(name), note: troubled.has(name) ? 'incident' : '' }));
});

function isInNamespace({ id, check }: ServiceRow): boolean {
  if (monitorPage.namespace === null || !namespaceGraph.value) return true;
  if (check === undefined) return id.startsWith(`workload//${monitorPage.namespace}/`);
  const details = checks.value.find(({ name }) => name === check.name);
  return details !== undefined && isCheckOfNamespace(details, monitorPage.namespace, namespaceGraph.value);
}

const chosenRows = computed(() => services.rows.value.filter(isInNamespace));
const rows = computed(() => {
  const listed = new Set(chosenRows.value.map(({ id }) => id));
  const further = found.rows.value.filter((row) => !listed.has(row.id) && isInNamespace(row));
  return [...chosenRows.value, ...further].filter(({ name, place, now, check }) =>
    hasWords(`${name} ${check?.name ?? ''} ${place} ${now}`, page.search),
  );
});
const namedRow = computed(() => rows.value.find(({ name }) => hasWords(name, page.search)));
const workloadCount = computed(() =>
  workloads.value?.state === 'listed' ? chosenRows.value.filter(({ check }) => !check).length : null,
);
const hasList = computed(() => rows.value.length + services.caveats.value.length > 0);

const machinesForm = computed(() => page.view ?? (isSmall.value ? 'list' : 'map'));
const isGraphWide = computed(() => !isSearching.value && leadsFirstScreen(machines.value.length));
/** The machines stand beside the graph or the services. Without either, or as a large network, they get the wide column. */
const areMachinesWide = computed(
  () => !isGraphWide.value && (machinesForm.value === 'map' || !isSmall.value || services.rows.value.length === 0),
);
/** The picture stands above the graph while it explains an incident. During a search, the lists say more. */
const isPictureFirst = computed(
  () => !isSearching.value && [...map.value.boxes, ...map.value.arrows].some(({ mark }) => mark !== null),
);

defineExpose({
  focusList: (): void => layout.value?.focusList(namedRow.value !== undefined),
  /** Opens the first service of that name, or else the first of the other matches. */
  openFirstMatch: (): void => {
    if (namedRow.value === undefined) layout.value?.openFirstMatch();
    else monitorPage.showService(pageOfRow(namedRow.value));
  },
});
</script>

<template>
  <OverviewLayout ref="layout" @focus-machines="machinesPanel?.focus()">
    <template #status>
      <ChoiceMenu
        v-if="namespaces.length > 0"
        label="Choose a namespace"
        title="Show the namespace"
        :choices="[{ value: '*', text: 'all' }, ...namespaces]"
        :selected="monitorPage.namespace ?? '*'"
        @choose="(name) => monitorPage.showNamespace(name === '*' ? null : name)"
      >
        <span class="secondary">namespace</span> <span class="truncate">{{ monitorPage.namespace ?? 'all' }}</span>
      </ChoiceMenu>
      <FindingsHeadline :workload-count="workloadCount" />
      <IncidentCards v-if="!isSearching" :graph="graph" />
    </template>
    <template #main>
      <MachinesPanel v-if="areMachinesWide" ref="machinesPanel" :form="machinesForm" />
      <PastUsage v-if="page.pastMs !== null" />
      <DependencyPicture v-if="isPictureFirst && map.arrows.length > 0" :map="map" :rows="services.rows.value" />
      <LiveGossip v-if="isGraphWide" :shares-column="hasList || map.arrows.length > 0" />
      <ServiceList
        v-if="hasList"
        :rows="rows"
        :caveats="services.caveats.value"
        :is-stale="services.isStale.value || network.outdatedFor.value !== null"
      />
      <SearchResults v-if="page.search !== ''" />
      <DependencyPicture v-if="!isPictureFirst && map.arrows.length > 0" :map="map" :rows="services.rows.value" />
    </template>
    <template #side>
      <template v-if="!isSearching && !isGraphWide">
        <LiveGossip v-if="machines.length > 1" />
        <PodsPanel v-else-if="network.isOneHost.value && network.newest.value?.asOf.cutOffSince === undefined" />
      </template>
      <MachinesPanel v-if="!areMachinesWide" ref="machinesPanel" :form="machinesForm" />
      <template v-if="page.pastMs === null && page.search === '' && monitorPage.namespace === null">
        <MessagesPanel />
        <GapsPanel />
        <Outlook :checks="checks" />
      </template>
    </template>
  </OverviewLayout>
</template>
