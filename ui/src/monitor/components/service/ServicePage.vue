<script setup lang="ts">
/** The page of one service: a check, a port, a unit, a container or a workload. The component is created anew for each. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { allWorkloadsOf, decodeUnit, type Finding, isCheckOf, muteNameOf, titleOf } from '@starling/monitor/api';
import { serviceNameOf, serviceOfRule } from '@starling/monitor/ui';
import { nameOf, selectorOfNode } from '../../../domain/network-view.ts';
import { isService, pageNameOf, scopeOf } from '../../domain/service-scope.ts';
import { useChartWindow } from '../../../stores/chart-window.ts';
import { useChecks } from '../../stores/checks.ts';
import { emptyGraph, useGraph } from '../../stores/graph.ts';
import { useIncidentList } from '../../stores/incidents.ts';
import { useMonitorNetwork } from '../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { useMonitorPage } from '../../stores/page.ts';
import { useServicePast } from '../../stores/service-past.ts';
import { useServices } from '../../stores/services.ts';
import { usePods, useWorkloads } from '../../stores/workloads.ts';
import AcknowledgeButton from '../AcknowledgeButton.vue';
import ChangeRows from '../ChangeRows.vue';
import FindingLink from '../incident/FindingLink.vue';
import IncidentFrame from '../incident/IncidentFrame.vue';
import IncidentRows from '../incident/IncidentRows.vue';
import SilenceButton from '../machine/SilenceButton.vue';
import QuietNote from '../QuietNote.vue';
import SilenceNote from '../SilenceNote.vue';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import CheckDetails from './CheckDetails.vue';
import PodTable from './PodTable.vue';
import ServiceCharts from './ServiceCharts.vue';
import ServiceFacts from './ServiceFacts.vue';
import ServiceLink from './ServiceLink.vue';

/** `name`: the name of a check, or the id of a subject of the graph. */
const props = defineProps<{ name: string }>();
const maxRows = 10;
const maxChecks = 3;
const network = useMonitorNetwork();
const page = usePage();
const monitorPage = useMonitorPage();
const { answer, error } = useChecks();
const graph = useGraph();
const workloads = useWorkloads().answer;
const incidentList = useIncidentList().answer;
const { range, timeWindow } = useChartWindow('1h');

const id = /^[a-z]+\/[0-9a-f]*\//.test(props.name) ? props.name : `check//${props.name}`;
const [type = '', node = '', ...nameParts] = id.split('/');
const ownName = nameParts.join('/');
const scope = computed(() => scopeOf(graph.value ?? emptyGraph, id));
const namesOf = (wanted: string): string[] =>
  scope.value.members.flatMap((member) => (member.type === wanted ? member.name : []));
const checks = computed(() =>
  (answer.value?.checks ?? []).filter(({ name }) => name === props.name || namesOf('check').includes(name)),
);
const workload = computed(() =>
  allWorkloadsOf(workloads.value).find(({ namespace, name }) =>
    [ownName, ...namesOf('workload')].includes(`${namespace}/${name}`),
  ),
);
const { answer: pods, error: podsError } = usePods(() =>
  workload.value === undefined ? null : `${workload.value.namespace}/${workload.value.name}`,
);
/** The id of the node on each Kubernetes machine. A live node comes last, and so replaces its predecessors. */
const nodeIds = computed(() => {
  const nodes = [...(network.newest.value?.nodes.values() ?? [])].map((known) => known.node);
  nodes.sort((a, b) => Number(a.state === 'alive') - Number(b.state === 'alive'));
  return new Map(nodes.map((each) => [each.labels['machine'] ?? each.name, each.id]));
});
const entrances = computed(() => checks.value.filter(({ entrance }) => entrance !== undefined));
const machines = computed(() => {
  const { value: view } = network.newest;
  const ids = new Set([node, ...scope.value.members.map((member) => member.node)]);
  return [...ids].flatMap((each) => (view?.nodes.has(each) ? { id: each, name: nameOf(view, each) } : []));
});
const services = useServices(() => ({ subject: id }));
const row = computed(() => services.rows.value[0]);
/** Without the service's row, the page says why the list may lack that row. */
const caveats = computed(() => (row.value === undefined ? services.caveats.value : []));
const title = computed(() => {
  if (type === 'check' && node === '') return printable(ownName);
  const program =
    (type === 'check' ? undefined : namesOf('unit').map(serviceNameOf)[0]) ??
    (type === 'port' ? `port ${ownName}` : serviceNameOf(ownName));
  return printable(node === '' ? program : `${program} on ${machines.value[0]?.name ?? 'an unknown machine'}`);
});
const ownIds = computed(() => [id, ...scope.value.members.map((member) => member.id)]);
const { answer: past, error: pastError } = useServicePast(
  () => id,
  () => timeWindow.value,
);
const hasCharts = computed(() => (past.value?.series.length ?? 0) > 0);
const neighbours = computed(() =>
  Object.entries({ Needs: scope.value.needs, 'Needed by': scope.value.neededBy }).filter(([, list]) => list.length > 0),
);
const hasEntrances = computed(() => type !== 'check' && entrances.value.length > 0);
const isLoading = computed(
  () => graph.value === null || (type === 'check' && page.pastMs === null && answer.value === null),
);
const isKnown = computed(
  () =>
    scope.value.members.length + checks.value.length + machines.value.length > 0 ||
    workload.value !== undefined ||
    (page.pastMs !== null && hasCharts.value),
);

