<script setup lang="ts">
/** Asks for a name and a text, and then adds the note to the report of an incident. */
import { ref } from 'vue';
import { addIncidentNote } from '../../api/rest.js';
import { usePage } from '../../stores/page.js';
import PersonDialog from '../PersonDialog.vue';

const props = defineProps<{ incident: string }>();
const emit = defineEmits<{ added: [] }>();
const page = usePage();
const text = ref('');

async function send(): Promise<void> {
  await addIncidentNote(props.incident, text.value, page.from);
  emit('added');
}
</script>

<template>
  <PersonDialog title="Add a note" submit-text="Save note" is-name-required :send="send">
    <template #above>
      <label>Note <textarea v-model="text" rows="4" maxlength="1000" required /></label>
    </template>
    <p class="secondary">Everybody who opens the report can read the note. You can withdraw it later.</p>
  </PersonDialog>
</template>
