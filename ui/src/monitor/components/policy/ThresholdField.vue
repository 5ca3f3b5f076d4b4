<script setup lang="ts">
/** The field for one threshold of a rule, with the reason why its value is refused, or with the choice in a conflict. */
import { useTemplateRef } from 'vue';
import type { EditedValue } from '../../stores/edited-value.ts';
import ConflictChoice from '../ConflictChoice.vue';
import FieldProblem from '../FieldProblem.vue';

defineOptions({ inheritAttrs: false });
const props = defineProps<{ label: string; unit: string; value: EditedValue<number | ''>; problem: string }>();
const typed = defineModel<number | ''>({ required: true });
const field = useTemplateRef('field');
const describe = (threshold: number | ''): string => (threshold === '' ? 'none' : `${threshold} ${props.unit}`);

function choose(threshold: number | ''): void {
  props.value.choose(threshold);
  field.value?.focus();
}
</script>

<template>
  <label>
    {{ label }}{{ unit === '' ? '' : ` (${unit})` }}
    <input ref="field" v-model.number="typed" type="number" step="any" v-bind="$attrs" />
  </label>
  <FieldProblem :field="field" :text="problem" />
  <ConflictChoice
    v-if="value.hasConflict"
    subject="this threshold"
    :theirs="describe(value.present)"
    :mine="describe(typed)"
    @theirs="choose(value.present)"
    @mine="choose(typed)"
  />
</template>
