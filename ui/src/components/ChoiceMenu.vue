<script setup lang="ts">
/** A menu with one selected choice. */
import {
  DropdownMenuContent,
  DropdownMenuItemIndicator,
  DropdownMenuPortal,
  DropdownMenuRadioGroup,
  DropdownMenuRadioItem,
  DropdownMenuRoot,
  DropdownMenuTrigger,
} from 'reka-ui';
import { stateDescriptions, stateWords, type NodeState } from '../domain/node-state.ts';
import StateIcon from './StateIcon.vue';

export interface Choice {
  readonly value: string;
  readonly text: string;
  /** For choices that are nodes; null when the state is unknown. */
  readonly state?: NodeState | null;
  /** Shown at the end of the line. */
  readonly note?: string;
}

defineProps<{ label: string; title: string; choices: readonly Choice[]; selected: string }>();
const emit = defineEmits<{ choose: [value: string]; open: [] }>();
</script>

<template>
  <DropdownMenuRoot :modal="false" @update:open="(isOpen) => isOpen && emit('open')">
    <DropdownMenuTrigger class="button trigger">
      <span class="visually-hidden">{{ label }}: </span>
      <slot />
      <svg class="chevron" viewBox="0 0 10 10" width="10" height="10" aria-hidden="true">
        <path d="M2 3.5 5 6.5 8 3.5" fill="none" stroke="currentColor" stroke-width="1.4" />
      </svg>
    </DropdownMenuTrigger>
    <DropdownMenuPortal>
      <DropdownMenuContent class="menu" align="start" :side-offset="4" :collision-padding="8">
        <p class="menu-title small secondary">{{ title }}</p>
        <slot name="search" />
        <DropdownMenuRadioGroup :model-value="selected" @update:model-value="(value) => emit('choose', String(value))">
          <DropdownMenuRadioItem v-for="choice in choices" :key="choice.value" class="menu-item" :value="choice.value">
            <span class="tick"><DropdownMenuItemIndicator>✓</DropdownMenuItemIndicator></span>
            <span
              v-if="choice.state !== undefined"
              class="state"
              :title="
                choice.state === null ? undefined : `${stateWords[choice.state]}: ${stateDescriptions[choice.state]}`
              "
              ><StateIcon v-if="choice.state !== null" :state="choice.state"
            /></span>
            <span class="truncate"
              >{{ choice.text
              }}<span v-if="choice.state" class="visually-hidden"> {{ stateWords[choice.state] }}</span></span
            >
            <span v-if="choice.note" class="note small muted">{{ choice.note }}</span>
          </DropdownMenuRadioItem>
        </DropdownMenuRadioGroup>
      </DropdownMenuContent>
    </DropdownMenuPortal>
  </DropdownMenuRoot>
</template>

<style scoped>
.chevron {
  flex: none;
  color: var(--text-muted);
}
.trigger {
  max-width: 100%;
  min-width: 0;
}
.tick {
  width: 12px;
  color: var(--accent);
}
.state {
  display: flex;
  width: 12px;
}
.note {
  margin-left: auto;
  padding-left: 12px;
  white-space: nowrap;
}
</style>
