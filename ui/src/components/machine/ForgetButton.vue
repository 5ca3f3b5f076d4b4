<script setup lang="ts">
/** Makes the network forget a missing node, after a confirmation. */
import { ref } from 'vue';
import { forgetNode } from '../../api/rest.js';
import { usePage } from '../../stores/page.js';

const props = defineProps<{ nodeId: string; name: string }>();
const page = usePage();
const isAsking = ref(false);
const error = ref('');

async function forget(): Promise<void> {
  error.value = '';
  try {
    await forgetNode(props.nodeId, page.from);
    if (page.node !== null) page.node = null;
  } catch (cause) {
    error.value = (cause as Error).message;
  }
}
</script>

<template>
  <button v-if="!isAsking" type="button" class="link" @click="isAsking = true">Forget this machine ...</button>
  <span v-else class="controls question">
    Starling will stop listing {{ name }} as missing. If it returns, it joins again.
    <button type="button" class="button" @click="forget">Forget</button>
    <button type="button" class="button" @click="isAsking = false">Cancel</button>
    <span v-if="error !== ''" role="alert" class="failed">{{ error }}</span>
  </span>
</template>

<style scoped>
.question {
  margin-top: 8px;
}
</style>
