<script setup lang="ts">
/**
 * The checks, rules, machines, receivers and mutes. The web UI makes a change where the gateway has a policy editor, and otherwise
 * shows the command or the values for this kind of installation.
 */
import { computed, ref, useTemplateRef, watch } from 'vue';
import { compareNames, printable } from '@starling/contract';
import { monitorStepsFor } from '@starling/monitor/api';
import { formatCount, formatDateTime } from '../../../domain/format.ts';
import { nameOf } from '../../../domain/network-view.ts';
import { isDown } from '../../../domain/node-state.ts';
import { useAction } from '../../../stores/action.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { useMonitorPage } from '../../stores/page.ts';
import { usePolicyEditing } from '../../stores/policy.ts';
import { useReceivers } from '../../stores/receivers.ts';
import { endSilences, useSilences } from '../../stores/silences.ts';
import { steadyComputed } from '../../../stores/steady.ts';
import ForgetButton from '../../../components/machine/ForgetButton.vue';
import MuteList from '../policy/MuteList.vue';
import StateIcon from '../../../components/StateIcon.vue';
import CheckSettings from './CheckSettings.vue';
import CommandSteps from '../../../components/CommandSteps.vue';
import ReceiverLines from './ReceiverLines.vue';
import RuleSettings from './RuleSettings.vue';
import TestMessage from './TestMessage.vue';

const maxMachines = 12;
const network = useNetwork();
const { memberNoun: noun, memberTitle } = network;
const page = usePage();
const monitorPage = useMonitorPage();
const editing = usePolicyEditing();
const receivers = useReceivers();
const { installation, release, place } = editing;
const newName = ref('');
const addMachineHeading = useTemplateRef('addMachineHeading');

/** A machine that does not report comes first, since only such a machine can be removed here. */
const machines = steadyComputed(() => {
  const { value: view } = network.newest;
  if (view === null) return [];
  return [...view.nodes.values()]
    .map(({ node }) => ({
      id: node.id,
      name: nameOf(view, node.id),
      state: node.state,
      words: network.stateTextOf(node),
      version: node.version,
    }))
    .sort((a, b) => Number(isDown(b.state)) - Number(isDown(a.state)) || compareNames(a, b));
});

const silences = useSilences();
const { run, error: silenceError } = useAction();
const silenceRows = computed(() =>
  (silences.value?.silences ?? []).map(({ id, node, label, rule, until, reason }) => ({
    id,
    text: printable([rule, node && `on ${node}`, label].filter(Boolean).join(' ') || 'everything'),
    note: printable(`until ${formatDateTime(until)}${reason === '' ? '' : ` · ${reason}`}`),
  })),
);

watch(
  [() => monitorPage.action, addMachineHeading],
  () => monitorPage.action === 'add-machine' && addMachineHeading.value?.focus(),
  {
    flush: 'post',
  },
);
</script>

<template>
  <article class="page-columns settings">
    <h1 class="visually-hidden">Settings</h1>
    <div class="page-column">
      <CheckSettings :editing="editing" />
      <RuleSettings :editing="editing" />
      <section class="panel setting" aria-labelledby="mutes-title">
        <h2 id="mutes-title">Mutes</h2>
        <p class="secondary">
          A muted problem stays visible, and sends no message. Each incident has a button that mutes it.
        </p>
        <MuteList />
        <ul v-if="silenceRows.length > 0" class="entries" data-testid="silences">
          <li v-for="{ id, text, note } in silenceRows" :key="id">
            <span
              >{{ text }} <span class="secondary">{{ note }}</span></span
            >
            <button type="button" class="link" @click="run(() => endSilences([id], page.from))">
              End now<span class="visually-hidden">: {{ text }}</span>
            </button>
          </li>
        </ul>
        <p v-else-if="silences !== null && editing.mutes.value?.length === 0">Nothing is muted.</p>
        <p v-if="silenceError !== ''" role="alert" class="failed">{{ silenceError }}</p>
      </section>
    </div>
    <div class="page-column">
      <section class="panel setting" aria-labelledby="receivers-title" data-testid="receiver-settings">
        <h2 id="receivers-title">Receivers of messages</h2>
        <template v-if="receivers !== null && installation !== null">
          <ReceiverLines :summary="receivers" />
          <TestMessage v-if="receivers.senders.length > 0" :senders="receivers.senders">
            <CommandSteps :steps="monitorStepsFor('testReceivers', installation, { ...receivers, release })" />
          </TestMessage>
          <h3>{{ receivers.senders.length > 0 ? 'Change the receivers' : 'Set a receiver' }}</h3>
          <CommandSteps :steps="monitorStepsFor('changeReceivers', installation, place)" />
          <p class="secondary">
            An address is a secret, so it never passes through this page. Mail, Slack, Teams, Telegram, PagerDuty and
            webhooks work too.
          </p>
        </template>
      </section>
      <section class="panel setting" aria-labelledby="machines-title" data-testid="machine-settings">
        <h2 id="machines-title">{{ memberTitle }}s</h2>
        <ul class="entries">
          <li v-for="{ id, name, state, words, version } in machines.slice(0, maxMachines)" :key="id">
            <span>
              <StateIcon :state="state" />
              <a class="name" :href="page.addressOf(id)" @click.exact.prevent="page.node = id">{{ name }}</a>
              <span class="secondary"
                >Starling {{ printable(version) }}{{ state === 'alive' ? '' : ` · ${words}` }}</span
              >
            </span>
            <ForgetButton v-if="isDown(state)" :node-id="id" :name="name" />
          </li>
          <li v-if="machines.length > maxMachines" class="secondary">
            and {{ formatCount(machines.length - maxMachines) }} more
          </li>
        </ul>
        <h3 ref="addMachineHeading" tabindex="-1">Add a {{ noun === 'pod' ? 'pod' : 'machine' }}</h3>
        <p v-if="noun === 'pod'">Raise the chart’s value <code>node.replicas</code> with <code>helm upgrade</code>.</p>
        <template v-else-if="installation !== null">
          <label v-if="installation === 'host' || installation === 'compose'">
            Its name
            <input v-model.trim="newName" class="field" placeholder="web-2" autocapitalize="off" />
          </label>
          <CommandSteps :steps="monitorStepsFor('addMachine', installation, { name: newName })" />
        </template>
      </section>
    </div>
  </article>
</template>

<style scoped src="./settings.css"></style>
<style scoped>
.settings {
  width: 100%;
  max-width: 1400px;
  margin: 0 auto;
  padding: 12px 16px 32px;
}
.name {
  margin: 0 8px;
  font-weight: 600;
}
.setting > label {
  flex: none;
  max-width: 280px;
}
@media (max-width: 760px) {
  .settings {
    padding: 8px;
  }
}
</style>
