<script setup lang="ts">
/** A link to the page of a service. `service` is the name of a check, or the id of a subject of the graph. */
import { usePage } from '../../../stores/page.ts';

defineProps<{ service: string }>();
const page = usePage();
</script>

<template>
  <a :href="page.addressOfService(service)" @click.exact.prevent="page.showService(service)"><slot /></a>
</template>
