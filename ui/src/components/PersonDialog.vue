<script setup lang="ts">
/** A form that is sent under a person's name. The form asks for the name unless a proxy has signed the person in. */
import { maxPersonLength, type Person } from '@starling/contract';
import { onMounted, ref, useTemplateRef } from 'vue';
import { fetchSession, ownName } from '../api/rest.js';

const props = defineProps<{ title: string; submitText: string; isNameRequired?: boolean; send: () => Promise<void> }>();
const emit = defineEmits<{ close: [] }>();
const dialog = useTemplateRef('dialog');
const person = ref<Person>();
const error = ref('');
const isSending = ref(false);
const nameRules = props.isNameRequired ? { required: true, pattern: String.raw`.*\S.*` } : {};

onMounted(async () => {
  person.value = (await fetchSession().catch(() => null))?.person;
  dialog.value?.showModal();
});

async function submit(): Promise<void> {
  isSending.value = true;
  error.value = '';
  try {
    await props.send();
    dialog.value?.close();
  } catch (cause) {
    error.value = (cause as Error).message;
  }
  isSending.value = false;
}
</script>

<template>
  <Teleport to="body">
    <dialog ref="dialog" class="dialog" aria-labelledby="person-dialog-title" @close="emit('close')">
      <form @submit.prevent="submit">
        <h2 id="person-dialog-title">{{ title }}</h2>
        <slot name="above" />
        <p v-if="person" class="secondary">You are signed in as {{ person.name }}.</p>
        <label v-else>
          Your name{{ isNameRequired ? '' : ' (optional)' }}
          <input v-model="ownName" autocomplete="name" :maxlength="maxPersonLength" v-bind="nameRules" />
        </label>
        <slot />
        <p v-if="error !== ''" role="alert" class="failed">{{ error }}</p>
        <p class="actions">
          <button type="submit" class="button" :disabled="isSending">{{ submitText }}</button>
          <button type="button" class="button" @click="dialog?.close()">Cancel</button>
        </p>
      </form>
    </dialog>
  </Teleport>
</template>
