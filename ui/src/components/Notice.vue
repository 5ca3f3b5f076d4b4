<script setup lang="ts">
/** Takes the place of content that is not available: the reason and the next steps. */
defineProps<{ title: string }>();
</script>

<template>
  <div class="notice" role="status">
    <svg viewBox="0 0 64 64" width="64" height="64" aria-hidden="true">
      <circle cx="32" cy="32" r="5" fill="currentColor" />
      <circle cx="32" cy="32" r="16" fill="none" stroke="currentColor" stroke-dasharray="2 4" />
      <circle cx="32" cy="32" r="27" fill="none" stroke="currentColor" stroke-dasharray="2 5.6" opacity="0.6" />
    </svg>
    <h2>{{ title }}</h2>
    <p class="secondary"><slot /></p>
    <div v-if="$slots['actions']" class="controls actions"><slot name="actions" /></div>
  </div>
</template>

<style scoped>
.notice {
  display: flex;
  flex-direction: column;
  align-items: center;
  justify-content: center;
  gap: 4px;
  height: 100%;
  padding: 24px;
  text-align: center;
}
.notice svg {
  margin-bottom: 12px;
  color: var(--border-strong);
}
.notice p {
  max-width: 44ch;
}
.actions {
  justify-content: center;
  margin-top: 12px;
}
</style>
