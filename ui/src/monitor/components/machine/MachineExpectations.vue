<script setup lang="ts">
/** The ports, mounts, routes, resolvers and links that a machine is expected to have, each with a button to retire it. */
import { computed, reactive, watch } from 'vue';
import { printable } from '@starling/contract';
import type { ExpectationInfo } from '@starling/monitor/api';
import { fetchExpectations, requestRetirement } from '../../api/expectations.ts';
import { isNotFound } from '../../../api/rest.ts';
import { plainOwnerOf } from '../../domain/plain-words.ts';
import { useAction } from '../../../stores/action.ts';
import { usePage } from '../../../stores/page.ts';
import { usePoll } from '../../../stores/poll.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';

const props = defineProps<{ nodeId: string }>();
const emit = defineEmits<{ fault: [] }>();
const page = usePage();
const { run, error } = useAction();
/** By id: the state that an expectation had when the user retired it. The request is under way until that state changes. */
const requested = reactive(new Map<string, string>());

const stateTexts: Readonly<Record<string, string>> = {
  working: '',
  new: 'new, not yet expected',
  stopped: 'stopped on purpose',
};
const kindTexts: Readonly<Record<string, string>> = { route: 'default route', dns: 'DNS' };

const { answer } = usePoll({
  wanted: () => (page.pastMs === null ? props.nodeId : null),
  intervalMs: () => 10_000,
  request: () =>
    fetchExpectations(props.nodeId, page.from).then(
      ({ nodes: [node] }) => {
        for (const [id, state] of requested)
          if (node?.expectations.some((each) => each.id === id && each.state === state) !== true) requested.delete(id);
        return node ?? null;
      },
      (cause: unknown) => (isNotFound(cause) ? null : Promise.reject(cause as Error)),
    ),
});

const rows = computed(() =>
  (answer.value?.expectations ?? []).map((expectation) => {
    const { id, kind, name, owner, state } = expectation;
    const isRequested = requested.has(id);
    const hasFault = state === 'missing' || state === 'failing';
    return {
      expectation,
      title: printable(`${kindTexts[kind] ?? kind} ${name}`),
      owner: printable(plainOwnerOf(owner)),
      stateText: isRequested ? 'being retired' : (stateTexts[state] ?? state),
      hasFault,
      canRetire: !isRequested && state !== 'retired' && (kind !== 'link' || hasFault),
    };
  }),
);

watch(
  () => rows.value.some(({ hasFault }) => hasFault),
  (hasFault) => hasFault && emit('fault'),
);

async function retire({ id, state }: ExpectationInfo): Promise<void> {
  if (await run(() => requestRetirement(props.nodeId, id, page.from))) requested.set(id, state);
}
</script>

<template>
  <section v-if="rows.length > 0" data-testid="expectations">
    <h2>Ports and mounts <span class="muted">What has worked is expected to keep working.</span></h2>
    <ul>
      <li v-for="{ expectation, title, owner, stateText, hasFault, canRetire } in rows" :key="expectation.id">
        <SeverityIcon v-if="hasFault" severity="critical" />
        <span class="truncate" :title="`${title} ${owner}`"
          >{{ title }} <span class="secondary">{{ owner }}</span></span
        >
        <span class="state" :class="hasFault ? 'failed' : 'secondary'">{{ stateText }}</span>
        <button
          v-if="canRetire"
          type="button"
          class="link"
          :aria-label="`Retire ${title}`"
          @click="retire(expectation)"
        >
          Retire
        </button>
      </li>
    </ul>
    <p v-if="answer && answer.omitted > 0" class="secondary">{{ answer.omitted }} more are watched but not listed.</p>
    <p v-if="error !== ''" role="alert" class="failed">{{ error }}</p>
  </section>
</template>

<style scoped>
h2 span {
  font-weight: 400;
}
ul {
  columns: 300px;
  column-gap: 32px;
}
li {
  display: flex;
  align-items: baseline;
  gap: 8px;
  padding: 4px 0;
  white-space: nowrap;
  break-inside: avoid;
}
li svg {
  flex: none;
}
.state {
  margin-left: auto;
}
</style>
