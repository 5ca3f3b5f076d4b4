<script setup lang="ts">
/** Sends a test message from a sender that the gateway can ask, and says what each receiver has answered. */
import { computed, ref } from 'vue';
import { printable } from '@starling/contract';
import { sendTestMessage } from '../../api/rest.ts';
import { useAction } from '../../../stores/action.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';

const props = defineProps<{ senders: readonly string[] }>();
const network = useNetwork();
const page = usePage();
const { run, error, isRunning } = useAction();
const results = ref<readonly { readonly text: string; readonly hasFailed: boolean }[]>([]);
const sender = computed(() =>
  [network.fromName.value, ...network.targets.value.map(({ name }) => name)].find((name) =>
    props.senders.includes(name),
  ),
);

function sendFrom(name: string): Promise<boolean> {
  return run(async () => {
    results.value = [];
    const { sinks } = await sendTestMessage(name === network.fromName.value ? page.from : name);
    results.value = sinks.map(({ name: sink, error: reason }) => ({
      text: printable(reason === null ? `${sink} has accepted the message from ${name}.` : `${sink}: ${reason}`),
      hasFailed: reason !== null,
    }));
  });
}
</script>

<template>
  <div v-if="sender !== undefined" class="test">
    <button type="button" class="button" :aria-disabled="isRunning" @click="sendFrom(sender)">
      {{ isRunning ? 'Sending ...' : 'Send a test' }}
    </button>
    <div role="status" data-testid="test-result">
      <p v-for="{ text, hasFailed } in results" :key="text" :class="{ failed: hasFailed }">{{ text }}</p>
      <p v-if="error !== ''" class="failed">{{ error }}</p>
    </div>
  </div>
  <slot v-else />
</template>

<style scoped>
.test {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 4px 12px;
  margin-top: 4px;
}
</style>
