<script setup lang="ts">
/** Removes a mute from the policy. */
import { computed } from 'vue';
import { describeMute } from '@starling/monitor/api';
import { usePolicyEditing } from '../../stores/policy.ts';
import PolicyEditDialog from './PolicyEditDialog.vue';

const props = defineProps<{ name: string }>();
defineEmits<{ close: [] }>();
const editing = usePolicyEditing();
const content = computed(() => {
  const mute = editing.mutes.value?.find(({ name }) => name === props.name);
  return mute && describeMute(mute);
});
</script>

<template>
  <PolicyEditDialog
    title="Alert me about this again"
    :editing="editing"
    :edit="{ action: 'unmute', name, seen: content ?? '' }"
    :content="content"
    :is-blocked="content === undefined"
    submit-text="Remove the mute"
    done-text="The mute is removed. What is still wrong is announced."
    @close="$emit('close')"
  >
    <p v-if="content !== undefined && !editing.canEdit.value">{{ content }}</p>
    <p v-if="content === undefined && editing.mutes.value">This mute has been removed already.</p>
  </PolicyEditDialog>
</template>
