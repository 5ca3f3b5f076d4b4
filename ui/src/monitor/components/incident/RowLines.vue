<script setup lang="ts">
/** Rows of an incident, as its messages have them. */
import type { IncidentRow } from '@starling/monitor/api';

defineProps<{ rows: readonly IncidentRow[] }>();
</script>

<template>
  <span v-for="({ type, text, command, note }, i) in rows" :key="i" class="line secondary" :data-row="type"
    >{{ text
    }}<template v-if="command"
      >: <code class="command">{{ command }}</code></template
    ><span v-if="note" class="line">{{ note }}</span></span
  >
</template>

<style scoped>
.line {
  display: block;
  flex-basis: 100%;
  overflow-wrap: anywhere;
}
.command {
  display: inline;
  padding: 2px 6px;
  color: var(--text);
  box-decoration-break: clone;
}
</style>
