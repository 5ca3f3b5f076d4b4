<script setup lang="ts">
/** All nodes as a table. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue';
import { formatMetric, isReplica, printable } from '@starling/contract';
import { formatCount, formatSpan } from '../domain/format.ts';
import { summaryOf } from '../domain/machine-summary.ts';
import { ageSeconds } from '../domain/network-view.ts';
import { foldFine, rowOf, rowsOf, type NodeRow as Row, type SortColumn } from '../domain/node-rows.ts';
import { hasVital, maxOverviewNodes, type VitalName, vitalNames } from '../domain/vitals.ts';
import { type RowNotes, usePlugIn } from '../plug-in.ts';
import { useAllValues } from '../stores/all-values.ts';
import { useMachineSummaries } from '../stores/machine-summaries.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import { sampledOn } from '../stores/steady.ts';
import NodeRow, { type Gauge } from './NodeRow.vue';

const network = useNetwork();
const { memberTitle } = network;
const all = useAllValues();
const noNotes: RowNotes = { details: '', tag: '', facts: [], summaryTitle: '', severityOf: () => null };
const notesOf = usePlugIn().useRowNotes?.() ?? ((): RowNotes => noNotes);
const summaries = useMachineSummaries();
const page = usePage();
const body = useTemplateRef<HTMLElement>('body');

/** Rows drawn at first, and added by "Show more": thousands of changing rows are slow. */
const pageSize = 100;
/** Rows are sorted this often, milliseconds: rows that keep moving cannot be read. */
const sortIntervalMs = 2_000;

const rowLimit = ref(pageSize);
const showsFine = ref(false);
/** Ids of all rows. */
const order = shallowRef<readonly string[]>([]);
/** Nodes without a problem that have no row. */
const fineCount = ref(0);
/** The columns that apply to at least one row. */
const vitals = shallowRef<readonly VitalName[]>([]);
const facts = computed(() => ({
  problems: network.problemsByNode.value,
  all: all.value,
}));
const isSmall = computed(() => (network.view.value?.nodes.size ?? 0) <= maxOverviewNodes);

watch(
  [
    () => Math.floor(network.shownMs.value / sortIntervalMs),
    () => network.view.value?.session,
    () => network.view.value?.nodes.size,
    () => page.search,
    () => page.sort,
    showsFine,
  ],
  () => {
    const view = network.view.value;
    const sorted = view === null ? [] : rowsOf(view, facts.value, page.search, page.sort);
    const folded = showsFine.value || isSmall.value || page.search !== '' ? sorted : foldFine(sorted, page.sort);
    order.value = folded.map(({ known }) => known.node.id);
    vitals.value = vitalNames.filter((vital) => sorted.some(({ known }) => hasVital(known.node, vital)));
    fineCount.value = sorted.length - folded.length;
  },
  { immediate: true },
);

const vitalTitles: Readonly<Record<VitalName, string>> = { cpu: 'CPU', memory: 'Memory', disk: 'Disk' };

function gaugesOf(row: Row, { severityOf }: RowNotes): Gauge[] {
  return vitals.value.map((column): Gauge => {
    if (!hasVital(row.known.node, column))
      return { column, number: '', unit: '', note: '', share: null, severity: null, trend: null };
    const value = row.vitals[column];
    return {
      // Decimals matter only when a disk is nearly full.
      number: value === null ? '–' : (100 * value).toFixed(value > 0.99 && value < 1 ? 1 : 0),
      unit: value === null ? '' : '%',
      column,
      note: column === 'disk' && row.vitals.mountpoint !== '/' ? printable(row.vitals.mountpoint) : '',
      share: Math.min(1, value ?? 0),
      severity: severityOf(column),
      trend: summaries.trend(row.known.node.id, column),
      ...(column === 'memory' && isReplica(row.known.node) && ownMemoryOf(row)),
    };
  });
}

/** A replica has no total of memory, so its row shows the bytes of its process. */
function ownMemoryOf({ known }: Row): Pick<Gauge, 'number' | 'unit' | 'share'> {
  return { ...formatMetric(known.readings.get('process.memory.usage'), 'By', ''), share: null };
}

const newestRows = computed(() => {
  const view = network.view.value;
  const nowMs = network.shownMs.value;
  const shown = order.value.slice(0, rowLimit.value).flatMap((id) => {
    const known = view?.nodes.get(id);
    return view === null || known === undefined ? [] : rowOf(view, facts.value, known);
  });
  return shown.map((row) => ({
    id: row.known.node.id,
    node: row.known.node,
    name: row.name,
    address: page.addressOf(row.known.node.id),
    severity: row.problems[0]?.severity ?? null,
    ...notedFieldsOf(row),
    state: network.stateTextOf(row.known.node),
    lastSeen:
      row.known.node.state !== 'alive' || network.outdatedFor.value !== null
        ? formatSpan(ageSeconds(row.known, nowMs))
        : null,
  }));
});

