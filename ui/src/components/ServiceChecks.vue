<script setup lang="ts">
/** Asks for the checks. The list is loaded only in a network that has checks. */
import { defineAsyncComponent } from 'vue';
import { fetchChecks, isNotFound } from '../api/rest.js';
import { useNetwork } from '../stores/network.js';
import { usePage } from '../stores/page.js';
import { usePoll } from '../stores/poll.js';

const CheckList = defineAsyncComponent(() => import('./CheckList.vue'));

const intervalMs = 5_000;
const network = useNetwork();
const page = usePage();

const { answer, error } = usePoll({
  // A new finding about a check asks again at once, so the list does not contradict the headline.
  wanted: () =>
    page.pastMs === null
      ? network.presentFindings.value.flatMap(({ id, cause }) => (cause.startsWith('check-') ? id + cause : [])).join()
      : null,
  intervalMs: () => intervalMs,
  // A node of an earlier release has no checks.
  request: () => fetchChecks(page.from).catch((cause: unknown) => (isNotFound(cause) ? null : Promise.reject(cause))),
});
</script>

<template>
  <CheckList v-if="answer !== null && answer.checks.length > 0" :answer="answer" :error="error" />
</template>
