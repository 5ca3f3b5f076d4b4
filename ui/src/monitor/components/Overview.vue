<script setup lang="ts">
/** The first screen. It answers three questions: is anything broken, what runs here, and how do the machines talk? */
import { computed, defineAsyncComponent, useTemplateRef } from 'vue';
import { compareNumerically, printable } from '@starling/contract';
import { allWorkloadsOf } from '@starling/monitor/api';
import { dependencyMapOf } from '../domain/dependency-map.ts';
import { hasWords } from '../domain/incident-text.ts';
import { graphOfNamespace, isCheckOfNamespace } from '../domain/namespace-view.ts';
import { nameOf } from '../../domain/network-view.ts';
import { labelOf } from '../../domain/node-groups.ts';
import { ServiceGraph } from '@starling/monitor/core/causes/service-graph';
import { pageOfRow, type ServiceRow } from '../domain/service-rows.ts';
import { maxOverviewNodes } from '../../domain/vitals.ts';
import { useChecks } from '../stores/checks.ts';
import { emptyGraph, useGraph } from '../stores/graph.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useServices } from '../stores/services.ts';
import { steadyComputed } from '../../stores/steady.ts';
import { useWorkloads } from '../stores/workloads.ts';
import ChoiceMenu from '../../components/ChoiceMenu.vue';
import LiveGossip from '../../components/gossip/LiveGossip.vue';
import GapsPanel from './GapsPanel.vue';
import Headline from '../../components/Headline.vue';
import IncidentCards from './IncidentCards.vue';
import MachinesPanel from '../../components/MachinesPanel.vue';
import DependencyPicture from './service/DependencyPicture.vue';
import ServiceList from './service/ServiceList.vue';
import MessagesPanel from './settings/MessagesPanel.vue';

const Outlook = defineAsyncComponent(() => import('./Outlook.vue'));
const PastUsage = defineAsyncComponent(() => import('./metrics/PastUsage.vue'));
const SearchResults = defineAsyncComponent(() => import('./SearchResults.vue'));
const TenPodsPanel = defineAsyncComponent(() => import('./TenPodsPanel.vue'));

const page = usePage();
const network = useNetwork();
const services = useServices();
const isSearching = computed(() => page.search.trim() !== '');
/** A list that is too long for one answer is searched by the node, for the first word. */
const found = useServices(() =>
  isSearching.value && services.isTruncated.value ? { name: page.search.trim().split(/\s+/)[0] ?? '' } : null,
);
const checksAnswer = useChecks().answer;
const wholeGraph = useGraph();
const workloads = useWorkloads().answer;
const root = useTemplateRef('root');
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
    group: isSmall.value ? '' : printable(labelOf(node, groupLabel.value)) || 'other machines',
  }));
});
const findings = steadyComputed(() => network.chosenFindings.value);
const checks = computed(() => checksAnswer.value?.checks ?? []);
const graph = computed(() => wholeGraph.value ?? emptyGraph);
const namespaceGraph = computed(() => page.namespace && graphOfNamespace(graph.value, page.namespace, findings.value));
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
  if (page.namespace === null || !namespaceGraph.value) return true;
  if (check === undefined) return id.startsWith(`workload//${page.namespace}/`);
  const details = checks.value.find(({ name }) => name === check.name);
  return details !== undefined && isCheckOfNamespace(details, page.namespace, namespaceGraph.value);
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
/** Pods watch no workloads, so a network of pods has hardly any services. */
const hasFewServices = computed(() => services.rows.value.length === 0 || network.memberNoun.value === 'pod');
/** The machines stand beside the services. With few services, or with many machines, they need the wide column. */
const areMachinesWide = computed(() => machinesForm.value === 'map' || !isSmall.value || hasFewServices.value);
/** The picture explains an incident. Without an incident, or during a search, the lists say more. */
const isPictureFirst = computed(
  () => !isSearching.value && network.attention.value.some(({ severity }) => severity !== 'info'),
);