function notedFieldsOf(
  row: Row,
): Pick<RowNotes, 'details' | 'tag' | 'summaryTitle'> & { summary: string; gauges: Gauge[] } {
  const { node } = row.known;
  const notes = notesOf(node);
  const { details, tag, summaryTitle } = notes;
  const uptime = node.state === 'alive' ? all.value.get(node.id)?.readings.get('system.uptime') : null;
  return { details, tag, summaryTitle, summary: summaryOf(uptime ?? null, notes.facts), gauges: gaugesOf(row, notes) };
}

const columns = computed((): readonly { column: SortColumn; text: string; kind: string }[] => [
  { column: 'state', text: 'State', kind: 'state' },
  { column: 'name', text: memberTitle.value, kind: 'name' },
  ...vitals.value.map((column) => ({ column, text: vitalTitles[column], kind: `gauge of-${column}` })),
]);
/** The rows follow the records with the tick of the clock, and follow the user at once. */
const rows = sampledOn([network.shownMs, order, rowLimit], () => newestRows.value);
const arrows = { ascending: '↑', descending: '↓', none: '' };

function directionOf(column: SortColumn) {
  return page.sort.column === column ? page.sort.direction : 'none';
}

/** Tab reaches this row; the arrow keys move on from there. */
const tabStop = computed(() => rows.value[0]?.id ?? null);

/** Moves the focus by this many rows; infinity leads to the first or the last row. */
function moveFocus(event: KeyboardEvent, by: number) {
  const buttons = [...(body.value?.querySelectorAll<HTMLElement>('[data-row-link]') ?? [])];
  const at = buttons.findIndex((button) => button === document.activeElement);
  if (at < 0) return;
  event.preventDefault();
  buttons[Math.min(buttons.length - 1, Math.max(0, at + by))]?.focus();
}

defineExpose({ focus: () => body.value?.querySelector<HTMLElement>('[data-row-link][tabindex="0"]')?.focus() });
</script>

<template>
  <div class="scroll">
    <table data-testid="table">
      <caption class="visually-hidden">
        {{
          memberTitle
        }}s. Use the arrow keys to move between rows, and Enter to open one.
      </caption>
      <thead>
        <tr>
          <th
            v-for="{ column, text, kind } in columns"
            :key="column"
            scope="col"
            :class="kind"
            :aria-sort="directionOf(column)"
          >
            <button type="button" class="sort truncate" @click="page.sortBy(column)">
              <span :class="{ 'visually-hidden': column === 'state' }">{{ text }}</span>
              <span aria-hidden="true">{{ arrows[directionOf(column)] || (column === 'state' ? '↕' : '') }}</span>
            </button>
          </th>
        </tr>
      </thead>
      <tbody
        ref="body"
        @keydown.down="moveFocus($event, 1)"
        @keydown.up="moveFocus($event, -1)"
        @keydown.home="moveFocus($event, -Infinity)"
        @keydown.end="moveFocus($event, Infinity)"
        @keydown.page-down="moveFocus($event, 15)"
        @keydown.page-up="moveFocus($event, -15)"
      >
        <NodeRow
          v-for="{ id, ...row } in rows"
          :key="id"
          v-bind="row"
          :tab-stop="id === tabStop"
          @select="page.node = id"
        />
      </tbody>
    </table>
    <p v-if="order.length > rowLimit" class="panel-text small secondary">
      Showing {{ formatCount(rows.length) }} of {{ formatCount(order.length) }}
      <button type="button" class="button" @click="rowLimit += pageSize">Show more</button>
    </p>
    <p v-if="fineCount > 0" class="panel-text secondary">
      {{ formatCount(fineCount) }} others are fine.
      <button type="button" class="button" @click="showsFine = true">Show them</button>
    </p>
  </div>
</template>

<style scoped>
.scroll {
  --row-height: 29px;
  height: 100%;
  overflow: auto;
  container-type: inline-size;
}
table {
  width: 100%;
  border-collapse: separate;
  border-spacing: 0;
  table-layout: fixed;
}
th {
  position: sticky;
  top: 0;
  z-index: 1;
  height: 32px;
  padding: 0 8px;
  border-bottom: 1px solid var(--border);
  background: var(--surface);
  text-align: left;
  font-weight: 500;
}
th:first-child {
  padding: 0 0 0 10px;
}
.sort {
  position: relative;
  display: block;
  min-width: 24px;
  max-width: 100%;
  min-height: 24px;
  text-align: left;
  font-size: var(--font-size-small);
  color: var(--text-secondary);
}
.sort:hover {
  color: var(--text);
}
th.state {
  width: 34px;
}
.state .sort {
  text-align: center;
}
th.gauge {
  width: 16cqw;
}
th.of-disk {
  width: 20cqw;
}
/* A wide row has its name and its summary in one line. */
@container (min-width: 600px) {
  .scroll :deep(.name + div) {
    display: inline;
    margin-left: 8px;
  }
  th.gauge {
    width: 15cqw;
  }
}
@container (max-width: 480px) {
  th:not(:first-child) {
    padding: 0 4px;
  }
  th.gauge {
    width: 54px;
  }
  /* The last column has the margin of the panel, and among pods a value such as 89.2 MiB. */
  th.gauge:last-child {
    width: 66px;
  }
  th.of-memory:last-child {
    width: 78px;
  }
}
@media (max-width: 760px) {
  .scroll {
    height: auto;
    overflow: visible;
  }
}
</style>
