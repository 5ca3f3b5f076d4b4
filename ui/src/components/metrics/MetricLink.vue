<script setup lang="ts">
/** A link to a chart on the page "Metrics". */
import type { ChartAddress } from '../../domain/series-question.ts';
import { usePage } from '../../stores/page.ts';

defineProps<{ address: Partial<ChartAddress> }>();
const page = usePage();
</script>

<template>
  <a :href="page.addressOfChart(address)" @click.exact.prevent="page.showChart(address)"><slot /></a>
</template>
