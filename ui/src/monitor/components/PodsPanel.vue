<script setup lang="ts">
/** Takes the place of the graph on a Kubernetes cluster of one machine, and has the command that starts a network of pods. */
import { stepsForPods } from '@starling/contract';
import { usePolicyEditing } from '../stores/policy.ts';
import CommandSteps from '../../components/CommandSteps.vue';

const { place } = usePolicyEditing();
</script>

<template>
  <section v-if="place.helmRelease !== undefined" class="panel" aria-labelledby="pods-title" data-testid="pods">
    <header class="panel-head"><h2 id="pods-title">Gossip</h2></header>
    <div class="panel-text"><CommandSteps :steps="stepsForPods(place.helmRelease)" /></div>
  </section>
</template>
