<script setup lang="ts">
/** Lists the mutes of the policy, each with a button that removes it. Shows nothing without a mute. */
import { ref } from 'vue';
import { printable } from '@starling/contract';
import { describeMute } from '@starling/monitor/api';
import { usePolicyEditing } from '../../stores/policy.ts';
import UnmuteDialog from './UnmuteDialog.vue';

const { mutes } = usePolicyEditing();
const removedName = ref<string | null>(null);
</script>

<template>
  <ul v-if="mutes?.length" class="entries" data-testid="mutes">
    <li v-for="mute in mutes" :key="mute.name">
      <span
        >{{ describeMute(mute) }}<span v-if="mute.reason" class="secondary"> · {{ printable(mute.reason) }}</span></span
      >
      <button type="button" class="link" aria-haspopup="dialog" @click="removedName = mute.name">
        Alert me again…<span class="visually-hidden"> about {{ printable(mute.name) }}</span>
      </button>
    </li>
  </ul>
  <UnmuteDialog v-if="removedName !== null" :name="removedName" @close="removedName = null" />
</template>

<style scoped>
.link {
  min-height: 24px;
}
</style>
