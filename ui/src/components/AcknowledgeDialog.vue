<script setup lang="ts">
/** Offers fields for a name and a comment, and then acknowledges the incidents. */
import { describeFinding, type Finding, printable } from '@starling/contract';
import { ref } from 'vue';
import { acknowledge } from '../api/rest.js';
import { usePage } from '../stores/page.js';
import PersonDialog from './PersonDialog.vue';

const props = defineProps<{ causes: readonly Finding[] }>();
const page = usePage();
const comment = ref('');

async function send(): Promise<void> {
  for (const { key } of props.causes) await acknowledge(key, comment.value, page.from);
}
</script>

<template>
  <PersonDialog title="Acknowledge" submit-text="I am on it" :send="send">
    <template #above>
      <p v-for="cause in causes" :key="cause.key">{{ printable(describeFinding(cause)) }}</p>
    </template>
    <label>Comment (optional) <input v-model="comment" maxlength="120" /></label>
  </PersonDialog>
</template>
