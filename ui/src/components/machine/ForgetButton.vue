<script setup lang="ts">
/** Makes the network forget a node that is missing or has shut down, after a confirmation. */
import { ref } from 'vue';
import { forgetNode } from '../../api/rest.ts';
import { useAction } from '../../stores/action.ts';
import { useNounOf } from '../../stores/member-noun.ts';
import { usePage } from '../../stores/page.ts';

const props = defineProps<{ nodeId: string; name: string }>();
const noun = useNounOf(props.nodeId);
const page = usePage();
const isAsking = ref(false);
const { run, error } = useAction();

async function forget(): Promise<void> {
  if ((await run(() => forgetNode(props.nodeId, page.from))) && page.node !== null) page.node = null;
}
</script>

<template>
  <button v-if="!isAsking" type="button" class="link" @click="isAsking = true">Forget this {{ noun }} ...</button>
  <span v-else class="controls question">
    Starling will stop listing {{ name }}. If it returns, it joins again.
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
