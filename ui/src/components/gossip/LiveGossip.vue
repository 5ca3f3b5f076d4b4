<script setup lang="ts">
/** The gossip on the first screen. The machines take turns for as long as this component exists. */
import { maxReporters } from '../../domain/spread.ts';
import { useMesh } from '../../stores/mesh.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useTrace } from '../../stores/trace.ts';
import GossipPanel from './GossipPanel.vue';

defineProps<{ sharesColumn?: boolean }>();
const network = useNetwork();
const page = usePage();
const { trace, others, sentence } = useTrace();
// The first screen of a large network has a map of the machines already, and gets a curve, which costs far less.
const { mesh, unaskedCount } = useMesh(() => (network.view.value?.nodes.size ?? 0) <= maxReporters);
</script>

<template>
  <GossipPanel
    :trace="trace"
    :sentence="sentence"
    :mesh="mesh"
    :others="others"
    :unasked-count="unaskedCount"
    :shares-column="sharesColumn"
    @select="(id) => (page.node = id)"
  />
</template>
