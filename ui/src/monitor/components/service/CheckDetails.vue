<script setup lang="ts">
/** One check: its state, its availability, and a strip of the last day for each place that probes it. */
import { computed } from 'vue';
import { type CheckInfo, type ChecksResponse, durationText } from '@starling/monitor/api';
import { availabilityText, certificateText, isNamedAfterContainer } from '../../domain/check-rows.ts';
import { formatSince, formatSpan } from '../../../domain/format.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import CheckIcon from './CheckIcon.vue';
import CheckStrip from './CheckStrip.vue';
import MonthlyUptime from './MonthlyUptime.vue';

const props = defineProps<{ check: CheckInfo; answer: ChecksResponse; error: string | null }>();
const { memberNoun: noun } = useNetwork();
const page = usePage();
const nowMs = computed(() => Date.parse(props.answer.asOf.time));
const periodSeconds = { day: 86_400, month: 30 * 86_400, year: 364 * 86_400 } as const;
const titles = { day: 'Last day', month: '30 days', year: '52 weeks' } as const;
/** The first period that is longer than the check's life is named by the observed time, and longer periods are left out. */
const periods = computed(() => {
  const { history } = props.check;
  if (history === undefined) return [];
  const names = ['day', 'month', 'year'] as const;
  const last = names.findIndex((name) => history.year.observedSeconds < 0.9 * periodSeconds[name]);
  return names.slice(0, last < 0 ? undefined : last + 1).map((name, i) => ({
    ...history[name],
    title: i === last ? `Observed for ${formatSpan(history[name].observedSeconds)}` : titles[name],
  }));
});
</script>

<template>
  <section class="panel padded" :data-check="check.name" :data-state="check.state">
    <p v-if="error !== null" role="status">Not up to date: {{ error }}</p>
    <p>
      <CheckIcon :check="check" :is-stale="error !== null" /> <strong>{{ check.name }}</strong> {{ check.summary
      }}<template v-if="check.since !== null && check.verdict !== 'up'">
        since {{ formatSince(Date.parse(check.since), nowMs) }}</template
      ><template v-if="check.reason !== null">: {{ check.reason }}</template>
    </p>
    <p class="facts secondary">
      <span v-if="!isNamedAfterContainer(check)">{{ check.url }}</span>
      <span v-if="check.kubernetesCluster">Kubernetes cluster {{ check.kubernetesCluster }}</span>
      <span v-if="check.entrance"
        >Site of {{ check.entrance.declaredBy }}, requested at {{ check.entrance.requestedAt }}</span
      >
      <span v-if="check.certificate !== null" :class="{ warning: check.certificate.isExpiring }">{{
        certificateText(check.certificate, nowMs)
      }}</span>
    </p>
    <p v-if="check.requests" class="facts" data-testid="requests">
      Real requests in the five minutes before {{ formatSince(Date.parse(check.requests.time), nowMs) }}:
      {{ check.requests.text }}
    </p>
    <dl v-if="periods.length > 0" class="facts">
      <div v-for="{ title, availability } in periods" :key="title">
        <dt class="small secondary">{{ title }}</dt>
        <dd>
          <strong>{{ availabilityText(availability) }}</strong> up
        </dd>
      </div>
    </dl>
    <ul :aria-label="`The last day from each ${noun} that probes`">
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
    <p v-if="check.omittedPlaces > 0" class="secondary">{{ check.omittedPlaces }} more {{ noun }}s are not listed.</p>
    <MonthlyUptime v-if="check.history !== undefined" :name="check.name" />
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
