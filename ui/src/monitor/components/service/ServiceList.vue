<script setup lang="ts">
/** What runs here: one row for each site, container, unit, workload and job, with the failing services first. */
import { computed, ref } from 'vue';
import { availabilityText } from '../../domain/check-rows.ts';
import { formatCount } from '../../../domain/format.ts';
import { cpuText, isOwnService, memoryText, pageOfRow, type ServiceRow } from '../../domain/service-rows.ts';
import { useNetwork } from '../../../stores/network.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import MinuteStrip from './MinuteStrip.vue';
import ServiceLink from './ServiceLink.vue';

/** `isStale`: the last request has failed, so no row may look well. */
const props = defineProps<{ rows: readonly ServiceRow[]; caveats: readonly string[]; isStale: boolean }>();
const firstRows = 15;
const moreRows = 100;
const usageColumns = { cpuCores: 'CPU', memoryBytes: 'Memory' } as const;

const { isOneHost } = useNetwork();
const rowLimit = ref(firstRows);
const showsOwn = ref(false);
const sortColumn = ref<keyof typeof usageColumns | null>(null);

const ownCount = computed(() => props.rows.filter(isOwnService).length);
const listed = computed(() => {
  const rows = props.rows.filter((row) => showsOwn.value || !isOwnService(row));
  const { value: column } = sortColumn;
  return column === null ? rows : rows.sort((a, b) => (b[column] ?? -1) - (a[column] ?? -1));
});
const summary = computed(() => {
  const counted = listed.value.filter(({ works }) => works !== null);
  const working = counted.filter(({ works }) => works).length;
  return props.isStale || counted.length === 0 ? '' : `${formatCount(working)} of ${formatCount(counted.length)} work`;
});
const hasUptime = computed(() => listed.value.some(({ check }) => check?.availability !== undefined));
/** A kernel may count the CPU time of services, but not their memory, as on a Raspberry Pi. */
const measured = computed(() =>
  (['cpuCores', 'memoryBytes'] as const).filter((column) =>
    listed.value.some((row) => typeof row[column] === 'number'),
  ),
);
</script>

<template>
  <section class="panel" aria-labelledby="services-title" data-testid="services">
    <header class="panel-head">
      <h2 id="services-title">Services</h2>
      <span class="secondary" data-testid="service-count">{{ summary }}</span>
      <span class="panel-actions">
        <button v-if="ownCount > 0" type="button" class="link" @click="showsOwn = !showsOwn">
          {{ showsOwn ? 'Hide' : 'Show' }} Starling’s own
        </button>
      </span>
    </header>
    <table v-if="listed.length > 0" class="ruled">
      <thead class="small secondary">
        <tr>
          <th scope="col">Name</th>
          <th v-if="!isOneHost" scope="col" class="place">Where</th>
          <th scope="col" class="strip">Last 30 minutes</th>
          <th v-if="hasUptime" scope="col" class="uptime" title="In the last 30 days">Uptime</th>
          <th scope="col">{{ isStale ? 'Last known' : 'Now' }}</th>
          <th
            v-for="column in measured"
            :key="column"
            scope="col"
            class="figure"
            :aria-sort="sortColumn === column ? 'descending' : 'none'"
          >
            <button type="button" @click="sortColumn = sortColumn === column ? null : column">
              {{ usageColumns[column] }}<span v-if="sortColumn === column" aria-hidden="true"> ↓</span>
            </button>
          </th>
        </tr>
      </thead>
      <tbody>
        <tr
          v-for="row in listed.slice(0, rowLimit)"
          :key="row.id"
          :data-service="row.name"
          :data-check="row.check?.name"
          :data-state="row.check?.state ?? row.state"
        >
          <th scope="row">
            <span class="named">
              <SeverityIcon :severity="isStale && row.tone === 'good' ? 'info' : row.tone" />
              <ServiceLink class="name" data-match :service="pageOfRow(row)">{{ row.name }}</ServiceLink>
            </span>
          </th>
          <td v-if="!isOneHost" class="place secondary">{{ row.place }}</td>
          <td class="strip"><MinuteStrip :strip="row.strip" /></td>
          <td v-if="hasUptime" class="uptime">
            {{ row.check?.availability === undefined ? '' : availabilityText(row.check.availability) }}
          </td>
          <td class="now" :class="row.tone === 'critical' || row.tone === 'warning' ? row.tone : 'secondary'">
            <span :title="row.now">{{ row.now }}</span>
          </td>
          <td v-if="measured.includes('cpuCores')" class="figure cpu">{{ cpuText(row.cpuCores) }}</td>
          <td v-if="measured.includes('memoryBytes')" class="figure memory">{{ memoryText(row.memoryBytes) }}</td>
        </tr>
      </tbody>
    </table>
    <p v-if="listed.length > rowLimit" class="panel-text secondary">
      {{ formatCount(listed.length - rowLimit) }} more.
      <button type="button" class="link" @click="rowLimit += moreRows">
        Show {{ listed.length - rowLimit > moreRows ? `the next ${moreRows}` : 'them' }}
      </button>
    </p>
    <p v-for="caveat in caveats" :key="caveat" role="status" class="panel-text secondary">{{ caveat }}</p>
  </section>
