<script setup lang="ts">
/** A field for a text with a limit. Unlike `maxlength`, it keeps a longer text whole, and asks the user to shorten the text. */
import { computed, useTemplateRef } from 'vue';
import { formatCount } from '../../domain/format.ts';
import FieldProblem from './FieldProblem.vue';

defineOptions({ inheritAttrs: false });
const props = defineProps<{ label: string; limit: number; unit: 'bytes' | 'characters'; rows?: number }>();
const text = defineModel<string>({ required: true });
const field = useTemplateRef<HTMLInputElement | HTMLTextAreaElement>('field');

const problem = computed(() => {
  const stored = (props.rows === undefined ? text.value : text.value.replaceAll(/\s+/g, ' ')).trim();
  const size = props.unit === 'bytes' ? new TextEncoder().encode(stored).length : stored.length;
  return size > props.limit
    ? `This text has ${formatCount(size)} ${props.unit}. Shorten it to ${formatCount(props.limit)}.`
    : '';
});
</script>

<template>
  <label>
    {{ label }}
    <input v-if="rows === undefined" ref="field" v-model="text" v-bind="$attrs" />
    <textarea v-else ref="field" v-model="text" :rows="rows" v-bind="$attrs" />
  </label>
  <FieldProblem :field="field" :text="problem" />
  <p v-if="text.trim().includes('\n')" class="secondary">
    The text is saved as one paragraph, without its line breaks.
  </p>
</template>
