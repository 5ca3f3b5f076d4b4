<script setup lang="ts">
/** The pods of one workload: where each runs, how it last ended, and what it uses of its limits. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import type { PodsResponse } from '@starling/monitor/api';
import { formatCount, formatQuantity, formatSince } from '../../../domain/format.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';

type Pod = PodsResponse['pods'][number];

/** `nodeIds`: the id of the node on each machine, by the name of the machine. */
const props = defineProps<{ answer: PodsResponse; error: string | null; nodeIds: ReadonlyMap<string, string> }>();
const network = useNetwork();
const page = usePage();
/** A usage above this share of its limit is marked. */
const nearLimit = 0.9;

const formats = {
  cpuCores: (cores: number): string => `${formatCount(Math.round(1_000 * cores))}m`,
  memoryBytes: (bytes: number): string => formatQuantity(bytes, 'By', ''),
} as const;

function amountOf({ usage, limits }: Pod, resource: keyof typeof formats): { text: string; isNear: boolean } {
  const used = usage?.[resource];
  const limit = limits[resource];
  const format = formats[resource];
  if (limit === undefined)
    return { text: used === undefined ? 'no limit' : `${format(used)}, no limit`, isNear: false };
  if (used === undefined) return { text: `limit ${format(limit)}`, isNear: false };
  return { text: `${format(used)} of ${format(limit)}`, isNear: used >= nearLimit * limit };
}

const rows = computed(() =>
  props.answer.pods.map((pod) => {
    const { name, machine, state, isReady, restarts, lastExit } = pod;
    const exitedAt = lastExit && formatSince(Date.parse(lastExit.time), network.nowMs.value);
    return {
      name,
      machine,
      isReady,
      restarts,
      node: props.nodeIds.get(machine),
      state: state === 'Running' && !isReady ? 'Running, not ready' : state,
      exit: lastExit && `${lastExit.container}: ${lastExit.reason || 'exit'}, code ${lastExit.code}, ${exitedAt}`,
      amounts: { CPU: amountOf(pod, 'cpuCores'), Memory: amountOf(pod, 'memoryBytes') },
    };
  }),
);
const note = computed(() => {
  const { state, usage, pods } = props.answer;
  if (props.error !== null) return `Not up to date: ${props.error}`;
  if (state === 'waiting') return 'Waiting for the Kubernetes API ...';
  if (state !== 'listed') return 'Starling has no right to list these pods, or does not watch their namespace.';
  if (pods.length === 0) return 'The workload has no pod.';
  return usage === 'unavailable' ? 'The usage is unknown: it needs metrics-server, and the right to read it.' : null;
});
</script>

<template>
  <section class="panel padded" aria-label="Pods" data-testid="pods">
    <h2>Pods</h2>
    <table v-if="rows.length > 0" class="ruled">
      <thead class="small secondary">
        <tr>
          <th
            v-for="title in ['Pod', 'State', 'Machine', 'Restarts', 'Last exit', 'CPU', 'Memory']"
            :key="title"
            scope="col"
          >
            {{ title }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row in rows" :key="row.name">
          <th scope="row"><SeverityIcon :severity="row.isReady ? 'good' : 'critical'" /> {{ printable(row.name) }}</th>
          <td data-title="State" :class="{ failed: !row.isReady }">{{ printable(row.state) }}</td>
          <td data-title="Machine">
            <a v-if="row.node" :href="page.addressOf(row.node)" @click.exact.prevent="page.node = row.node">{{
              printable(row.machine)
            }}</a>
            <template v-else>{{ printable(row.machine) || 'none' }}</template>
          </td>
          <td data-title="Restarts">{{ formatCount(row.restarts) }}</td>
          <td data-title="Last exit" :class="{ secondary: !row.exit }">{{ printable(row.exit ?? 'none') }}</td>
          <td
            v-for="({ text, isNear }, title) in row.amounts"
            :key="title"
            :data-title="title"
            :class="{ suspect: isNear }"
          >
            {{ text }}
          </td>
        </tr>
      </tbody>
    </table>
    <p v-if="answer.omitted > 0" class="secondary">and {{ formatCount(answer.omitted) }} more</p>
    <p v-if="note !== null" role="status" class="secondary">{{ note }}</p>
  </section>
</template>

<style scoped>
section {
  margin-bottom: 12px;
}
th,
td {
  padding: 5px 12px 5px 0;
}
/* On a phone, each pod is a list of titled values. */
@media (max-width: 760px) {
  thead {
    display: none;
  }
  tbody tr {
    display: grid;
    padding: 6px 0;
  }
  th {
    font-weight: 600;
  }
  td {
    display: grid;
    grid-template-columns: 80px minmax(0, 1fr);
    padding: 1px 0;
  }
  td::before {
    color: var(--text-secondary);
    content: attr(data-title);
  }
}
</style>
