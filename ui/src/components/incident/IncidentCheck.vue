<script setup lang="ts">
/** The check of the first finding that is about a check. Its strips are the chart of a service. */
import { computed } from 'vue';
import type { Finding } from '@starling/contract';
import { isCheckOf } from '../../domain/check-rows.js';
import { useChecks } from '../../stores/checks.js';
import CheckDetails from '../service/CheckDetails.vue';

const props = defineProps<{ findings: readonly Finding[] }>();
const { answer, error } = useChecks();
const check = computed(
  () => props.findings.flatMap((finding) => answer.value?.checks.find((each) => isCheckOf(each, finding)) ?? [])[0],
);
</script>

<template>
  <CheckDetails v-if="answer !== null && check !== undefined" :check="check" :answer="answer" :error="error" />
</template>
