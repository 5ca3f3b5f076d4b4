<script setup lang="ts">
/** A link to the page of an incident, or with `all` to the list of incidents. */
import { useMonitorPage } from '../../stores/page.ts';

defineProps<{ incident: string }>();
const monitorPage = useMonitorPage();
</script>

<template>
  <a :href="monitorPage.addressOfIncident(incident)" @click.exact.prevent="monitorPage.showIncident(incident)"
    ><slot
  /></a>
</template>
