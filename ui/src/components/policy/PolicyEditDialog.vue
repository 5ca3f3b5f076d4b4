<script setup lang="ts">
/** Shows one change of the policy. It makes the change if the gateway can, and otherwise says how a person makes it. */
import { computed, onMounted, ref, useTemplateRef } from 'vue';
import { isAddition, linesOfEdit, type PolicyEdit } from '@starling/contract';
import { useClipboard } from '@vueuse/core';
import { telemetryOnlyText } from '../../stores/network.js';
import type { PolicyEditing } from '../../stores/policy.js';

const props = defineProps<{
  title: string;
  editing: PolicyEditing;
  edit: PolicyEdit;
  submitText: string;
  doneText: string;
}>();
const emit = defineEmits<{ close: [] }>();
const dialog = useTemplateRef('dialog');
const closeButton = useTemplateRef('closeButton');
const { copy, copied } = useClipboard({ legacy: true });
const state = ref<'open' | 'sending' | 'done'>('open');
const sendError = ref('');

const isRefused = computed(() => props.edit.action.endsWith('mute') && props.editing.mutes.value === undefined);
const shown = computed(() => {
  const { edit, editing } = props;
  if (!editing.canEdit.value) return editing.instructionsOf(edit);
  return isAddition(edit)
    ? { lead: 'The policy gets these lines:', text: linesOfEdit(edit, editing.muteSection.value).join('\n') }
    : { lead: 'This entry is removed from the policy:', text: edit.name };
});

onMounted(() => dialog.value?.showModal());

async function submit(): Promise<void> {
  if (!props.editing.canEdit.value) return copy(shown.value.text);
  state.value = 'sending';
  sendError.value = '';
  try {
    await props.editing.send(props.edit);
    state.value = 'done';
    closeButton.value?.focus();
  } catch (cause) {
    sendError.value = (cause as Error).message;
    state.value = 'open';
  }
}
</script>

<template>
  <Teleport to="body">
    <dialog ref="dialog" class="dialog" aria-labelledby="policy-edit-title" @close="emit('close')" @keydown.stop>
      <form @submit.prevent="submit">
        <h2 id="policy-edit-title">{{ title }}</h2>
        <template v-if="state !== 'done'">
          <slot />
          <p v-if="!editing.isLoaded.value" class="secondary">{{ editing.error.value ?? 'Loading ...' }}</p>
          <p v-else-if="isRefused" class="failed">{{ telemetryOnlyText }}</p>
          <div v-else>
            <p class="secondary">{{ shown.lead }}</p>
            <code class="command" data-testid="policy-change">{{ shown.text }}</code>
          </div>
        </template>
        <p role="status">{{ state === 'done' ? doneText : '' }}</p>
        <p v-if="sendError !== ''" role="alert" class="failed">{{ sendError }}</p>
        <p class="actions">
          <button
            v-if="state !== 'done' && editing.isLoaded.value && !isRefused"
            type="submit"
            class="button"
            :disabled="state === 'sending'"
          >
            {{ editing.canEdit.value ? submitText : copied ? 'Copied' : 'Copy' }}
          </button>
          <button ref="closeButton" type="button" class="button" @click="dialog?.close()">
            {{ state === 'done' || !editing.canEdit.value ? 'Close' : 'Cancel' }}
          </button>
        </p>
      </form>
    </dialog>
  </Teleport>
</template>

<style scoped>
.dialog {
  width: min(560px, calc(100vw - 16px));
  max-width: none;
}
.command {
  margin-top: 4px;
  white-space: pre-wrap;
}
</style>
