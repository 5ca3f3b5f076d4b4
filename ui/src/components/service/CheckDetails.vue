<script setup lang="ts">
/** One check: its state, its availability, and a strip of the last day for each place that probes it. */
import { computed } from 'vue';
import type { CheckInfo, ChecksResponse } from '@starling/contract';
import { availabilityText, certificateText, durationText } from '../../domain/check-rows.js';
import { formatSince } from '../../domain/format.js';
import { usePage } from '../../stores/page.js';
import CheckIcon from './CheckIcon.vue';
import CheckStrip from './CheckStrip.vue';

const props = defineProps<{ check: CheckInfo; answer: ChecksResponse; error: string | null }>();
const page = usePage();
const nowMs = computed(() => Date.parse(props.answer.asOf.time));
const periods = { day: 'Last day', month: '30 days', year: '52 weeks' } as const;
</script>

<template>
  <section class="panel padded" :data-check="check.name" :data-state="check.state">
    <p v-if="error !== null" role="status">Not up to date: {{ error }}</p>
    <p>
      <CheckIcon :check="check" :is-stale="error !== null" /> <strong>{{ check.name }}</strong> {{ check.summary
      }}<template v-if="check.since !== null && (check.verdict ?? check.state) !== 'up'">
        since {{ formatSince(Date.parse(check.since), nowMs) }}</template
      ><template v-if="check.reason !== null">: {{ check.reason }}</template>
    </p>
    <p class="facts secondary">
      <span>{{ check.url }}</span>
      <span v-if="check.certificate !== null" :class="{ warning: check.certificate.isExpiring }">{{
        certificateText(check.certificate, nowMs)
      }}</span>
    </p>
    <dl v-if="check.history !== undefined" class="facts">
      <div v-for="(title, period) in periods" :key="period">
        <dt class="small secondary">{{ title }}</dt>
        <dd>
          <strong>{{ availabilityText(check.history[period].availability) }}</strong> up<template
            v-if="check.history[period].durationSeconds !== null"
            >, {{ durationText(check.history[period].durationSeconds) }}</template
          >
        </dd>
      </div>
    </dl>
    <ul aria-label="The last day from each place">
      <li v-for="place in check.places" :key="place.node">
        <button type="button" class="link truncate" @click="page.node = place.node">
          {{ place.label === place.zone ? `${place.name} in ${place.zone}` : place.label }}
        </button>
        <CheckStrip :strip="place.strip" :is-down="place.state === 'down'" :answer="answer" />
        <span :class="place.state === 'down' ? 'failed' : 'secondary'" :title="place.reason ?? ''">{{
          place.state === 'up' && place.durationSeconds !== null ? durationText(place.durationSeconds) : place.state
        }}</span>
      </li>
    </ul>
    <p v-if="check.omittedPlaces > 0" class="secondary">{{ check.omittedPlaces }} more places are not listed.</p>
  </section>
</template>

<style scoped>
.facts {
  display: flex;
  flex-wrap: wrap;
  gap: 0 24px;
  margin-bottom: 8px;
}
li {
  display: grid;
  grid-template-columns: minmax(0, 128px) minmax(0, 1fr) 60px;
  align-items: center;
  gap: 12px;
  height: 28px;
  text-align: right;
}
</style>
