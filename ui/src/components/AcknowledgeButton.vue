<script setup lang="ts">
/** Acknowledges an incident with one click, or says who has acknowledged it. */
import { describeAcknowledgement, type Finding } from '@starling/contract';
import { computed, ref } from 'vue';
import { acknowledge } from '../api/rest.js';
import { usePage } from '../stores/page.js';

const props = defineProps<{ causes: readonly Finding[] }>();
const page = usePage();
const error = ref('');
const isSending = ref(false);
const open = computed(() => props.causes.filter(({ acknowledged }) => acknowledged === undefined));
const text = computed(() => {
  const acknowledged = open.value.length === 0 ? props.causes[0]?.acknowledged : undefined;
  return acknowledged && describeAcknowledgement(acknowledged);
});

async function send(): Promise<void> {
  isSending.value = true;
  error.value = '';
  try {
    for (const { key } of open.value) await acknowledge(key, page.from);
  } catch (cause) {
    error.value = (cause as Error).message;
  }
  isSending.value = false;
}
</script>

<template>
  <span class="acknowledge" data-testid="acknowledge">
    <span v-if="text" class="secondary">{{ text }}</span>
    <button v-else type="button" class="link" :disabled="isSending" @click="send">Acknowledge</button>
    <span v-if="error !== ''" role="alert">{{ error }}</span>
  </span>
</template>

<style scoped>
.acknowledge {
  display: inline-flex;
  flex-wrap: wrap;
  gap: 0 8px;
  overflow-wrap: anywhere;
}
</style>
