<script setup lang="ts">
/** Exchanges the token of the gateway for a cookie. Shows nothing if the gateway has no token. */
import type { Session } from '@starling/contract';
import { useEventListener } from '@vueuse/core';
import { defineAsyncComponent, onMounted, ref, useTemplateRef } from 'vue';
import { fetchSession, signIn, signOut, tokenRequests } from '../api/rest.ts';
import { signInLinkError } from '../api/sign-in-link.ts';

const SignInSteps = defineAsyncComponent(() => import('./SignInSteps.vue'));
const dialog = useTemplateRef('dialog');
const signOutDialog = useTemplateRef('signOutDialog');
const session = ref<Session | null>(null);
const token = ref('');
const wasOpened = ref(false);
const error = ref(signInLinkError.value);
/** Why a sign-out has failed, or does not last. */
const signOutWarning = ref('');
let isSigningOut = false;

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

/** If reading needs a session, the stream and all data of the page depend on that session. */
function reloadIfGuarded(): void {
  if (session.value?.tokenScope === 'all') location.reload();
}

async function submit(): Promise<void> {
  error.value = '';
  try {
    session.value = await signIn(token.value.trim());
    token.value = '';
    dialog.value?.close();
    reloadIfGuarded();
  } catch (cause) {
    error.value = (cause as Error).message;
  }
}

async function leave(): Promise<void> {
  isSigningOut = true;
  try {
    session.value = await signOut();
    signOutWarning.value = session.value.warning ?? '';
  } catch (cause) {
    signOutWarning.value = `You may still be signed in. ${(cause as Error).message}`;
  }
  if (signOutWarning.value === '') finishSignOut();
  else signOutDialog.value?.showModal();
}

function finishSignOut(): void {
  isSigningOut = false;
  if (session.value?.isSignedIn === false) reloadIfGuarded();
}

onMounted(async () => {
  await check();
  if (session.value === null || session.value.tokenScope === 'none' || session.value.isSignedIn) return;
  if (session.value.tokenScope === 'all' || error.value !== '') open();
});
useEventListener(tokenRequests, 'required', async () => {
  // The sign-out closes the stream of this page, and a reload would hide the warning of the sign-out.
  if (isSigningOut) return;
  const wasSignedIn = session.value?.isSignedIn === true;
  await check();
  // The session has expired, or has ended in another tab. Its data must not stay behind the dialog.
  if (wasSignedIn && session.value?.isSignedIn === false) reloadIfGuarded();
  open();
});
</script>

<template>
  <span v-if="session?.person" class="secondary">{{ session.person.name }}</span>
  <button v-else-if="session?.isSignedIn" type="button" class="button plain" @click="leave">Sign out</button>
  <button
    v-else-if="session !== null && session.tokenScope !== 'none'"
    type="button"
    class="button plain"
    @click="open"
  >
    Sign in
  </button>
  <dialog ref="dialog" class="dialog" aria-labelledby="sign-in-title" @close="reportOutcome">
    <form v-if="session !== null && session.tokenScope !== 'none'" @submit.prevent="submit">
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
  <dialog ref="signOutDialog" class="dialog" aria-labelledby="sign-out-title" @close="finishSignOut">
    <form v-if="signOutWarning !== ''" method="dialog">
      <h2 id="sign-out-title">The sign-out is incomplete</h2>
      <p role="alert" class="failed">{{ signOutWarning }}</p>
      <p class="actions"><button type="submit" class="button">Close</button></p>
    </form>
  </dialog>
</template>