const isOfOwnSeries = (finding: Finding): boolean =>
  past.value?.services.includes(serviceOfRule(finding) ?? '') === true && ['', finding.node].includes(past.value.node);
const isOwn = (finding: Finding): boolean =>
  ownIds.value.includes(finding.about ?? '') ||
  (type !== 'check' && isOfOwnSeries(finding)) ||
  checks.value.some((check) => isCheckOf(check, finding));
const findings = computed(() => network.presentFindings.value.filter(isOwn));
const causes = computed(() => {
  const keys = new Set(findings.value.map(({ key, causeKey = key }) => causeKey));
  return network.presentFindings.value.filter(({ key }) => keys.has(key));
});
const alerting = computed(() =>
  causes.value.filter(
    ({ acknowledged, silence, isQuiet, role }) => acknowledged ?? (!silence && (!isQuiet || role === 'cause')),
  ),
);
const incidents = computed(() =>
  (incidentList.value?.incidents ?? []).filter(({ cause, victims }) =>
    [cause, ...victims].some(({ finding }) => isOwn(finding)),
  ),
);
const bands = computed(() => {
  const pageMsOf = incidentList.value?.pageMsOf ?? Date.parse;
  return incidents.value
    .flatMap(({ cause, victims }) => [cause, ...victims].filter(({ finding }) => isOwn(finding)))
    .map(({ start, end, finding }) => ({
      fromMs: pageMsOf(start),
      toMs: end === null ? Number.MAX_SAFE_INTEGER : pageMsOf(end),
      colour: finding.severity === 'critical' ? '--failed' : '--suspect',
      label: '',
    }));
});
/** A container has its own files and packages, so the changes of its host are folded away. */
const changes = computed(() => {
  const all = [...(past.value?.changes ?? [])].reverse();
  const isInContainer = [ownName, ...namesOf('unit')].some((unit) => decodeUnit(unit).type === 'container');
  const ofHost = isInContainer ? all.filter((change) => change.owners === undefined && change.type !== 'mark') : [];
  return { ofHost, own: all.filter((change) => !ofHost.includes(change)) };
});
/** A silence selects a check by its name, and a service of a machine by the ids that its findings have or would have. */
const selectors = computed(() => {
  const ofChecks = checks.value.map(({ name, cause }) => ({ node: '', rule: cause ?? `check:${name}` }));
  const ids = [
    ...namesOf('port').flatMap((port) => [`port-closed:${port}`, `examined:port:${port}`]),
    ...namesOf('unit').flatMap((unit) => (unit === '' ? [] : `unit-failed:${unit}`)),
    ...(type === 'workload' ? [ownName] : namesOf('workload')).map((name) => `workload-down:${name}`),
    ...findings.value.flatMap((finding) => (finding.about?.startsWith('check/') ? [] : finding.id)),
  ];
  const others =
    type === 'check'
      ? []
      : [...new Set(ids)].map((rule) => ({ node: node && selectorOfNode(network.newest.value, node), rule }));
  return [...ofChecks, ...others];
});
</script>

