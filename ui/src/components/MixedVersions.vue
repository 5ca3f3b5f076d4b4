<script setup lang="ts">
/** Says that the nodes run different versions. A click searches for the nodes that lack the newest version. */
import { describeMixedVersions, groupByVersion } from '@starling/contract';
import { computed } from 'vue';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';

const network = useNetwork();
const page = usePage();

const nodes = computed(() => [...(network.view.value?.nodes.values() ?? [])].map(({ node }) => node));
const groups = computed(() => groupByVersion(nodes.value));
const sentence = computed(() => describeMixedVersions(groups.value, nodes.value));
</script>

<template>
  <button
    v-if="sentence !== null"
    type="button"
    class="link"
    data-testid="mixed-versions"
    :title="`${sentence} Click to show the ${network.memberNoun.value}s with older versions.`"
    @click="page.searchFor(`-${groups[0]?.version}`)"
  >
    {{ groups.length }} versions
  </button>
</template>
