<script setup lang="ts">
/** The button that stops the messages about an incident for good, or that undoes this if the incident is muted. */
import { defineAsyncComponent, ref } from 'vue';
import { type Finding, muteNameOf } from '@starling/contract';

const MuteDialog = defineAsyncComponent(() => import('./MuteDialog.vue'));
const UnmuteDialog = defineAsyncComponent(() => import('./UnmuteDialog.vue'));

defineProps<{ cause: Finding; victims: readonly Finding[] }>();
/** An open dialog stays as it is when its edit takes effect. */
const opened = ref<{ readonly muteName: string | null } | null>(null);
</script>

<template>
  <button type="button" class="button" aria-haspopup="dialog" @click="opened = { muteName: muteNameOf(cause) }">
    {{ muteNameOf(cause) === null ? 'Mute…' : 'Unmute…' }}
  </button>
  <MuteDialog v-if="opened?.muteName === null" :cause="cause" :victims="victims" @close="opened = null" />
  <UnmuteDialog v-else-if="opened" :name="opened.muteName" @close="opened = null" />
</template>
