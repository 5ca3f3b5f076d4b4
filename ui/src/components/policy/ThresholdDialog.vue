<script setup lang="ts">
/** Asks for the new thresholds of one rule. */
import { computed, ref } from 'vue';
import { printable, type RuleSetting } from '@starling/contract';
import { scaleOf, thresholdOf, typedOf } from '../../domain/rule-form.js';
import type { PolicyEditing } from '../../stores/policy.js';
import PolicyEditDialog from './PolicyEditDialog.vue';

const props = defineProps<{ rule: RuleSetting; unit: string; editing: PolicyEditing }>();
defineEmits<{ close: [] }>();
const { name, metric = '', above, below, critical } = props.rule;
const direction = above === undefined ? 'below' : 'above';
const scale = scaleOf(metric, props.unit, above ?? below ?? 0);
const unitText = scale.label === '' ? '' : ` (${printable(scale.label)})`;
const typedWarning = ref<number | ''>(typedOf(above ?? below ?? 0, scale));
const typedCritical = ref<number | ''>(critical === undefined ? '' : typedOf(critical, scale));

const edit = computed(() => {
  const threshold = thresholdOf(typedWarning.value || 0, scale);
  const fields = {
    ...(direction === 'above' ? { above: threshold } : { below: threshold }),
    ...(typedCritical.value !== '' && { critical: thresholdOf(typedCritical.value, scale) }),
  };
  return { action: 'set-rule', name, fields } as const;
});
</script>

<template>
  <PolicyEditDialog
    :title="`Change ${printable(name)}`"
    :editing="editing"
    :edit="edit"
    submit-text="Save the thresholds"
    :done-text="`The rule ${printable(name)} is changed.`"
    @close="$emit('close')"
  >
    <label>
      Warning {{ direction }}{{ unitText }}
      <input v-model.number="typedWarning" type="number" step="any" required />
    </label>
    <label>
      Critical {{ direction }}{{ unitText }}
      <input v-model.number="typedCritical" type="number" step="any" :required="critical !== undefined" />
    </label>
  </PolicyEditDialog>
</template>
