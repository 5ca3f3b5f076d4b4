<script setup lang="ts">
/** Asks for the new thresholds of one rule, and sends only the changed thresholds. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import type { RuleSetting } from '@starling/monitor/api';
import {
  describeImpossible,
  directionOf,
  quantityNameOf,
  scaleOf,
  thresholdOf,
  typedOf,
} from '../../domain/rule-form.ts';
import { useEditedValue } from '../../stores/edited-value.ts';
import type { PolicyEditing } from '../../stores/policy.ts';
import PolicyEditDialog from './PolicyEditDialog.vue';
import ThresholdField from './ThresholdField.vue';

const props = defineProps<{ rule: RuleSetting; unit: string; editing: PolicyEditing }>();
defineEmits<{ close: [] }>();
const { name, metric = '', measure, quantile, share, sum, scope } = props.rule;
const direction = directionOf(props.rule);
const scale = scaleOf(quantityNameOf(props.rule), props.unit, props.rule[direction] ?? 0);
const unitText = printable(scale.label);

/** Undefined if the rule is gone, or if it now watches something else. */
const present = computed(() =>
  props.editing.rules.value?.find(
    (rule) =>
      rule.name === name &&
      rule.metric === metric &&
      rule.measure === measure &&
      rule.quantile === quantile &&
      rule.share === share &&
      rule.sum === sum &&
      rule.scope === scope &&
      directionOf(rule) === direction,
  ),
);
const typedAt = (field: 'above' | 'below' | 'critical'): number | '' => {
  const threshold = (present.value ?? props.rule)[field];
  return threshold === undefined ? '' : typedOf(threshold, scale);
};
const warning = useEditedValue(() => typedAt(direction));
const critical = useEditedValue(() => typedAt('critical'));

const problemOf = ({ typed, isChanged }: typeof warning): string =>
  typed === '' || !isChanged ? '' : describeImpossible({ metric, measure, share }, direction, typed, scale);
const orderProblem = computed(() => {
  if (warning.typed === '' || critical.typed === '' || problemOf(warning) !== '') return '';
  const isMilder = direction === 'above' ? critical.typed < warning.typed : critical.typed > warning.typed;
  const bound = `${direction === 'above' ? 'at least' : 'at most'} ${warning.typed} ${unitText}`.trim();
  return isMilder ? `The critical threshold must be ${bound}, as the warning is. Or leave it empty.` : '';
});
const criticalProblem = computed(() => problemOf(critical) || orderProblem.value);

const edit = computed(() => {
  const fields = {
    ...(warning.isChanged && { [direction]: thresholdOf(warning.typed || 0, scale) }),
    ...(critical.isChanged && { critical: critical.typed !== '' && thresholdOf(critical.typed, scale) }),
  };
  return { action: 'set-rule', name, fields, seen: present.value ?? props.rule } as const;
});
const isBlocked = computed(
  () =>
    present.value === undefined ||
    warning.typed === '' ||
    !(warning.isChanged || critical.isChanged) ||
    warning.hasConflict ||
    critical.hasConflict ||
    problemOf(warning) + criticalProblem.value !== '',
);
</script>

<template>
  <PolicyEditDialog
    :title="`Change ${printable(name)}`"
    :editing="editing"
    :edit="edit"
    :is-blocked="isBlocked"
    submit-text="Save the thresholds"
    :done-text="`The rule ${printable(name)} is changed.`"
    @close="$emit('close')"
  >
    <ThresholdField
      v-model="warning.typed"
      :label="`Warning ${direction}`"
      :unit="unitText"
      :value="warning"
      :problem="problemOf(warning)"
      required
    />
    <ThresholdField
      v-model="critical.typed"
      :label="`Critical ${direction}`"
      :unit="unitText"
      :value="critical"
      :problem="criticalProblem"
      placeholder="never critical"
    />
    <p v-if="present === undefined" role="alert" class="failed">
      Somebody else has just removed or replaced this rule. Close the dialog to see the present rules.
    </p>
  </PolicyEditDialog>
</template>
