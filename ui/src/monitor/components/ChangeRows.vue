<script setup lang="ts">
/** A list of changes, each with its machine and its time. */
import type { Change } from '@starling/monitor/api';
import { describeChange } from '../domain/chart-changes.ts';
import { formatSince } from '../../domain/format.ts';
import { useNetwork } from '../../stores/network.ts';

defineProps<{ changes: readonly Change[] }>();
const network = useNetwork();
</script>

<template>
  <p v-if="changes.length === 0" class="secondary">No recent upgrade, restart or rollout is on record.</p>
  <ul v-else class="entries">
    <li v-for="(change, i) in changes" :key="i">
      <span class="what">{{ describeChange(change, network.isOneHost.value) }}</span>
      <span class="secondary">{{ formatSince(Date.parse(change.time), network.nowMs.value) }}</span>
    </li>
  </ul>
</template>
