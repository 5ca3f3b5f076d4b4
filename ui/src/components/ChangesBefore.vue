<script setup lang="ts">
/** What changed before findings of one cause began, such as `4 min before: postgresql-16 was upgraded`. */
import { computed } from 'vue';
import { describeChangesBefore, type Finding } from '@starling/contract';

const props = defineProps<{ findings: readonly Finding[] }>();
const texts = computed(() => describeChangesBefore(props.findings));
</script>

<template>
  <span v-for="text in texts" :key="text" class="before secondary" data-testid="changes-before">{{ text }}</span>
</template>

<style scoped>
.before {
  display: block;
  overflow-wrap: anywhere;
}
</style>
