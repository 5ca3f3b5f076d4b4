<script setup lang="ts">
/** A link to the page of a service. `service` is the name of a check, or the id of a subject of the graph. */
import { useMonitorPage } from '../../stores/page.ts';

defineProps<{ service: string }>();
const monitorPage = useMonitorPage();
</script>

<template>
  <a :href="monitorPage.addressOfService(service)" @click.exact.prevent="monitorPage.showService(service)"><slot /></a>
</template>
