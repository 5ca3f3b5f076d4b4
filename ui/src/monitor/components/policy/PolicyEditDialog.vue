<script setup lang="ts">
/** Shows one change of the policy. It makes the change if the gateway can, and otherwise says how a person makes it. */
import { computed, onMounted, ref, useTemplateRef, watch } from 'vue';
import { describeReferences, isAddition, linesOfEdit, type PolicyEdit } from '@starling/monitor/api';
import { useClipboard } from '@vueuse/core';
import { useAction } from '../../../stores/action.ts';
import { telemetryOnlyText } from '../../../stores/network.ts';
import type { PolicyEditing } from '../../stores/policy.ts';

const props = defineProps<{
  title: string;
  editing: PolicyEditing;
  edit: PolicyEdit;
  submitText: string;
  doneText: string;
  /** The present content of the entry that the edit removes. */
  content?: string | undefined;
  /** True if there is nothing to send, or if the form shows why its edit cannot be sent. */
  isBlocked?: boolean;
}>();
const emit = defineEmits<{ close: [] }>();
const dialog = useTemplateRef('dialog');
const closeButton = useTemplateRef('closeButton');
const { copy, copied } = useClipboard({ legacy: true });
const { run, clear, error, isConflict, isRunning } = useAction();
const isDone = ref(false);
const sentContent = ref<string>();

const isRefused = computed(() => props.edit.action.endsWith('mute') && props.editing.mutes.value === undefined);
const shown = computed(() => {
  const { edit, editing } = props;
  if (!editing.canEdit.value) return editing.instructionsOf(edit);
  return isAddition(edit)
    ? { lead: 'The policy gets these lines:', text: linesOfEdit(edit, editing.muteSection.value).join('\n') }
    : { lead: 'This entry is removed from the policy:', text: [edit.name, props.content].filter(Boolean).join(': ') };
});
const warning = computed(() => {
  const { edit, editing } = props;
  if (edit.action !== 'remove-check' && edit.action !== 'remove-rule') return null;
  const removed = `${edit.action === 'remove-check' ? 'check' : 'rule'} ${edit.name}`;
  return describeReferences(
    editing.references.value.filter(({ to }) => to === removed),
    editing.canEdit.value,
  );
});
/** The editor words a conflict in the units of the policy, such as 0.7 for 70 %. So the dialog shows the entry itself. */
const failure = computed(() => {
  if (!isConflict.value) return error.value;
  if (props.isBlocked) return '';
  return props.content === undefined || props.content === sentContent.value
    ? 'Somebody else has just changed this entry. Your change is not saved.'
    : `Somebody else has just changed this entry, so nothing was removed. It was: ${sentContent.value}.`;
});

onMounted(() => {
  props.editing.refresh();
  dialog.value?.showModal();
});
watch(
  () => props.isBlocked,
  () => isConflict.value && clear(),
);

async function submit(): Promise<void> {
  if (props.isBlocked) return;
  if (!props.editing.canEdit.value) return copy(shown.value.text);
  await run(async () => {
    sentContent.value = props.content;
    await props.editing.send(props.edit);
    isDone.value = true;
    closeButton.value?.focus();
  });
}
</script>

<template>
  <Teleport to="body">
    <dialog ref="dialog" class="dialog" aria-labelledby="policy-edit-title" @close="emit('close')" @keydown.stop>
      <form @submit.prevent="submit">
        <h2 id="policy-edit-title">{{ title }}</h2>
        <template v-if="!isDone">
          <slot />
          <p v-if="!editing.isLoaded.value" class="secondary">{{ editing.error.value ?? 'Loading ...' }}</p>
          <p v-else-if="isRefused" class="failed">{{ telemetryOnlyText }}</p>
          <div v-else-if="!isBlocked">
            <p class="secondary">{{ shown.lead }}</p>
            <code class="command" data-testid="policy-change">{{ shown.text }}</code>
          </div>
          <p v-if="warning !== null" class="warning" data-testid="policy-warning">{{ warning }}</p>
        </template>
        <p role="status">{{ isDone ? doneText : '' }}</p>
        <p v-if="failure !== ''" role="alert" class="failed">{{ failure }}</p>
        <p class="actions">
          <button
            v-if="!isDone && editing.isLoaded.value && !isRefused"
            type="submit"
            class="button"
            :aria-disabled="isRunning || isBlocked"
          >
            {{ editing.canEdit.value ? submitText : copied ? 'Copied' : 'Copy' }}
          </button>
          <button ref="closeButton" type="button" class="button" @click="dialog?.close()">
            {{ isDone || !editing.canEdit.value ? 'Close' : 'Cancel' }}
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
