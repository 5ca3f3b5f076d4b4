<script setup lang="ts">
/** Shows the value of somebody else beside the user's own value, and lets the user choose. */
defineProps<{ subject: string; theirs: string; mine: string }>();
defineEmits<{ theirs: []; mine: [] }>();
</script>

<template>
  <div role="alert" class="conflict" data-testid="conflict">
    <p>Somebody else has just changed {{ subject }}. Your change is not saved.</p>
    <dl>
      <dt class="secondary">Theirs</dt>
      <dd>{{ theirs }}</dd>
      <dt class="secondary">Yours</dt>
      <dd>{{ mine }}</dd>
    </dl>
    <p class="controls">
      <button type="button" class="button" @click="$emit('theirs')">Take theirs</button>
      <button type="button" class="button" @click="$emit('mine')">Keep mine</button>
    </p>
  </div>
</template>

<style scoped>
.conflict {
  display: grid;
  gap: 8px;
  padding: 4px 0 4px 12px;
  border-left: 3px solid var(--suspect);
}
dl {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 2px 12px;
}
dd {
  font-weight: 600;
}
</style>
