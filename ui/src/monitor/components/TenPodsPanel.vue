<script setup lang="ts">
/** Takes the place of the graph on a Kubernetes cluster of one machine, and has the command that starts a network of pods. */
import { stepsForTenPods } from '@starling/contract';
import { usePolicyEditing } from '../stores/policy.ts';
import CommandSteps from '../../components/CommandSteps.vue';

const { place } = usePolicyEditing();
</script>

<template>
  <section v-if="place.helmRelease !== undefined" class="panel" aria-labelledby="ten-pods-title" data-testid="ten-pods">
    <header class="panel-head"><h2 id="ten-pods-title">Gossip</h2></header>
    <div class="panel-text"><CommandSteps :steps="stepsForTenPods(place.helmRelease)" /></div>
  </section>
</template>
