<script setup lang="ts">
/** Exchanges the token of the gateway for a cookie. Shows nothing if the gateway has no token. */
import type { Session } from '@starling/contract';
import { useEventListener } from '@vueuse/core';
import { defineAsyncComponent, onMounted, ref, useTemplateRef } from 'vue';
import { fetchSession, signIn, signOut, tokenRequests } from '../api/rest.js';
import { signInLinkError } from '../api/sign-in-link.js';

const SignInSteps = defineAsyncComponent(() => import('./settings/SignInSteps.vue'));
const dialog = useTemplateRef('dialog');
const session = ref<Session | null>(null);
const token = ref('');
const wasOpened = ref(false);
const error = ref(signInLinkError.value);

async function check(): Promise<void> {
  session.value = await fetchSession().catch(() => null);
}

function open(): void {
  wasOpened.value = true;
  if (dialog.value?.open === false) dialog.value.showModal();
}

function reportOutcome(): void {
  tokenRequests.dispatchEvent(new CustomEvent('answered', { detail: session.value?.isSignedIn === true }));
}

async function change(request: () => Promise<Session>): Promise<void> {
  error.value = '';
  try {
    session.value = await request();
    token.value = '';
    dialog.value?.close();
    // The stream and all data of the page depend on the session.
    if (session.value.tokenScope === 'all') location.reload();
  } catch (cause) {
    error.value = (cause as Error).message;
  }
}

onMounted(async () => {
  await check();
  if (session.value === null || session.value.tokenScope === 'none' || session.value.isSignedIn) return;
  if (session.value.tokenScope === 'all' || error.value !== '') open();
});
useEventListener(tokenRequests, 'required', async () => {
  await check();
  open();
});
</script>

<template>
  <span v-if="session?.person" class="secondary">{{ session.person.name }}</span>
  <button v-else-if="session?.isSignedIn" type="button" class="button plain" @click="change(signOut)">Sign out</button>
  <button
    v-else-if="session !== null && session.tokenScope !== 'none'"
    type="button"
    class="button plain"
    @click="open"
  >
    Sign in
  </button>
  <dialog ref="dialog" class="dialog" aria-labelledby="sign-in-title" @close="reportOutcome">
    <form v-if="session !== null && session.tokenScope !== 'none'" @submit.prevent="change(() => signIn(token.trim()))">
      <h2 id="sign-in-title">Sign in</h2>
      <SignInSteps v-if="wasOpened" :session="session" />
      <label
        >Token <input v-model="token" type="password" autocomplete="current-password" pattern="\s*[!-~]+\s*" required
      /></label>
      <p v-if="error !== ''" role="alert" class="failed">{{ error }}</p>
      <p class="actions">
        <button type="submit" class="button">Continue</button>
        <button type="button" class="button" @click="dialog?.close()">Cancel</button>
      </p>
    </form>
  </dialog>
</template>
