<script setup lang="ts">
/** A form that is sent under a person's name. The form asks for the name unless a proxy has signed the person in. */
import { maxPersonLength, type Person } from '@starling/contract';
import { onMounted, ref, useTemplateRef, watch } from 'vue';
import { fetchSession, ownName } from '../../api/rest.ts';
import { useAction } from '../../stores/action.ts';
import LimitedText from './LimitedText.vue';

const props = defineProps<{
  title: string;
  submitText: string;
  isNameRequired?: boolean;
  /** True while the form shows a conflict, which the user must resolve first. */
  isBlocked?: boolean;
  send: () => Promise<void>;
}>();
const emit = defineEmits<{ close: [] }>();
const dialog = useTemplateRef('dialog');
const person = ref<Person>();
const { run, clear, error, isRunning } = useAction();
const nameRules = props.isNameRequired ? { required: true, pattern: String.raw`.*\S.*` } : {};

onMounted(async () => {
  person.value = (await fetchSession().catch(() => null))?.person;
  dialog.value?.showModal();
});

watch(() => props.isBlocked, clear);

async function submit(): Promise<void> {
  if (!props.isBlocked && (await run(props.send))) dialog.value?.close();
}
</script>

<template>
  <Teleport to="body">
    <dialog ref="dialog" class="dialog" aria-labelledby="person-dialog-title" @close="emit('close')" @keydown.stop>
      <form @submit.prevent="submit">
        <h2 id="person-dialog-title">{{ title }}</h2>
        <slot name="above" />
        <p v-if="person" class="secondary">You are signed in as {{ person.name }}.</p>
        <LimitedText
          v-else
          v-model="ownName"
          :label="`Your name${isNameRequired ? '' : ' (optional)'}`"
          :limit="maxPersonLength"
          unit="characters"
          autocomplete="name"
          v-bind="nameRules"
        />
        <slot />
        <p v-if="error !== '' && !isBlocked" role="alert" class="failed">{{ error }}</p>
        <p class="actions">
          <button type="submit" class="button" :aria-disabled="isRunning || isBlocked">{{ submitText }}</button>
          <button type="button" class="button" @click="dialog?.close()">Cancel</button>
        </p>
      </form>
    </dialog>
  </Teleport>
</template>
