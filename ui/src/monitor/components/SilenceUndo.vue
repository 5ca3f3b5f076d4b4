<script setup lang="ts">
/** The buttons that end the silences, and remove the mutes, of some findings. A maintenance window has no button. */
import { printable } from '@starling/contract';
import { type Finding, muteNameOf } from '@starling/monitor/api';
import { computed, ref } from 'vue';
import { useAction } from '../../stores/action.ts';
import { usePage } from '../../stores/page.ts';
import { endSilences } from '../stores/silences.ts';
import UnmuteDialog from './policy/UnmuteDialog.vue';

const props = defineProps<{ findings: readonly Finding[]; isOnlyForMutes: boolean }>();
const page = usePage();
const { run, error } = useAction();
const openedMute = ref<string | null>(null);
const muteNames = computed(() => [...new Set(props.findings.flatMap((finding) => muteNameOf(finding) ?? []))]);
/** The id of a mute or of a window has a prefix with a colon. */
const silenceIds = computed(() =>
  [...new Set(props.findings.flatMap(({ silence }) => silence?.id ?? []))].filter((id) => !id.includes(':')),
);
</script>

<template>
  <span class="undo">
    <button
      v-if="silenceIds.length > 0 && !isOnlyForMutes"
      type="button"
      class="link"
      @click="run(() => endSilences(silenceIds, page.from))"
    >
      {{ silenceIds.length === 1 ? 'End silence' : `End ${silenceIds.length} silences` }}
    </button>
    <button
      v-for="name in muteNames"
      :key="name"
      type="button"
      class="link"
      aria-haspopup="dialog"
      @click="openedMute = name"
    >
      Unmute{{ muteNames.length > 1 ? ` ${printable(name)}` : '' }}…
    </button>
    <span v-if="error !== ''" role="alert" class="failed">{{ error }}</span>
    <UnmuteDialog v-if="openedMute !== null" :name="openedMute" @close="openedMute = null" />
  </span>
</template>

<style scoped>
.undo {
  display: inline-flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 12px;
}
.undo:not(:has(*)) {
  display: none;
}
.link {
  min-height: 24px;
}
</style>
