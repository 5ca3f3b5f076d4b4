<script setup lang="ts">
/** The containers and systemd services of a host. Nothing is shown for a node that does not publish them. */
import { computed, ref } from 'vue';
import { fetchDecodedRecord, isNotFound } from '../../../api/rest.ts';
import { formatSince } from '../../../domain/format.ts';
import { hostServiceRows, type HostServices } from '../../domain/host-services.ts';
import { useMonitorNetwork } from '../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { usePoll } from '../../../stores/poll.ts';
import ServiceLink from '../service/ServiceLink.vue';
import SeverityIcon from '../../../components/SeverityIcon.vue';

const props = defineProps<{ nodeId: string }>();
const network = useMonitorNetwork();
const page = usePage();

/** The details below must stay within reach on a host with many services. */
const foldedRows = 12;
/** Nodes measure every 30 s, so an older list gets its time. */
const oldMs = 120_000;

const { answer } = usePoll({
  wanted: () => (page.pastMs === null ? props.nodeId : null),
  intervalMs: () => 5_000,
  request: () =>
    fetchDecodedRecord(props.nodeId, 'services', page.from).then(
      ({ value }) => value as HostServices | null,
      (error: unknown) => (isNotFound(error) ? null : Promise.reject(error as Error)),
    ),
});

const isUnfolded = ref(false);
const rows = computed(() =>
  hostServiceRows(answer.value?.services ?? [], props.nodeId, network.findingsByNode.value.get(props.nodeId) ?? []),
);
const shown = computed(() => (isUnfolded.value ? rows.value : rows.value.slice(0, foldedRows)));
const hasImages = computed(() => rows.value.some(({ image }) => image !== ''));
const time = computed(() => {
  const measuredMs = Date.parse(answer.value?.measured ?? '');
  return network.nowMs.value - measuredMs > oldMs ? `at ${formatSince(measuredMs, network.nowMs.value)}` : '';
});
</script>

<template>
  <section v-if="rows.length > 0" data-testid="host-services">
    <h2>
      Containers and services <span class="muted">{{ time }}</span>
    </h2>
    <table class="ruled">
      <thead>
        <tr>
          <th scope="col">Name</th>
          <th scope="col" class="state">State</th>
          <th v-if="hasImages" scope="col" class="image">Image</th>
          <th scope="col" class="figure restarts">Restarts</th>
          <th scope="col" class="figure">CPU</th>
          <th scope="col" class="figure">Memory</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row in shown" :key="row.unit">
          <th scope="row" class="truncate" :title="row.name">
            <ServiceLink :service="row.service">{{ row.name }}</ServiceLink>
          </th>
          <td class="truncate"><SeverityIcon :severity="row.severity" /> {{ row.state }}</td>
          <td v-if="hasImages" class="image truncate secondary" :title="row.image">{{ row.image }}</td>
          <td class="figure restarts">{{ row.restarts }}</td>
          <td class="figure">{{ row.cpu }}</td>
          <td class="figure">{{ row.memory }}</td>
        </tr>
      </tbody>
    </table>
    <button v-if="shown.length < rows.length" type="button" class="link" @click="isUnfolded = true">
      Show all {{ rows.length }}
    </button>
    <p v-else-if="answer && answer.omitted > 0" class="secondary">{{ answer.omitted }} more are not listed.</p>
  </section>
</template>

<style scoped>
section {
  margin: 12px 0 4px;
  padding: 10px 12px;
  border: 1px solid var(--border);
  border-radius: 6px;
  background: var(--surface);
}
table {
  table-layout: fixed;
}
thead th {
  color: var(--text-muted);
}
.state {
  width: 120px;
}
.figure {
  width: 90px;
  padding-right: 0;
  text-align: right;
  white-space: nowrap;
}
@media (width < 640px) {
  .image,
  .restarts {
    display: none;
  }
  .state {
    width: 88px;
  }
  .figure {
    width: 62px;
  }
}
</style>
