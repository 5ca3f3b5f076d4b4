<script setup lang="ts">
/** A list of terms and values. */
import { printable } from '@starling/contract';
import { usePage } from '../../stores/page.ts';
import AlteredMark from './AlteredMark.vue';

export interface Fact {
  readonly term: string;
  readonly text: string;
  /** Makes the value a link to this node. */
  readonly nodeId?: string;
  readonly title?: string;
  readonly mono?: boolean;
  /** Says why the value is not the signed value. */
  readonly mark?: string;
}

defineProps<{ facts: readonly Fact[]; columns?: boolean }>();
const page = usePage();
</script>

<template>
  <dl class="facts" :class="{ columns }">
    <div v-for="fact in facts" :key="fact.term" class="fact">
      <dt class="secondary">{{ fact.term }}</dt>
      <dd :class="{ mono: fact.mono }" :title="fact.title">
        <button v-if="fact.nodeId !== undefined" type="button" class="link" @click="page.node = fact.nodeId">
          {{ printable(fact.text) }}
        </button>
        <template v-else-if="fact.mark !== undefined"
          ><s>{{ printable(fact.text) }}</s> <AlteredMark :text="fact.mark"
        /></template>
        <template v-else>{{ printable(fact.text) }}</template>
      </dd>
    </div>
  </dl>
</template>

<style scoped>
.facts {
  display: grid;
  gap: 0 16px;
}
.columns {
  grid-template-columns: repeat(auto-fit, minmax(160px, 1fr));
}
.fact {
  display: grid;
  grid-template-columns: 80px minmax(0, 1fr);
  column-gap: 8px;
  min-height: 24px;
  align-items: baseline;
}
dd {
  overflow-wrap: anywhere;
}
</style>
