<script setup lang="ts">
/** Offers fields for a name and a comment, and then acknowledges the incidents. */
import { printable } from '@starling/contract';
import { describeFinding, type Finding, maxSilenceTextBytes } from '@starling/monitor/api';
import { acknowledge } from '../api/rest.ts';
import { useEditedValue } from '../stores/edited-value.ts';
import { usePage } from '../../stores/page.ts';
import ConflictChoice from './ConflictChoice.vue';
import LimitedText from './LimitedText.vue';
import PersonDialog from './PersonDialog.vue';

const props = defineProps<{ causes: readonly Finding[] }>();
const page = usePage();
const commentOf = ({ acknowledged }: Finding): string => acknowledged?.comment ?? '';
const comment = useEditedValue(() => [...new Set(props.causes.map(commentOf))].filter(Boolean).join('; '));

async function send(): Promise<void> {
  const { typed, isChanged } = comment;
  for (const cause of props.causes)
    await acknowledge({ name: cause.key, ...(isChanged && { comment: typed, replaces: commentOf(cause) }) }, page.from);
}
</script>

<template>
  <PersonDialog title="Acknowledge" submit-text="I am on it" :is-blocked="comment.hasConflict" :send="send">
    <template #above>
      <p v-for="cause in causes" :key="cause.key">{{ printable(describeFinding(cause)) }}</p>
    </template>
    <LimitedText v-model="comment.typed" label="Comment (optional)" :limit="maxSilenceTextBytes" unit="bytes" />
    <ConflictChoice
      v-if="comment.hasConflict"
      subject="the comment"
      :theirs="comment.present || 'no comment'"
      :mine="comment.typed || 'no comment'"
      @theirs="comment.choose(comment.present)"
      @mine="comment.choose(comment.typed)"
    />
  </PersonDialog>
</template>
