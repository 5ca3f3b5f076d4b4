<script setup lang="ts">
/** The state of a check as a symbol. A check whose result is not up to date never looks well. */
import type { CheckInfo } from '@starling/monitor/api';
import SeverityIcon from '../../../components/SeverityIcon.vue';

defineProps<{ check: CheckInfo; isStale: boolean }>();
</script>

<template>
  <SeverityIcon v-if="check.verdict === 'starting'" severity="info" />
  <SeverityIcon v-else-if="check.verdict === 'up' && !isStale" severity="good" />
  <SeverityIcon v-else :severity="check.state === 'down' ? 'critical' : 'warning'" />
</template>
