<script setup lang="ts">
/** Asks for the checks. The list is loaded only in a network that has checks. */
import { defineAsyncComponent } from 'vue';
import { useChecks } from '../stores/checks.js';

const CheckList = defineAsyncComponent(() => import('./CheckList.vue'));

const { answer, error } = useChecks();
</script>

<template>
  <CheckList v-if="answer !== null && answer.checks.length > 0" :answer="answer" :error="error" />
</template>
