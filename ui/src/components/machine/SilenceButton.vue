<script setup lang="ts">
/** Mutes the notifications about a machine or a service for a time, and ends the silences that concern it. */
import type { Finding, SilencesResponse } from '@starling/contract';
import { computed, ref } from 'vue';
import { addSilence, cancelSilence, fetchSilences } from '../../api/rest.js';
import { formatDateTime } from '../../domain/format.js';
import { usePage } from '../../stores/page.js';

/** Each selector becomes one silence. An empty field selects everything. */
const props = defineProps<{
  name: string;
  selectors: readonly { node: string; rule: string }[];
  findings: readonly Finding[];
}>();
const page = usePage();
const durations = { '30m': '30 minutes', '2h': '2 hours', '8h': '8 hours', '1d': '1 day', '7d': '7 days' };
const isOpen = ref(false);
const duration = ref('2h');
const reason = ref('');
const error = ref('');
const answer = ref<SilencesResponse | null>(null);

const silences = computed(() =>
  (answer.value?.silences ?? []).filter(
    ({ node, rule, findings }) =>
      props.selectors.some((own) => own.node === (node ?? '') && [rule, ''].includes(own.rule)) ||
      props.findings.some(({ key }) => findings.includes(key)),
  ),
);

/** Runs a change, if there is one, and then loads the silences. */
async function update(change?: () => Promise<unknown>): Promise<void> {
  isOpen.value = true;
  error.value = '';
  try {
    await change?.();
    answer.value = await fetchSilences(page.from);
  } catch (cause) {
    error.value = (cause as Error).message;
  }
}

async function add(): Promise<void> {
  for (const selector of props.selectors)
    await addSilence({ ...selector, for: duration.value, reason: reason.value }, page.from);
}
</script>

<template>
  <button v-if="!isOpen" type="button" class="link" @click="update()">Silence ...</button>
  <section v-else class="silences" aria-label="Silences">
    <p v-for="silence in silences" :key="silence.id" class="controls">
      <span>
        Silenced until {{ formatDateTime(silence.until) }}
        <span class="secondary">{{ [silence.label, silence.rule, silence.reason].filter(Boolean).join(' · ') }}</span>
      </span>
      <button type="button" class="button" @click="update(() => cancelSilence(silence.id, page.from))">
        End silence
      </button>
    </p>
    <form class="controls" @submit.prevent="update(add)">
      <label>
        Send no notifications about {{ name }} for
        <select v-model="duration" class="button">
          <option v-for="(text, value) in durations" :key="value" :value="value">{{ text }}</option>
        </select>
      </label>
      <input v-model="reason" class="button" aria-label="Reason" placeholder="Reason" maxlength="200" />
      <button type="submit" class="button">Silence</button>
      <button type="button" class="button" @click="isOpen = false">Close</button>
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
</style>