/** Moves the focus through the links of the matches, and from the last link to the list of machines. */
function moveFocus(step: 1 | -1): void {
  const links = isSearching.value ? [...(root.value?.querySelectorAll<HTMLElement>('a[data-match]') ?? [])] : [];
  const next = links[links.findIndex((link) => link === document.activeElement) + step];
  if (next !== undefined) next.focus();
  else if (step === 1) machinesPanel.value?.focus();
}

function onArrow(event: KeyboardEvent, step: 1 | -1): void {
  if (!isSearching.value || !(event.target as HTMLElement).matches('a[data-match]')) return;
  event.preventDefault();
  moveFocus(step);
}

defineExpose({
  focusList: (): void =>
    isSearching.value && network.matches.value.size > 0 && namedRow.value === undefined
      ? machinesPanel.value?.focus()
      : moveFocus(1),
  /** Opens the first service of that name, or else the first machine, or else the first of the other matches. */
  openFirstMatch: (): void => {
    const [machine] = network.matches.value;
    if (namedRow.value !== undefined) page.showService(pageOfRow(namedRow.value));
    else if (machine !== undefined) page.node = machine;
    else root.value?.querySelector<HTMLElement>('a[data-match]')?.click();
  },
});
</script>

<template>
  <div ref="root" class="overview" @keydown.down="onArrow($event, 1)" @keydown.up="onArrow($event, -1)">
    <section class="stack status" aria-label="State of the network">
      <ChoiceMenu
        v-if="namespaces.length > 0"
        label="Choose a namespace"
        title="Show the namespace"
        :choices="[{ value: '*', text: 'all' }, ...namespaces]"
        :selected="page.namespace ?? '*'"
        @choose="(name) => page.showNamespace(name === '*' ? null : name)"
      >
        <span class="secondary">namespace</span> <span class="truncate">{{ page.namespace ?? 'all' }}</span>
      </ChoiceMenu>
      <Headline :workload-count="workloadCount" />
      <IncidentCards v-if="!isSearching" :graph="graph" />
    </section>
    <div class="stack column">
      <MachinesPanel v-if="areMachinesWide" ref="machinesPanel" :form="machinesForm" />
      <PastUsage v-if="page.pastMs !== null" />
      <DependencyPicture v-if="isPictureFirst && map.arrows.length > 0" :map="map" :rows="services.rows.value" />
      <ServiceList
        v-if="hasList"
        :rows="rows"
        :caveats="services.caveats.value"
        :is-stale="services.isStale.value || network.outdatedFor.value !== null"
      />
      <SearchResults v-if="page.search !== ''" />
      <DependencyPicture v-if="!isPictureFirst && map.arrows.length > 0" :map="map" :rows="services.rows.value" />
    </div>
    <div class="stack column">
      <template v-if="!isSearching">
        <LiveGossip v-if="machines.length > 1" />
        <TenPodsPanel v-else-if="network.isOneHost.value && network.newest.value?.asOf.cutOffSince === undefined" />
      </template>
      <MachinesPanel v-if="!areMachinesWide" ref="machinesPanel" :form="machinesForm" />
      <template v-if="page.pastMs === null && page.search === '' && page.namespace === null">
        <MessagesPanel />
        <GapsPanel />
        <Outlook :checks="checks" />
      </template>
    </div>
  </div>
</template>

<style scoped>
.overview {
  display: grid;
  grid-template-columns: minmax(0, 1fr) clamp(360px, 32%, 520px);
  align-items: start;
  gap: 12px;
  width: 100%;
  max-width: 1800px;
  margin: 0 auto;
  padding: 12px 16px;
}
.status {
  position: relative;
  grid-column: 1 / -1;
  gap: 8px;
}
.status > :deep(.trigger) {
  justify-self: start;
}
@media (max-width: 900px) {
  .overview {
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding: 8px;
  }
  .column {
    gap: 8px;
  }
}
</style>
