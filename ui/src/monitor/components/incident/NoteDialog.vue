<script setup lang="ts">
/** Asks for a name and a text, and then adds the note to the report of an incident. */
import { maxNoteBytes } from '@starling/monitor/api';
import { useSessionStorage } from '@vueuse/core';
import { newIdempotencyKey } from '../../../api/rest.ts';
import { addIncidentNote } from '../../api/rest.ts';
import { usePage } from '../../../stores/page.ts';
import LimitedText from '../LimitedText.vue';
import PersonDialog from '../PersonDialog.vue';

const props = defineProps<{ incident: string }>();
const emit = defineEmits<{ added: [] }>();
const page = usePage();
const storageOptions = { writeDefaults: false, flush: 'sync' } as const;
/** The draft outlasts the dialog, and the reload at the end of a session. */
const text = useSessionStorage(`starling.note:${props.incident}`, '', storageOptions);
/** The text that was sent last, and its idempotency key. A note whose reply was lost is stored once, however often it is sent. */
const sent = useSessionStorage(`starling.sent-note:${props.incident}`, { text: '', key: '' }, storageOptions);

async function send(): Promise<void> {
  if (sent.value.text !== text.value) sent.value = { text: text.value, key: newIdempotencyKey() };
  await addIncidentNote(props.incident, sent.value, page.from);
  text.value = '';
  sent.value = { text: '', key: '' };
  emit('added');
}
</script>

<template>
  <PersonDialog title="Add a note" submit-text="Save note" is-name-required :send="send">
    <template #above>
      <LimitedText v-model="text" label="Note" :rows="4" :limit="maxNoteBytes" unit="bytes" required />
    </template>
    <p class="secondary">Everybody who opens the report can read the note. You can withdraw it later.</p>
  </PersonDialog>
</template>
