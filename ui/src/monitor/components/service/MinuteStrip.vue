<script setup lang="ts">
/** The last 30 minutes of a service, as one bar for each minute. */
import { computed } from 'vue';
import ResultStrip from './ResultStrip.vue';

const props = defineProps<{ strip: string }>();
const text = computed(() => {
  const count = (digits: RegExp): number => props.strip.match(digits)?.length ?? 0;
  const parts = { 'with a problem': count(/[23]/g), 'without a known fault': count(/1/g), 'not observed': count(/0/g) };
  return Object.entries(parts)
    .flatMap(([words, minutes]) => (minutes === 0 ? [] : `${minutes} min ${words}`))
    .join(', ');
});
</script>

<template>
  <ResultStrip :strip="strip" :text="text" />
</template>

<style scoped>
svg {
  max-width: 210px;
}
</style>
