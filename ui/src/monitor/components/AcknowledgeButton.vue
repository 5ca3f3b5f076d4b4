<script setup lang="ts">
/** Acknowledges an incident with one press. The same button then withdraws the acknowledgement, and so keeps the focus. */
import { describeAcknowledgement, type Finding } from '@starling/monitor/api';
import { computed, defineAsyncComponent, ref } from 'vue';
import { acknowledge, withdrawAcknowledgement } from '../api/rest.ts';
import { useAction } from '../../stores/action.ts';
import { usePage } from '../../stores/page.ts';
import { useMonitorPage } from '../stores/page.ts';

const AcknowledgeDialog = defineAsyncComponent(() => import('./AcknowledgeDialog.vue'));

const props = defineProps<{ causes: readonly Finding[] }>();
const page = usePage();
const monitorPage = useMonitorPage();
const open = computed(() => props.causes.filter(({ acknowledged }) => acknowledged === undefined));
/** The button of a message opens the dialog at once. A link alone never acknowledges anything. */
const isAsking = ref(monitorPage.action === 'acknowledge' && open.value.length > 0);
const acknowledged = computed(() => (open.value.length === 0 ? props.causes[0]?.acknowledged : undefined));
const { run, error } = useAction();

async function toggle(): Promise<void> {
  if (acknowledged.value) for (const { key } of props.causes) await withdrawAcknowledgement(key, page.from);
  else for (const { key } of open.value) await acknowledge({ name: key }, page.from);
}

function close(): void {
  isAsking.value = false;
  monitorPage.action = null;
}
</script>

<template>
  <span class="acknowledge" data-testid="acknowledge">
    <button type="button" class="button" :class="{ primary: !acknowledged }" @click="run(toggle)">
      {{ acknowledged ? 'Withdraw' : 'I am on it' }}
    </button>
    <span v-if="acknowledged" class="secondary">
      {{ describeAcknowledgement(acknowledged) }}
      <button type="button" class="link" aria-haspopup="dialog" @click="isAsking = true">Add name or comment…</button>
    </span>
    <span v-if="error !== ''" role="alert" class="failed">{{ error }}</span>
    <AcknowledgeDialog v-if="isAsking" :causes="causes" @close="close" />
  </span>
</template>

<style scoped>
.acknowledge {
  display: inline-flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px 8px;
  overflow-wrap: anywhere;
}
.link {
  min-height: 24px;
}
</style>
