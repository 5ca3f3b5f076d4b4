<script setup lang="ts">
/** Marks a name or a value that the gateway has sent otherwise than its member has signed it. */
defineProps<{ text: string }>();
</script>

<template>
  <span class="altered" data-testid="altered"><span aria-hidden="true">✕ </span>{{ text }}</span>
</template>

<style scoped>
.altered {
  padding: 0 6px;
  border-radius: 8px;
  background: var(--failed);
  color: var(--surface);
  font-size: var(--font-size-small);
  font-weight: 600;
}
</style>
