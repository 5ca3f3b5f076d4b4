<script setup lang="ts">
/** Who gets the messages, which deliveries fail, and where the senders differ. */
import { listOf } from '@starling/contract';
import type { ReceiverSummary } from '../../domain/receivers.ts';
import { useNetwork } from '../../../stores/network.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';

defineProps<{ summary: ReceiverSummary }>();
const { memberNoun: noun } = useNetwork();
</script>

<template>
  <p v-if="summary.receivers.length === 0">
    <SeverityIcon severity="warning" /> No {{ noun }} sends messages, so an outage reaches nobody.
  </p>
  <p v-for="{ name, senders, failing } in summary.receivers" :key="name">
    <span class="secondary">{{ listOf(senders) }} {{ senders.length === 1 ? 'sends' : 'send' }} to </span
    ><strong>{{ name }}</strong
    >.
    <span v-if="failing.length > 0" class="failed"> Deliveries from {{ listOf(failing) }} fail.</span>
  </p>
  <p v-for="text in summary.differences" :key="text" class="warning" data-testid="receiver-difference">
    <SeverityIcon severity="warning" /> {{ text }}
  </p>
</template>
