<script setup lang="ts">
/** The state of the network above two columns, and the keys that move through the matches of the search. */
import { computed, useTemplateRef } from 'vue';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';

const emit = defineEmits<{ focusMachines: [] }>();
const network = useNetwork();
const page = usePage();
const root = useTemplateRef('root');
const isSearching = computed(() => page.search.trim() !== '');

/** Moves the focus through the links of the matches, and from the last link to the list of machines. */
function moveFocus(step: 1 | -1): void {
  const links = isSearching.value ? [...(root.value?.querySelectorAll<HTMLElement>('a[data-match]') ?? [])] : [];
  const next = links[links.findIndex((link) => link === document.activeElement) + step];
  if (next !== undefined) next.focus();
  else if (step === 1) emit('focusMachines');
}

function onArrow(event: KeyboardEvent, step: 1 | -1): void {
  if (!isSearching.value || !(event.target as HTMLElement).matches('a[data-match]')) return;
  event.preventDefault();
  moveFocus(step);
}

defineExpose({
  /** Matching machines get the focus first, unless a link is the better match. */
  focusList: (prefersLink = false): void =>
    isSearching.value && network.matches.value.size > 0 && !prefersLink ? emit('focusMachines') : moveFocus(1),
  /** Opens the first machine, or else the first of the other matches. */
  openFirstMatch: (): void => {
    const [machine] = network.matches.value;
    if (machine !== undefined) page.node = machine;
    else root.value?.querySelector<HTMLElement>('a[data-match]')?.click();
  },
});
</script>

<template>
  <div ref="root" class="overview" @keydown.down="onArrow($event, 1)" @keydown.up="onArrow($event, -1)">
    <section class="stack status" aria-label="State of the network"><slot name="status" /></section>
    <div class="stack column"><slot name="main" /></div>
    <div class="stack column"><slot name="side" /></div>
  </div>
</template>

<style scoped>
.overview {
  display: grid;
  grid-template-columns: minmax(0, 1fr) clamp(360px, 32%, 520px);
  align-items: start;
  gap: 12px;
  width: 100%;
  max-width: 1800px;
  margin: 0 auto;
  padding: 12px 16px;
}
/* A column without panels leaves its room to the other column. */
.overview:has(> .column:empty) {
  grid-template-columns: minmax(0, 1fr);
}
.column:empty {
  display: none;
}
.status {
  position: relative;
  grid-column: 1 / -1;
  gap: 8px;
}
.status > :deep(.trigger) {
  justify-self: start;
}
@media (max-width: 900px) {
  .overview {
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding: 8px;
  }
  .column {
    gap: 8px;
  }
}
</style>
