<script setup lang="ts">
/** The services of the network: a row for each check, with a strip of the last day for each place that probes it. */
import { computed, ref } from 'vue';
import type { CheckInfo, ChecksResponse } from '@starling/contract';
import { certificateText, describeStrip, durationText, runsOf, worstChecksFirst } from '../domain/check-rows.js';
import { formatSince } from '../domain/format.js';
import { usePage } from '../stores/page.js';
import SeverityIcon from './SeverityIcon.vue';
import StateIcon from './StateIcon.vue';

/** `isSingle`: the list shows one check with all its places, on the page of an incident. */
const props = defineProps<{ answer: ChecksResponse; error: string | null; isSingle?: boolean }>();
const page = usePage();
/** The graph stays on the first screen, so a long list is folded. */
const maxFoldedRows = 5;
const maxFoldedPlaces = 3;
const isUnfolded = ref(props.isSingle);

const nowMs = computed(() => Date.parse(props.answer.asOf.time));
const sorted = computed(() => worstChecksFirst(props.answer.checks));
const shown = computed(() => (isUnfolded.value ? sorted.value : sorted.value.slice(0, maxFoldedRows)));
const canUnfold = computed(
  () => sorted.value.length > maxFoldedRows || sorted.value.some(({ places }) => places.length > maxFoldedPlaces),
);
const upCount = computed(() => sorted.value.filter(({ state }) => state === 'up' || state === 'partial').length);

function placesOf({ places }: CheckInfo): CheckInfo['places'] {
  if (isUnfolded.value || places.length <= maxFoldedPlaces) return places;
  return [...places].sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up')).slice(0, maxFoldedPlaces);
}

type Place = CheckInfo['places'][number];

const labelOf = ({ label, name, zone }: Place): string => (label === zone ? `${name} in ${zone}` : label);
/** An outage that lasts is red, even if the present slot began with probes that passed. */
const stripOf = ({ strip, state }: Place): string => (state === 'down' ? `${strip.slice(0, -1)}2` : strip);
</script>

<template>
  <section
    aria-labelledby="checks-title"
    class="checks"
    :class="[isSingle ? 'single' : 'band', { stale: error !== null }]"
  >
    <header>
      <h2 id="checks-title">{{ isSingle ? 'The service now' : 'Services' }}</h2>
      <span v-if="error !== null" role="status">Not up to date: {{ error }}</span>
      <span v-else-if="!isSingle" class="secondary">{{ upCount }} of {{ sorted.length }} up</span>
      <button
        v-if="canUnfold && !isSingle"
        type="button"
        class="link"
        :aria-expanded="isUnfolded"
        @click="isUnfolded = !isUnfolded"
      >
        {{ isUnfolded ? 'Show less' : 'Show all' }}
      </button>
      <span class="legend secondary">Last 24 hours from each place</span>
    </header>
    <ul class="rows">
      <li v-for="check in shown" :key="check.name" class="row" :data-check="check.name" :data-state="check.state">
        <span v-if="check.verdict === 'starting'" />
        <StateIcon v-else-if="(check.verdict ?? check.state) === 'up' && error === null" state="alive" />
        <SeverityIcon v-else :severity="check.state === 'down' ? 'critical' : 'warning'" />
        <div class="what">
          <p>
            <strong class="name">{{ check.name }}</strong>
            {{ check.summary
            }}<template v-if="check.since !== null && (check.verdict ?? check.state) !== 'up'">
              since {{ formatSince(Date.parse(check.since), nowMs) }}</template
            ><template v-if="check.reason !== null">: {{ check.reason }}</template>
          </p>
          <p class="facts secondary">
            <span class="url">{{ check.url }}</span>
            <span v-if="check.durationSeconds !== null">{{ durationText(check.durationSeconds) }}</span>
            <span v-if="check.certificate !== null" :class="{ expiring: check.certificate.isExpiring }">{{
              certificateText(check.certificate, nowMs)
            }}</span>
          </p>
        </div>
        <ul class="places">
          <li v-for="place in placesOf(check)" :key="place.node">
            <button type="button" class="place" :title="place.reason ?? place.name" @click="page.node = place.node">
              <span class="label truncate" :class="place.state"
                >{{ labelOf(place) }}<template v-if="place.state !== 'up'">: {{ place.state }}</template></span
              >
              <svg
                role="img"
                :aria-label="describeStrip(place.strip, answer, nowMs)"
                :viewBox="`0 0 ${place.strip.length} 2`"
                preserveAspectRatio="none"
              >
                <title>{{ describeStrip(place.strip, answer, nowMs) }}</title>
                <rect
                  v-for="{ start, length, result } in runsOf(stripOf(place))"
                  :key="start"
                  :class="result"
                  :x="start"
                  :width="length"
                  :y="result === 'passed' || result === 'none' ? 1 : 0"
                  :height="result === 'passed' || result === 'none' ? 1 : 2"
                />
              </svg>
            </button>
          </li>
        </ul>
      </li>
    </ul>
  </section>
</template>

<style scoped>
.single {
  margin-bottom: 12px;
  padding: 4px 0 8px;
  border: 1px solid var(--border);
  border-radius: 6px;
  background: var(--surface);
}
header {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 12px;
  padding: 6px 16px 2px;
}
.legend {
  margin-left: auto;
  font-size: var(--font-size-small);
}
.row {
  display: grid;
  grid-template-columns: 12px minmax(0, 1fr) minmax(0, 45%);
  align-items: baseline;
  gap: 0 8px;
  padding: 2px 16px 4px;
}
.what {
  overflow-wrap: anywhere;
}
.name {
  margin-right: 4px;
}
.facts {
  display: flex;
  flex-wrap: wrap;
  gap: 0 12px;
  font-size: var(--font-size-small);
  line-height: 16px;
}
.places {
  display: grid;
  grid-template-columns: repeat(3, minmax(0, 1fr));
  gap: 0 12px;
}
.place {
  display: block;
  width: 100%;
  text-align: left;
}
.label {
  display: block;
  color: var(--text-secondary);
  font-size: var(--font-size-small);
}
.label.down {
  color: var(--failed);
}
.label.unknown,
.expiring {
  color: var(--suspect);
}
.place svg {
  display: block;
  width: 100%;
  height: 12px;
  shape-rendering: crispEdges;
}
/* A failure is also twice as high, so the strip does not rely on colour. */
rect.none {
  fill: var(--border);
}
rect.passed {
  fill: var(--alive);
}
rect.mixed {
  fill: var(--suspect);
}
rect.failed {
  fill: var(--failed);
}
.stale rect {
  opacity: 0.4;
}
@media (max-width: 760px) {
  .row {
    grid-template-columns: 12px minmax(0, 1fr);
    padding-bottom: 8px;
  }
  .places {
    grid-column: 2;
  }
}
</style>