</template>

<style scoped>
section {
  container-type: inline-size;
}
table {
  width: calc(100% - 32px);
  margin: 0 16px 8px;
}
th,
td {
  padding: 5px 12px 5px 0;
  overflow-wrap: anywhere;
}
thead th {
  padding-block: 0;
  white-space: nowrap;
}
thead button {
  min-width: 24px;
  min-height: 24px;
}
.named {
  display: flex;
  align-items: baseline;
  gap: 8px;
}
.named svg {
  flex: none;
}
.name {
  color: inherit;
  font-weight: 600;
  text-decoration: none;
}
.name:hover {
  color: var(--accent);
}
.now span {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}
.now:is(.critical, .warning) {
  font-weight: 600;
}
.figure {
  text-align: right;
  white-space: nowrap;
}
.uptime {
  white-space: nowrap;
}
@container (width > 600px) {
  tbody th {
    width: 27%;
  }
  .place {
    width: 15%;
  }
  .strip {
    width: 21%;
  }
  .figure {
    width: 1%;
    padding: 0 0 0 12px;
  }
}
/* In a narrow list, each service has two lines. */
@container (max-width: 600px) {
  thead {
    display: none;
  }
  tbody tr {
    display: grid;
    grid-template: 'name name now now now' 'place strip strip cpu memory' / minmax(0, 1fr) 70px 50px 52px 66px;
    align-items: center;
    padding: 6px 0;
  }
  th,
  td {
    padding: 0;
  }
  tbody th {
    grid-area: name;
  }
  .now {
    grid-area: now;
    line-height: 18px;
    text-align: right;
  }
  .place {
    grid-area: place;
    padding: 0 6px 0 18px;
  }
  .strip {
    grid-area: strip;
  }
  tbody tr:not(:has(.figure, .uptime)) .strip {
    grid-column: 4 / 6;
  }
  tbody tr:not(:has(.figure, .uptime)) .place {
    grid-column: 1 / 4;
  }
  .cpu {
    grid-area: cpu;
  }
  .cpu:last-child {
    grid-area: 2 / 4 / 3 / 6;
  }
  .cpu:last-child:not(:empty)::after {
    content: ' CPU';
  }
  .memory {
    grid-area: memory;
  }
  /* A check has no CPU and no memory, so its uptime takes their place. */
  .uptime {
    grid-area: 2 / 4 / 3 / 6;
    text-align: right;
  }
  .uptime:not(:empty)::after {
    content: ' up';
  }
  .figure,
  .uptime,
  .place {
    font-size: 12px;
  }
}
</style>
