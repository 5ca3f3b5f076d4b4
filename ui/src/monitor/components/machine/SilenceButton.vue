<script setup lang="ts">
/** Shows the silences of a machine or a service, ends them, and adds a silence. */
import { groupBy, type NodeSummary, printable } from '@starling/contract';
import { type Finding, maxSilenceTextBytes } from '@starling/monitor/api';
import { computed, nextTick, ref, useTemplateRef } from 'vue';
import { formatDateTime } from '../../../domain/format.ts';
import { selectsMachine } from '../../domain/machine-silences.ts';
import { useAction } from '../../../stores/action.ts';
import { usePage } from '../../../stores/page.ts';
import { beginSilence, endSilences, useSilences } from '../../stores/silences.ts';
import LimitedText from '../LimitedText.vue';

/** Each selector becomes one silence. An empty field selects everything. */
const props = defineProps<{
  name: string;
  selectors: readonly { node: string; rule: string }[];
  findings: readonly Finding[];
  machine?: Pick<NodeSummary, 'id' | 'name' | 'labels'>;
}>();
const page = usePage();
const answer = useSilences();
const { run, error, isRunning } = useAction();
const opener = useTemplateRef('opener');
const durations = { '30m': '30 minutes', '2h': '2 hours', '8h': '8 hours', '1d': '1 day', '7d': '7 days' };
const isOpen = ref(false);
const duration = ref('2h');
const reason = ref('');
/** The requests that have succeeded before another request of the same form failed. A retry leaves them out. */
const finished = new Set<string>();

/** The silences that one press has added share a row. */
const rows = computed(() => {
  const { silences = [], asOf } = answer.value ?? {};
  const own = silences.filter(
    (silence) =>
      (props.machine !== undefined && selectsMachine(silence, props.machine)) ||
      props.selectors.some(({ node, rule }) => node === (silence.node ?? '') && rule === silence.rule) ||
      props.findings.some(({ key }) => silence.findings.includes(key)),
  );
  const spanOf = ({ since, until }: (typeof own)[number]): string =>
    `${since > (asOf?.time ?? '') ? `from ${formatDateTime(since)} ` : ''}until ${formatDateTime(until)}`;
  return [...groupBy(own, (silence) => [spanOf(silence), silence.label, silence.reason].join()).values()].map(
    (alike) => ({
      ids: alike.map(({ id }) => id),
      span: spanOf(alike[0]),
      note: printable(
        [alike[0].label, ...new Set(alike.map(({ rule }) => rule)), alike[0].reason].filter(Boolean).join(' · '),
      ),
    }),
  );
});

async function add(): Promise<void> {
  for (const selector of props.selectors) {
    const fields = { ...selector, for: duration.value, reason: reason.value };
    if (!finished.has(JSON.stringify(fields))) await beginSilence(fields, page.from);
    finished.add(JSON.stringify(fields));
  }
  reason.value = '';
  await close();
}

async function close(): Promise<void> {
  finished.clear();
  isOpen.value = false;
  await nextTick();
  opener.value?.focus();
}

function end(ids: readonly string[]): Promise<boolean> {
  finished.clear();
  return run(() => endSilences(ids, page.from));
}
</script>

<template>
  <button v-if="!isOpen" ref="opener" type="button" class="link" @click="isOpen = true">Silence ...</button>
  <section v-if="isOpen || rows.length > 0 || error !== ''" class="silences" aria-label="Silences">
    <p v-for="{ ids, span, note } in rows" :key="ids.join()" class="controls silence" data-testid="silence">
      <span
        ><strong>Silenced {{ span }}</strong> <span class="secondary">{{ note }}</span></span
      >
      <button type="button" class="button" @click="end(ids)">End silence</button>
    </p>
    <form v-if="isOpen" class="controls" @submit.prevent="run(add)">
      <label>
        Send no notifications about {{ name }} for
        <select v-model="duration" class="button">
          <option v-for="(text, value) in durations" :key="value" :value="value">{{ text }}</option>
        </select>
      </label>
      <LimitedText v-model="reason" class="field" label="Reason" :limit="maxSilenceTextBytes" unit="bytes" />
      <span class="controls">
        <button type="submit" class="button" :aria-disabled="isRunning">Silence</button>
        <button type="button" class="button" @click="close">Close</button>
      </span>
    </form>
    <p v-if="error !== ''" role="alert" class="failed">{{ error }}</p>
  </section>
</template>

<style scoped>
.link {
  margin-left: auto;
}
.silences {
  display: grid;
  flex-basis: 100%;
  gap: 8px;
  margin: 8px 0;
}
form :deep(input) {
  margin-left: 4px;
}
.silence {
  padding-left: 12px;
  border-left: 3px solid var(--border-strong);
}
</style>
