<script setup lang="ts">
/** The typed checks, each with a button that removes it, and the form that tries and adds a check. */
import { computed, ref, useTemplateRef, watch } from 'vue';
import { printable } from '@starling/contract';
import { durationText } from '@starling/monitor/api';
import { tryCheck } from '../../api/rest.ts';
import { checkUrlsOf, plainNameOf, proposeCheckName } from '../../domain/setup-steps.ts';
import { useAction } from '../../../stores/action.ts';
import { useChecks } from '../../stores/checks.ts';
import { useNetwork } from '../../../stores/network.ts';
import { usePage } from '../../../stores/page.ts';
import { useMonitorPage } from '../../stores/page.ts';
import type { PolicyEditing } from '../../stores/policy.ts';
import PolicyEditDialog from '../policy/PolicyEditDialog.vue';
import CheckIcon from '../service/CheckIcon.vue';
import ServiceLink from '../service/ServiceLink.vue';
import CommandSteps from '../../../components/CommandSteps.vue';

const props = defineProps<{ editing: PolicyEditing }>();
const { memberNoun: noun } = useNetwork();
const page = usePage();
const monitorPage = useMonitorPage();
const { answer, error } = useChecks();
const { run } = useAction();
const urlField = useTemplateRef('urlField');
const typedUrl = ref('');
const typedName = ref('');
const removed = ref<{ readonly name: string; readonly url: string } | null>(null);
const outcome = ref<{ readonly text: string; readonly tone: string } | null>(null);

const all = computed(() => answer.value?.checks ?? []);
const typed = computed(() => all.value.filter(({ entrance, cause }) => entrance === undefined && cause === undefined));
const siteCount = computed(() => all.value.filter(({ entrance }) => entrance !== undefined).length);
const removedUrl = computed(() => (all.value.find(({ name }) => name === removed.value?.name) ?? removed.value)?.url);
const url = computed(() => checkUrlsOf(typedUrl.value)[0] ?? '');
const proposedName = computed(() => proposeCheckName(url.value, props.editing.takenAmong(all.value)));
const edit = computed(
  () => ({ action: 'add-check', name: plainNameOf(typedName.value) || proposedName.value, url: url.value }) as const,
);

async function report(pending: string, work: () => Promise<NonNullable<typeof outcome.value>>): Promise<void> {
  if (urlField.value?.reportValidity() !== true) return;
  await run(async () => {
    outcome.value = { text: pending, tone: 'secondary' };
    outcome.value = await work().catch((cause: Error) => ({ text: cause.message, tone: 'failed' }));
  });
}

function tryIt(): Promise<void> {
  return report('Trying ...', async () => {
    const [likelier = '', other] = checkUrlsOf(typedUrl.value);
    const first = await tryCheck(likelier, page.from);
    // A status shows that the server speaks this protocol.
    const isSettled = first.hasPassed || Boolean(first.status);
    const second = isSettled || other === undefined ? null : await tryCheck(other, page.from).catch(() => null);
    // The field shows the URL that has passed, so that the check gets this URL.
    if (other !== undefined && second?.hasPassed === true) typedUrl.value = other;
    const { asOf, hasPassed, reason, durationSeconds } = second?.hasPassed === true ? second : first;
    const result = hasPassed ? `passes in ${durationText(durationSeconds)}` : `fails: ${reason}`;
    return { text: printable(`From ${asOf.name}, ${url.value} ${result}.`), tone: hasPassed ? 'good' : 'failed' };
  });
}

async function save(): Promise<void> {
  if (!props.editing.canEdit.value) return;
  await report('Saving ...', async () => {
    const { value: added } = edit;
    await props.editing.send(added);
    typedUrl.value = typedName.value = '';
    return {
      text: printable(`The check ${added.name} is added. Its first result comes within a minute.`),
      tone: 'good',
    };
  });
}

function closeRemoval(): void {
  removed.value = null;
  urlField.value?.focus();
}

watch([() => monitorPage.action, urlField], () => monitorPage.action === 'add-check' && urlField.value?.focus(), {
  flush: 'post',
});
</script>

<template>
  <section class="panel setting" aria-labelledby="checks-title" data-testid="check-settings">
    <h2 id="checks-title">Checks</h2>
    <p class="secondary">
      A check requests a URL every minute, from up to three {{ noun }}s.
      <template v-if="siteCount > 0"
        >Starling has found {{ siteCount }} {{ siteCount === 1 ? 'site' : 'sites' }} by itself.</template
      >
    </p>
    <ul v-if="typed.length > 0" class="entries">
      <li v-for="check in typed" :key="check.name" :data-check="check.name">
        <span>
          <CheckIcon :check="check" :is-stale="error !== null" />
          <ServiceLink class="name" :service="check.name">{{ printable(check.name) }}</ServiceLink>
          <span class="secondary">{{ printable(check.url) }}</span>
        </span>
        <button type="button" class="link" aria-haspopup="dialog" @click="removed = check">
          Remove…<span class="visually-hidden"> {{ printable(check.name) }}</span>
        </button>
      </li>
    </ul>
    <h3>Add a check</h3>
    <form class="fields" @submit.prevent="save">
      <label class="wide">
        URL
        <input
          ref="urlField"
          v-model="typedUrl"
          class="field"
          inputmode="url"
          placeholder="https://… or tcp://db-1:5432"
          spellcheck="false"
          autocapitalize="off"
          required
        />
      </label>
      <label
        >Name (optional) <input v-model="typedName" class="field" :placeholder="proposedName" autocapitalize="off"
      /></label>
      <template v-if="editing.canEdit.value">
        <button type="button" class="button" @click="tryIt">Try it</button>
        <button type="submit" class="button primary">Add the check</button>
      </template>
    </form>
    <p role="status" :class="outcome?.tone" data-testid="check-outcome">{{ outcome?.text }}</p>
    <CommandSteps
      v-if="url !== '' && editing.isLoaded.value && !editing.canEdit.value"
      :steps="[editing.instructionsOf(edit)]"
    />
    <p v-else-if="editing.isLoaded.value && !editing.canEdit.value" class="secondary">
      This page cannot save a check. Type a URL, and it shows you how to add the check.
    </p>
    <PolicyEditDialog
      v-if="removed !== null"
      title="Remove a check"
      :editing="editing"
      :edit="{ action: 'remove-check', name: removed.name, seen: removedUrl ?? '' }"
      :content="removedUrl"
      submit-text="Remove the check"
      :done-text="`The check ${printable(removed.name)} is removed.`"
      @close="closeRemoval"
    />
  </section>
</template>

<style scoped src="./settings.css"></style>
<style scoped>
.name {
  margin: 0 8px;
  font-weight: 600;
}
</style>
