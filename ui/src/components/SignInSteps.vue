<script setup lang="ts">
/** The commands that give a sign-in link or the token, in this kind of installation. */
import { computed } from 'vue';
import { type Session, stepsFor } from '@starling/contract';
import CommandSteps from './CommandSteps.vue';

const props = defineProps<{ session: Session }>();
const pageUrl = new URL('.', location.href).href;
const steps = computed(() => {
  const { installation = 'host', release } = props.session;
  return (['signIn', 'showToken'] as const).flatMap((task) => stepsFor(task, installation, { pageUrl, release }));
});
</script>

<template>
  <CommandSteps :steps="steps" />
</template>
