<script setup lang="ts">
/** The uptime of a check in each calendar month. */
import { computed } from 'vue';
import { formatRoundSpan } from '@starling/contract';
import { fetchCheck } from '../../api/rest.ts';
import { availabilityText } from '../../domain/check-rows.ts';
import { usePage } from '../../../stores/page.ts';
import { usePoll } from '../../../stores/poll.ts';

const props = defineProps<{ name: string }>();
const page = usePage();
const { answer } = usePoll({
  wanted: () => props.name,
  intervalMs: () => 15_000,
  request: () => fetchCheck(props.name, page.from),
});
const monthFormat = new Intl.DateTimeFormat('en', { month: 'long', year: 'numeric', timeZone: 'UTC' });

const rows = computed(() =>
  (answer.value?.months ?? []).map(({ month, availability, observedSeconds }) => ({
    title: monthFormat.format(Date.parse(`${month}-01T00:00Z`)),
    uptime: availabilityText(availability),
    down: availability === 1 ? 'never' : formatRoundSpan(Math.round((1 - (availability ?? 1)) * observedSeconds)),
    observed: formatRoundSpan(observedSeconds),
  })),
);
</script>

<template>
  <table v-if="rows.length > 0" class="ruled" data-testid="months">
    <thead class="small secondary">
      <tr>
        <th v-for="title in ['Month, in UTC', 'Uptime', 'Down', 'Observed']" :key="title" scope="col">{{ title }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ title, uptime, down, observed } in rows" :key="title">
        <th scope="row">{{ title }}</th>
        <td>
          <strong>{{ uptime }}</strong>
        </td>
        <td>{{ down }}</td>
        <td class="secondary">{{ observed }}</td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  margin-top: 8px;
}
th,
td {
  padding: 4px 0 4px 8px;
  text-align: right;
}
th:first-child {
  padding-left: 0;
  text-align: left;
}
</style>
