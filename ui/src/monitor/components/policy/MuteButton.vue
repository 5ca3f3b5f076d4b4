<script setup lang="ts">
/** The button that stops the messages about an incident for good. */
import { defineAsyncComponent, ref } from 'vue';
import { canBeMuted, type Finding, muteNameOf } from '@starling/monitor/api';

const MuteDialog = defineAsyncComponent(() => import('./MuteDialog.vue'));

defineProps<{ cause: Finding; victims: readonly Finding[] }>();
const isOpen = ref(false);
</script>

<template>
  <button
    v-if="canBeMuted(cause) && muteNameOf(cause) === null"
    type="button"
    class="button"
    aria-haspopup="dialog"
    @click="isOpen = true"
  >
    Mute…
  </button>
  <MuteDialog v-if="isOpen" :cause="cause" :victims="victims" @close="isOpen = false" />
</template>
