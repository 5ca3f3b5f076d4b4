<script setup lang="ts">
/** The frame of the pages of incidents and services: the way back, the heading, and the state of the request. */
import { onMounted, useTemplateRef } from 'vue';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { useMonitorPage } from '../../stores/page.ts';
import IncidentLink from './IncidentLink.vue';

/** A report has a large heading on a line of its own, and the slot `summary` below the heading. */
defineProps<{ title: string; error: string | null; isLoading: boolean; isReport?: boolean }>();
const { memberNoun: noun } = useNetwork();
const page = usePage();
const monitorPage = useMonitorPage();
const heading = useTemplateRef<HTMLElement>('heading');

onMounted(() => {
  scrollTo(0, 0);
  heading.value?.focus({ preventScroll: true });
});
</script>

<template>
  <article data-testid="incidents">
    <header class="padded head" :class="{ report: isReport }">
      <a :href="page.addressOf(null)" @click.exact.prevent="page.node = null">Overview</a>
      <span class="muted" aria-hidden="true">/</span>
      <template v-if="monitorPage.incident !== 'all' && monitorPage.incident !== null">
        <IncidentLink incident="all">Incidents</IncidentLink>
        <span v-if="!isReport" class="muted" aria-hidden="true">/</span>
      </template>
      <h1 ref="heading" tabindex="-1">{{ title }}</h1>
      <slot name="summary" />
    </header>
    <div class="body">
      <p v-if="error !== null" role="alert" class="status">
        {{ error }}
        <a v-if="page.node !== null" :href="page.addressOf(page.node)" @click.exact.prevent="page.node = page.node"
          >Show the {{ noun }}</a
        >
      </p>
      <p v-else-if="isLoading" class="muted status">Loading ...</p>
      <slot />
    </div>
  </article>
</template>

<style scoped>
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
  border-bottom: 1px solid var(--border);
  background: var(--surface);
}
.head a:not(:hover) {
  text-decoration: none;
}
h1 {
  outline: none;
  font-size: var(--font-size-large);
  line-height: 24px;
}
.report {
  gap: 6px 8px;
  max-width: 1600px;
  padding-bottom: 0;
  border: 0;
  background: none;
}
.report h1 {
  flex-basis: 100%;
  font-size: clamp(19px, 3vw, 24px);
  line-height: 1.3;
}
.body {
  max-width: 1600px;
  padding: 12px 16px 32px;
}
.status {
  padding-bottom: 8px;
}
</style>
