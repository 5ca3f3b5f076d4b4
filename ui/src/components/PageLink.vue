<script setup lang="ts">
/** A link to a page, such as "Metrics" or "Network". `fields` has the fields of the plug-in that the link sets. */
import type { AddressFields } from '../plug-in.ts';
import { usePage } from '../stores/page.ts';

defineProps<{ name?: string | undefined; fields?: AddressFields | undefined }>();
const page = usePage();
</script>

<template>
  <a :href="page.addressOfPage(name ?? null, fields)" @click.exact.prevent="page.showPage(name ?? null, fields)"
    ><slot
  /></a>
</template>
