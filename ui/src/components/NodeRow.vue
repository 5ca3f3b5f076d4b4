<script setup lang="ts">
/** A row of the table. */
import type { Trend } from '../domain/machine-summary.ts';
import type { ShownNode } from '../domain/network-view.ts';
import { isDown } from '../domain/node-state.ts';
import type { Problem } from '../plug-in.ts';
import NodeName from './NodeName.vue';
import SeverityIcon from './SeverityIcon.vue';
import StateIcon from './StateIcon.vue';

/** A value with its bar. */
export interface Gauge {
  readonly column: string;
  readonly number: string;
  readonly unit: string;
  /** Which part of the machine it is about; may be empty. */
  readonly note: string;
  /** From 0 to 1; null if the value is no share and has no bar. */
  readonly share: number | null;
  /** The severity of the problem that the value explains. */
  readonly severity: Problem['severity'] | null;
  /** The last hour of the value; null if the column has no trend. */
  readonly trend: Trend | null;
}

defineProps<{
  node: ShownNode;
  /** See `nameOf`. */
  name: string;
  address: string;
  /** The state in words. */
  state: string;
  /** The severity of the node's worst problem; null if the node has no problem. */
  severity: Problem['severity'] | null;
  /** The problem text, including the measured values. */
  details: string;
  gauges: readonly Gauge[];
  /** The age of the values of a node that does not report; otherwise null. */
  lastSeen: string | null;
  /** The uptime and further facts; may be empty. */
  summary: string;
  summaryTitle: string;
  /** A tag in front of the summary; may be empty. */
  tag: string;
  tabStop: boolean;
}>();
const emit = defineEmits<{ select: [] }>();
</script>

<template>
  <tr
    class="row"
    :class="{ down: isDown(node.state) }"
    data-testid="node-row"
    :data-node-name="node.name"
    :data-state="node.state"
    @click.exact="emit('select')"
  >
    <td :title="details || state">
      <SeverityIcon v-if="node.state === 'alive' && severity !== null" :severity="severity" />
      <StateIcon v-else :state="node.state" />
      <span class="visually-hidden">{{ state }}{{ severity === null ? '' : ', needs attention' }}</span>
    </td>
    <td class="truncate">
      <a data-row-link class="name" :href="address" :tabindex="tabStop ? 0 : -1" @click.exact.prevent
        ><NodeName :name="name"
      /></a>
      <div v-if="lastSeen !== null" class="small secondary truncate">
        <span v-if="tag !== ''" class="silence">{{ tag }}</span>
        {{ node.state === 'left' ? 'shut down' : 'last seen' }} {{ lastSeen }} ago
      </div>
      <div v-else-if="summary + tag !== ''" class="summary small secondary truncate" :title="summaryTitle">
        <span v-if="tag !== ''" class="silence">{{ tag }}</span>
        {{ summary }}
      </div>
    </td>
    <td v-for="gauge in gauges" :key="gauge.column" class="gauge" :class="[`of-${gauge.column}`, gauge.severity]">
      <span class="text"
        ><span class="number"
          >{{ gauge.number }}<span class="unit">{{ gauge.unit }}</span></span
        ><span v-if="gauge.note !== ''" class="note small muted truncate" :title="gauge.note">{{ gauge.note }}</span
        ><svg v-if="gauge.trend !== null" class="trend" role="img" viewBox="0 0 100 100" preserveAspectRatio="none">
          <title>Last hour: {{ gauge.trend.text }}</title>
          <path :d="gauge.trend.path" /></svg
      ></span>
      <span v-if="gauge.share !== null" class="track"
        ><span class="bar" :style="{ width: `${Math.ceil(100 * gauge.share)}%` }"
      /></span>
    </td>
  </tr>
</template>

<style scoped>
.row {
  cursor: pointer;
}
td {
  position: relative;
  height: var(--row-height);
  padding: 0 8px;
  border-bottom: 1px solid var(--border);
  white-space: nowrap;
}
td:first-child {
  padding: 0 0 0 16px;
}
td:last-child {
  padding-right: 16px;
}
.row:hover td {
  background: var(--hover);
}
.name {
  color: inherit;
  font-weight: 600;
  text-decoration: none;
  outline-offset: 2px;
}
.silence {
  padding: 0 4px;
  border-radius: var(--radius);
  background: var(--border);
  color: var(--text);
}
.row:hover .name {
  color: var(--accent);
}
.text {
  display: flex;
  align-items: baseline;
  justify-content: space-between;
  gap: 6px;
}
.trend {
  flex: 0 1 56px;
  align-self: center;
  min-width: 0;
  height: 16px;
  overflow: visible;
  /* The box shows the range from 0 to 100 %. */
  background: color-mix(in srgb, currentColor 9%, transparent);
  color: var(--bar);
}
.warning .trend,
.critical .trend,
.down .trend {
  color: inherit;
}
.trend path {
  fill: none;
  stroke: currentColor;
  stroke-width: 1.3;
  stroke-linejoin: round;
  vector-effect: non-scaling-stroke;
}
.track,
.bar {
  display: block;
  height: 4px;
  border-radius: 2px;
}
.track {
  margin-bottom: 2px;
  background: var(--border);
}
.bar {
  background: var(--bar);
}
.warning .bar,
.critical .bar {
  background: currentColor;
}
.warning .number,
.critical .number {
  font-weight: 600;
}
.down .gauge {
  color: var(--text-muted);
}
.down .bar {
  background: var(--border-strong);
}
@container (max-width: 480px) {
  td {
    padding: 0 4px;
  }
  .unit {
    margin-left: 1px;
    font-size: var(--font-size-small);
  }
  .note {
    display: none;
  }
  /* The trend takes the place of the bar. */
  .text:has(.trend) {
    display: block;
  }
  .text:has(.trend) + .track {
    display: none;
  }
  .trend {
    display: block;
    width: 100%;
    height: 14px;
  }
  .track {
    margin: 5px 0;
  }
  .summary {
    white-space: normal;
  }
  /* Two lines instead of an abbreviation. */
  .name :deep(span) {
    display: inline;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  td:has(.name) {
    padding-block: 4px;
    font-size: 12px;
    line-height: 15px;
  }
}
</style>
