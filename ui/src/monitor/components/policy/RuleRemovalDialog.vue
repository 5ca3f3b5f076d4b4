<script setup lang="ts">
/** Removes a rule, or gives a default rule its defaults back. The dialog shows the rule as it is now. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import type { RuleSetting } from '@starling/monitor/api';
import { describeThresholds } from '../../domain/rule-form.ts';
import type { PolicyEditing } from '../../stores/policy.ts';
import PolicyEditDialog from './PolicyEditDialog.vue';

const props = defineProps<{ rule: RuleSetting; unit: string; editing: PolicyEditing }>();
defineEmits<{ close: [] }>();
const present = computed(() =>
  props.editing.rules.value?.find(({ name, state }) => name === props.rule.name && state !== 'default'),
);
const content = computed(
  () => present.value && printable(`${describeThresholds(present.value, props.unit)} ${present.value.scope}`.trim()),
);
</script>

<template>
  <PolicyEditDialog
    :title="rule.isBuiltIn ? 'Reset a rule to its defaults' : 'Remove a rule'"
    :editing="editing"
    :edit="{ action: 'remove-rule', name: rule.name, seen: present ?? rule }"
    :content="content"
    :is-blocked="present === undefined"
    :submit-text="rule.isBuiltIn ? 'Reset the rule' : 'Remove the rule'"
    :done-text="`The rule ${printable(rule.name)} ${rule.isBuiltIn ? 'has its defaults again' : 'is removed'}.`"
    @close="$emit('close')"
  >
    <p v-if="present === undefined">The policy no longer has an entry for this rule.</p>
  </PolicyEditDialog>
</template>
