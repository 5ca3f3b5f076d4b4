<script setup lang="ts">
/** The row of the check that an incident is about. Its strips are the chart of a service. */
import { computed } from 'vue';
import type { Finding } from '@starling/contract';
import { isCheckOf } from '../../domain/check-rows.js';
import { useChecks } from '../../stores/checks.js';
import CheckList from '../CheckList.vue';

const props = defineProps<{ finding: Finding }>();
const { answer, error } = useChecks();
const checks = computed(() => answer.value?.checks.filter((check) => isCheckOf(check, props.finding)) ?? []);
</script>

<template>
  <CheckList v-if="answer !== null && checks.length > 0" :answer="{ ...answer, checks }" :error="error" is-single />
</template>