<template>
  <IncidentFrame :title="title" :error="answer === null ? error : null" :is-loading="isLoading">
    <template v-if="isKnown">
      <div class="page-facts">
        <AcknowledgeButton v-if="alerting.length > 0" :causes="alerting" />
        <span v-for="caveat in caveats" :key="caveat" role="status" class="secondary">{{ caveat }}</span>
        <span v-if="causes.length + caveats.length === 0 && row === undefined && page.pastMs === null"
          ><SeverityIcon severity="good" /> No fault is known</span
        >
        <span v-for="cause in causes" :key="cause.key">
          <SeverityIcon :severity="cause.isQuiet ? 'info' : cause.severity" />
          {{ printable(titleOf([cause])) }} · <FindingLink :finding="cause" /> <QuietNote :findings="[cause]" />
          <SilenceNote v-if="muteNameOf(cause) !== null" :findings="[cause]" />
        </span>
        <span v-if="workload !== undefined">{{ workload.kind }}</span>
        <a
          v-if="workload !== undefined"
          :href="monitorPage.addressOfNamespace(workload.namespace)"
          @click.exact.prevent="monitorPage.showNamespace(workload.namespace)"
          >namespace {{ workload.namespace }}</a
        >
        <span v-for="port in namesOf('port').slice(0, maxRows)" :key="port">port {{ port }}</span>
        <a
          v-for="machine in machines.slice(0, maxRows)"
          :key="machine.id"
          :href="page.addressOf(machine.id)"
          @click.exact.prevent="page.node = machine.id"
          >{{ machine.name }}</a
        >
        <SilenceButton v-if="selectors.length > 0" :name="title" :selectors="selectors" :findings="findings" />
      </div>
      <ServiceFacts v-if="row !== undefined" :row="row" />
      <ServiceCharts
        v-if="past && hasCharts"
        :past="{ ...past, changes: changes.own }"
        :own-services="[...namesOf('unit'), ...namesOf('workload')].filter(Boolean).map(serviceNameOf)"
        :range="range"
        :time-window="timeWindow"
        :bands="bands"
      >
        <PodTable v-if="pods !== null" :answer="pods" :error="podsError" :node-ids="nodeIds" />
      </ServiceCharts>
      <PodTable v-else-if="pods !== null" :answer="pods" :error="podsError" :node-ids="nodeIds" />
      <div class="page-columns">
        <div v-if="answer !== null && checks.length > 0" class="page-column">
          <CheckDetails
            v-for="check in checks.slice(0, maxChecks)"
            :key="check.name"
            :check="check"
            :answer="answer"
            :error="error"
          />
        </div>
        <div class="page-column">
          <section v-if="hasEntrances || neighbours.length > 0" class="panel padded" data-testid="neighbours">
            <template v-if="hasEntrances">
              <h2>Sites</h2>
              <p class="neighbours">
                <span v-for="{ name: entrance, state } in entrances" :key="entrance">
                  <ServiceLink :service="entrance">{{ printable(entrance) }}</ServiceLink>
                  <strong v-if="state === 'down'" class="failed"> fails</strong>
                </span>
              </p>
            </template>
            <template v-for="[heading, list] in neighbours" :key="heading">
              <h2>{{ heading }}</h2>
              <p class="neighbours">
                <span v-for="subject in list.slice(0, 4 * maxRows)" :key="subject.id">
                  <ServiceLink v-if="isService(subject)" :service="pageNameOf(subject)">{{ subject.text }}</ServiceLink>
                  <template v-else>{{ subject.text }}</template>
                  <strong v-if="subject.isFailing && heading === 'Needs'" class="failed"> fails</strong>
                </span>
                <span v-if="list.length > 4 * maxRows">and {{ list.length - 4 * maxRows }} more</span>
              </p>
            </template>
          </section>
          <section v-if="incidentList !== null" class="panel padded">
            <h2>Incidents</h2>
            <p v-if="incidents.length === 0" class="secondary">No incident is on record.</p>
            <IncidentRows v-else :incidents="incidents.slice(0, maxRows)" :page-ms-of="incidentList.pageMsOf" />
          </section>
          <section class="panel padded">
            <h2>Changes</h2>
            <ChangeRows v-if="past" :changes="changes.own.slice(0, maxRows)" />
            <details v-if="changes.ofHost.length > 0">
              <summary class="secondary">Changes of the host</summary>
              <ChangeRows :changes="changes.ofHost.slice(0, maxRows)" />
            </details>
            <p v-if="pastError" role="alert" class="failed">Not up to date. {{ pastError }}</p>
          </section>
        </div>
      </div>
    </template>
    <p v-else-if="!isLoading" class="secondary">
      This view has no service of this name. {{ type === 'check' ? answer?.unlisted?.text : '' }}
    </p>
  </IncidentFrame>
</template>

<style scoped>
.neighbours {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 20px;
}
.neighbours + h2 {
  margin-top: 10px;
}
</style>
