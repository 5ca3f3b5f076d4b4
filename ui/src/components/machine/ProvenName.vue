<script setup lang="ts">
/** The name of the chosen member. An altered name is struck out, and followed by the signed name. */
import { computed } from 'vue';
import { markOfText } from '../../domain/proof-text.ts';
import type { Proof } from '../../stores/proof.ts';
import AlteredMark from './AlteredMark.vue';

const props = defineProps<{ name: string; proof: Proof }>();
const altered = computed(() => props.proof.evidence.value?.alteredTexts.get('name'));
</script>

<template>
  <template v-if="altered === undefined || altered.signed === name">{{ name }}</template>
  <template v-else
    ><s>{{ name }}</s> <AlteredMark :text="markOfText(altered)"
  /></template>
</template>
