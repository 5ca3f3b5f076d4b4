<script setup lang="ts">
/** A link to the page of an incident, or with `all` to the list of incidents. */
import { usePage } from '../../../stores/page.ts';

defineProps<{ incident: string }>();
const page = usePage();
</script>

<template>
  <a :href="page.addressOfIncident(incident)" @click.exact.prevent="page.showIncident(incident)"><slot /></a>
</template>
