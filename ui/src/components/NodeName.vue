<script setup lang="ts">
/** A name that loses its middle when there is too little space, because nodes often differ only at its end. */
import { computed } from 'vue';

const props = defineProps<{ name: string }>();
const endLength = 8;
const start = computed(() => (props.name.length < 1.5 * endLength ? '' : props.name.slice(0, -endLength)));
</script>

<template>
  <!-- Without the label, a screen reader would read the two parts as two words. -->
  <span class="node-name" role="img" :aria-label="name"
    ><span class="truncate">{{ start }}</span
    ><span>{{ name.slice(start.length) }}</span></span
  >
</template>

<style scoped>
.node-name {
  display: inline-flex;
  max-width: 100%;
  white-space: pre;
  vertical-align: bottom;
}
.truncate {
  min-width: 2ch;
  white-space: pre;
}
.truncate:empty {
  display: none;
}
</style>
