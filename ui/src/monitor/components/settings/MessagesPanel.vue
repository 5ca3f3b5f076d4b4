<script setup lang="ts">
/** Says on the first screen whether an outage would reach anybody. */
import { useReceivers } from '../../stores/receivers.ts';
import PageLink from '../../../components/PageLink.vue';
import ReceiverLines from './ReceiverLines.vue';
import TestMessage from './TestMessage.vue';

const summary = useReceivers();
</script>

<template>
  <section v-if="summary !== null" class="panel" aria-labelledby="messages-title" data-testid="messages">
    <header class="panel-head">
      <h2 id="messages-title">Messages</h2>
      <span class="panel-actions">
        <PageLink name="settings"
          >{{ summary.receivers.length === 0 ? 'Set up' : 'Change'
          }}<span class="visually-hidden"> the receivers</span></PageLink
        >
      </span>
    </header>
    <div class="panel-text">
      <ReceiverLines :summary="summary" />
      <TestMessage :senders="summary.senders" />
    </div>
  </section>
</template>
