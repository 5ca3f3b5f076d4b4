<script setup lang="ts">
import { useTemplateRef, watchPostEffect } from 'vue';
import { nodeStates, stateDescriptions, stateWords } from '../domain/node-state.ts';
import { usePlugIn } from '../plug-in.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import SeverityIcon from './SeverityIcon.vue';
import StateIcon from './StateIcon.vue';

const { memberNoun: noun } = useNetwork();
const page = usePage();
const { arrowText } = usePlugIn();
const dialog = useTemplateRef('dialog');
watchPostEffect(() => (page.helpOpen ? dialog.value?.showModal() : dialog.value?.close()));

const shortcuts: Readonly<Record<string, string>> = {
  v: 'In a large network: switch between the list and the map',
  '/': 'Search',
  '↑ ↓': 'Move between the rows or cells',
  Enter: 'Open the row, or the first match of the search',
  Esc: 'Return to the overview, then to live',
  p: 'Pause or resume the picture of the gossip',
  '← →': 'On the timeline: back or forward; further with PgDn and PgUp',
  End: 'On the timeline: return to live',
  '?': 'Open or close this help',
};
const severities = {
  critical: 'an outage, or a fault that needs action now',
  warning: 'a fault that can wait',
} as const;
const lines = [
  ...(arrowText === undefined ? [] : [{ name: 'arrow', path: 'M0 4h23m-5-3l5 3-5 3', text: arrowText }]),
  { name: 'line', path: 'M0 4h24', text: 'a connection, over which records spread' },
  { name: 'delivery', path: 'M0 4h23m-5-3l5 3-5 3', text: 'the measured way of one signed record' },
];
</script>

<template>
  <dialog ref="dialog" class="dialog" aria-labelledby="help-title" @close="page.helpOpen = false">
    <h2 id="help-title">Shortcuts and symbols</h2>
    <p class="secondary">
      Each {{ noun }} knows all the others. The page shows what the {{ noun }} in the top bar knows.
    </p>
    <div class="columns">
      <dl>
        <div v-for="(text, key) in shortcuts" :key="key" class="row">
          <dt>
            <kbd>{{ key }}</kbd>
          </dt>
          <dd>{{ text }}</dd>
        </div>
      </dl>
      <dl class="symbols">
        <div v-for="state in nodeStates" :key="state" class="row">
          <dt><StateIcon :state="state" /></dt>
          <dd>
            <strong>{{ stateWords[state] }}</strong> <span class="secondary">{{ stateDescriptions[state] }}</span>
          </dd>
        </div>
        <div v-for="(text, severity) in severities" :key="severity" class="row">
          <dt><SeverityIcon :severity="severity" /></dt>
          <dd>
            <strong>{{ severity }}</strong> <span class="secondary">{{ text }}</span>
          </dd>
        </div>
        <div v-for="{ name, path, text } in lines" :key="name" class="row">
          <dt>
            <svg viewBox="0 0 24 8" width="24" height="8" aria-hidden="true">
              <path :d="path" :class="name" />
            </svg>
          </dt>
          <dd>
            <strong>{{ name }}</strong> <span class="secondary">{{ text }}</span>
          </dd>
        </div>
      </dl>
    </div>
    <button type="button" class="button close" @click="page.helpOpen = false">Close</button>
  </dialog>
</template>

<style scoped>
.dialog {
  width: min(760px, calc(100vw - 16px));
}
.columns {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 8px 32px;
  margin-top: 12px;
  padding: 12px 0;
  border-top: 1px solid var(--border);
}
.row {
  display: grid;
  grid-template-columns: 52px minmax(0, 1fr);
  align-items: center;
  min-height: 28px;
}
.close {
  float: right;
}
.arrow,
.line,
.delivery {
  fill: none;
  stroke: var(--edge);
  stroke-width: 1.5;
}
.delivery {
  stroke: var(--accent);
}
@media (max-width: 760px) {
  .columns {
    grid-template-columns: 1fr;
  }
  /* Phones have no keyboard: show the symbols first. */
  .symbols {
    order: -1;
  }
}
</style>
