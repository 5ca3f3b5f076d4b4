<script setup lang="ts">
/** A tag of a member in the graph, and the same tag in the legend. */
defineProps<{ text: string; isDelay?: boolean }>();
</script>

<template>
  <span class="tag" :class="{ trace: isDelay || text === 'starts here', warning: text === 'only way' }">{{
    text
  }}</span>
</template>

<style scoped>
.tag {
  padding: 0 5px;
  border-radius: 7px;
  background: var(--text-secondary);
  color: var(--surface);
  font-size: 10px;
  line-height: 14px;
  white-space: nowrap;
}
.warning {
  background: var(--suspect);
}
.trace {
  background: var(--accent);
}
</style>
