<script setup lang="ts">
/** A link to the page "Metrics", "Network" or "Settings". An action leads to one form of the settings. */
import type { PageName, PageState } from '../domain/page-url.ts';
import { usePage } from '../stores/page.ts';

defineProps<{ name: PageName; action?: NonNullable<PageState['action']> }>();
const page = usePage();
</script>

<template>
  <a :href="page.addressOfPage(name, action)" @click.exact.prevent="page.showPage(name, action)"><slot /></a>
</template>
