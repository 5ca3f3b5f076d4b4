<script setup lang="ts">
/** What is worth knowing beside the open incidents: the last incident, recent changes, and without an outage what runs out next. */
import { computed } from 'vue';
import { formatSpan, printable } from '@starling/contract';
import { type CheckInfo, diskOfResource } from '@starling/monitor/api';
import { fetchNodes } from '../../api/rest.ts';
import { certificateText } from '../domain/check-rows.ts';
import { type KnownNode, nameOf, readingsOf } from '../../domain/network-view.ts';
import { maxOverviewNodes, mountpointOf } from '../../domain/vitals.ts';
import { useRecentChanges } from '../stores/changes.ts';
import { useIncidentList } from '../stores/incidents.ts';
import { useMonitorNetwork } from '../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';
import ChangeRows from './ChangeRows.vue';
import IncidentRows from './incident/IncidentRows.vue';

const props = defineProps<{ checks: readonly CheckInfo[] }>();
const maxRows = 4;
/** A disk or a memory with more room than this, and a certificate with more time, are not worth a line. */
const minShare = 0.8;
const maxCertificateSeconds = 30 * 86_400;
const network = useMonitorNetwork();
const page = usePage();
const incidents = useIncidentList(10 * 60_000).answer;
const allChanges = useRecentChanges();
/** Each machine notes the same new policy, so only the first change with a text is listed. */
const changes = computed(() =>
  allChanges.value
    .slice(0, 200)
    .filter(({ text }, index, all) => all.findIndex((other) => other.text === text) === index)
    .slice(0, maxRows),
);
const lastIncident = computed(() => incidents.value?.incidents.find(({ end, isQuiet }) => end !== null && !isQuiet));

const hasOutage = computed(() => network.attention.value.some(({ severity }) => severity === 'critical'));

function forecastOf(id: string): string | undefined {
  const resource = /^starling\.time_left\{.*resource="(.*)"\}/.exec(id)?.[1];
  const disk = diskOfResource(resource ?? '');
  return disk === undefined || disk.isInodes || disk.isPool ? resource : `disk ${disk.name}`;
}
const shareOf = (id: string): string | undefined => (id === 'system.memory.utilization' ? 'memory' : mountpointOf(id));
const shareNameOf = (machine: string, id: string): string =>
  `${machine}: ${shareOf(id) === 'memory' ? 'memory' : `disk ${shareOf(id)}`}`;
/** The stream has only the main metrics, which must do in a large network. A condition adds the value that it is about. */
async function readAll(): Promise<readonly Pick<KnownNode, 'node' | 'readings'>[]> {
  const known = [...(network.newest.value?.nodes.values() ?? [])];
  if (known.length > maxOverviewNodes) return known;
  const { nodes, metrics } = await fetchNodes(page.from);
  const definitions = new Map(Object.entries(metrics));
  return nodes.map((node) => ({ node, readings: readingsOf(node, definitions, undefined) }));
}
const values = usePoll({
  wanted: () => 'values',
  intervalMs: () => 30_000,
  request: async () => {
    const alive = (await readAll()).filter(({ node }) => node.state === 'alive');
    const { value: view } = network.newest;
    return alive.flatMap(({ node, readings }) => {
      const machine = view === null ? node.name : nameOf(view, node.id);
      const judged = (node.conditions ?? []).map(({ metric, value }): [string, number | null] => [
        metric ?? '',
        value ?? null,
      ]);
      return [...new Map([...judged, ...readings])].flatMap(([id, value]) =>
        value !== null && (forecastOf(id) ?? shareOf(id)) ? { id, machine, value } : [],
      );
    });
  },
}).answer;

/** Forecasts and certificates have a date, and come first. The fullest disk and the fullest memory follow. */
const runningOut = computed(() => {
  const nowMs = Date.now();
  const all = values.value ?? [];
  const dated = [
    ...all.flatMap(({ id, machine, value }) =>
      forecastOf(id) === undefined
        ? []
        : { what: `${machine}: ${forecastOf(id)}`, text: `full in ${formatSpan(value)}`, seconds: value },
    ),
    ...props.checks.flatMap(({ name, certificate }) =>
      certificate === null || Date.parse(certificate.notAfter) - nowMs > 1_000 * maxCertificateSeconds
        ? []
        : {
            what: name,
            text: certificateText(certificate, nowMs),
            seconds: (Date.parse(certificate.notAfter) - nowMs) / 1_000,
          },
    ),
  ].sort((a, b) => a.seconds - b.seconds);
  const soonest = dated.slice(0, maxRows - 2);
  // A memory or a disk that is listed with its forecast is not listed again with its share.
  const shares = all
    .filter(
      ({ id, machine, value }) =>
        shareOf(id) && value >= minShare && !soonest.some(({ what }) => what === shareNameOf(machine, id)),
    )
    .sort((a, b) => b.value - a.value);
  const fullest = [true, false].flatMap(
    (isMemory) => shares.find(({ id }) => (shareOf(id) === 'memory') === isMemory) ?? [],
  );
  const chosen = [...new Set([...fullest, ...shares])].slice(0, maxRows - soonest.length);
  const undated = chosen
    .sort((a, b) => b.value - a.value)
    .map(({ id, machine, value }) => ({
      what: shareNameOf(machine, id),
      text: `${Math.round(100 * value)} % used`,
    }));
  return [...soonest, ...undated];
});
</script>

<template>
  <div
    v-if="lastIncident || changes.length > 0 || (runningOut.length > 0 && !hasOutage)"
    class="outlook panel padded"
    data-testid="outlook"
  >
    <section v-if="incidents !== null && lastIncident !== undefined">
      <h2>Last incident</h2>
      <IncidentRows :incidents="[lastIncident]" :page-ms-of="incidents.pageMsOf" />
    </section>
    <section v-if="runningOut.length > 0 && !hasOutage">
      <h2>Runs out next</h2>
      <ul class="entries">
        <li v-for="{ what, text } in runningOut" :key="what + text">
          <span class="what">{{ printable(what) }}</span> <span class="secondary">{{ text }}</span>
        </li>
      </ul>
    </section>
    <section v-if="changes.length > 0">
      <h2>Recent changes</h2>
      <ChangeRows :changes="changes" />
    </section>
  </div>
</template>

<style scoped>
.outlook {
  display: grid;
  align-content: start;
  gap: 10px;
}
</style>
