<script setup lang="ts">
/** Asks how far the mute of an incident shall reach, and why. */
import { computed, reactive, ref } from 'vue';
import { printable } from '@starling/contract';
import {
  describeFinding,
  describeMute,
  type Finding,
  maxMuteReasonLength,
  type MuteScope,
  nameMute,
  proposeMute,
} from '@starling/monitor/api';
import { useNetwork } from '../../../stores/network.ts';
import { usePolicyEditing } from '../../stores/policy.ts';
import LimitedText from '../LimitedText.vue';
import PolicyEditDialog from './PolicyEditDialog.vue';

const props = defineProps<{ cause: Finding; victims: readonly Finding[] }>();
defineEmits<{ close: [] }>();
const network = useNetwork();
const editing = usePolicyEditing();
const narrow: MuteScope = { isOnAllMachines: false, isWholeKind: false, includesCritical: false };
const scope = reactive({ ...narrow });
const reason = ref('');

const fieldsFor = (chosen: MuteScope): ReturnType<typeof proposeMute> => {
  const nodes = [...(network.newest.value?.nodes.values() ?? [])].map(({ node }) => node);
  return proposeMute(props.cause, props.victims, nodes, chosen);
};
/** Only the choices that would change the mute are offered. */
const choices = computed(() =>
  (
    [
      ['isOnAllMachines', `On every ${network.memberNoun.value}`],
      ['isWholeKind', `Every finding of the kind ${printable(props.cause.cause)}`],
      ['includesCritical', 'Also if it becomes critical'],
    ] as const
  ).filter(([key]) => describeMute(fieldsFor({ ...narrow, [key]: true })) !== describeMute(fieldsFor(narrow))),
);
const mute = computed(() =>
  nameMute(
    { ...fieldsFor(scope), ...(reason.value.trim() && { reason: reason.value.trim() }) },
    editing.takenAmong(editing.mutes.value).map((name) => ({ name })),
  ),
);
</script>

<template>
  <PolicyEditDialog
    title="Do not alert me about this again"
    :editing="editing"
    :edit="{ action: 'mute', mute }"
    submit-text="Stop these alerts"
    :done-text="`Muted for good: ${describeMute(mute)}. To undo it, open “Settings”.`"
    @close="$emit('close')"
  >
    <p>
      <strong>{{ printable(describeFinding(cause)) }}</strong>
    </p>
    <p class="secondary">It stays visible. If it breaks something else, such as a check, you still get that message.</p>
    <fieldset v-if="choices.length > 0">
      <legend>Mute more than this incident</legend>
      <label v-for="[key, text] in choices" :key="key" class="choice">
        <input v-model="scope[key]" type="checkbox" /> {{ text }}
      </label>
    </fieldset>
    <LimitedText v-model="reason" label="Why? (optional)" :limit="maxMuteReasonLength" unit="characters" />
  </PolicyEditDialog>
</template>

<style scoped>
fieldset {
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
legend {
  padding: 0;
}
.choice {
  display: flex;
  align-items: center;
  gap: 8px;
  min-height: 28px;
}
@media (pointer: coarse) {
  .choice {
    min-height: 44px;
  }
}
</style>
