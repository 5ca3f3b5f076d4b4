<script setup lang="ts">
/** What a machine serves, what it needs on other machines, and who needs it. On Kubernetes, its cordon and taints. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { fetchExpectations } from '../../api/expectations.ts';
import { fetchScheduling } from '../../api/rest.ts';
import { plainOwnerOf } from '../../domain/plain-words.ts';
import { isService, pageNameOf } from '../../domain/service-scope.ts';
import { emptyGraph, useGraph } from '../../stores/graph.ts';
import { usePage } from '../../../stores/page.ts';
import { usePoll } from '../../../stores/poll.ts';
import ServiceLink from '../service/ServiceLink.vue';

const props = defineProps<{ nodeId: string }>();
const maxItems = 12;
const page = usePage();
const graph = useGraph(props.nodeId);
const { answer } = usePoll({
  wanted: () => (page.pastMs === null ? props.nodeId : null),
  intervalMs: () => 10_000,
  request: () => fetchExpectations(props.nodeId, page.from),
});
const scheduling = usePoll({
  wanted: () => (page.pastMs === null ? props.nodeId : null),
  intervalMs: () => 30_000,
  request: () => fetchScheduling(props.nodeId, page.from),
}).answer;

const schedulingTexts = computed(() => {
  const { state = 'elsewhere', isCordoned = false, taints = [] } = scheduling.value ?? {};
  if (state !== 'read') return state === 'unknown' ? ['no answer from the API server'] : [];
  return [
    isCordoned ? 'cordoned: takes no new pods' : 'not cordoned',
    ...taints.map((taint) => `taint ${printable(taint)}`),
  ];
});

const rows = computed(() => {
  const { subjects, edges } = graph.value ?? emptyGraph;
  const byId = new Map(subjects.map((subject) => [subject.id, subject]));
  const isOwn = (id: string): boolean => byId.get(id)?.node === props.nodeId && !id.startsWith('endpoint/');
  const neighbours = (
    own: 'from' | 'to',
    other: 'from' | 'to',
  ): { text: string; service: string; isFailing: boolean }[] =>
    edges
      .filter((edge) => isOwn(edge[own]) && !isOwn(edge[other]) && /^(port\/\w|endpoint|check|job)/.test(edge.to))
      .flatMap((edge) => {
        const subject = byId.get(edge[other]);
        if (subject === undefined) return [];
        return {
          text: subject.text,
          service: isService(subject) ? pageNameOf(subject) : '',
          isFailing: edge.state === 'failing',
        };
      });
  const ports = (answer.value?.nodes[0]?.expectations ?? [])
    .filter(({ kind, state }) => kind === 'port' && state !== 'retired' && state !== 'stopped')
    .map(({ name, owner, state }) => ({
      text: printable(plainOwnerOf(owner) === '' ? `port ${name}` : `${owner} :${name}`),
      service: `port/${props.nodeId}/${name}`,
      isFailing: state === 'missing' || state === 'failing',
    }));
  return Object.entries({
    Serves: ports,
    Needs: neighbours('from', 'to'),
    'Needed by': neighbours('to', 'from'),
    Kubernetes: schedulingTexts.value.map((text) => ({ text, service: '', isFailing: false })),
  })
    .map(([title, items]) => ({ title, items: [...new Map(items.map((item) => [item.text, item])).values()] }))
    .filter(({ items }) => items.length > 0);
});
</script>

<template>
  <dl v-if="rows.length > 0" data-testid="roles">
    <template v-for="{ title, items } in rows" :key="title">
      <dt class="secondary">{{ title }}</dt>
      <dd>
        <span v-for="{ text, service, isFailing } in items.slice(0, maxItems)" :key="text">
          <ServiceLink v-if="service !== ''" :service="service">{{ text }}</ServiceLink>
          <template v-else>{{ text }}</template>
          <strong v-if="isFailing" class="failed"> fails</strong>
        </span>
        <span v-if="items.length > maxItems" class="secondary">and {{ items.length - maxItems }} more</span>
      </dd>
    </template>
  </dl>
</template>

<style scoped>
dl {
  display: grid;
  grid-template-columns: max-content minmax(0, 1fr);
  gap: 4px 16px;
  margin-top: 8px;
}
dd {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 20px;
}
</style>
