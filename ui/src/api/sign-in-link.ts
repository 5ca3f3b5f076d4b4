/** Signs in with the ticket that a link of `starling sign-in` carries in its fragment. */
import { ref } from 'vue';
import { ownName, signIn } from './rest.ts';

/** Why the link has not signed this browser in; empty if it has, or if the page was opened without such a link. */
export const signInLinkError = ref('');

function fieldsOfLink(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1));
}

/** Call this before the first request for data. */
export async function followSignInLink(): Promise<void> {
  // A link that is opened in the tab of the web UI changes only the fragment.
  addEventListener('hashchange', () => fieldsOfLink().has('sign-in') && location.reload());
  const fields = fieldsOfLink();
  const ticket = fields.get('sign-in');
  if (ticket === null) return;
  // The ticket must not stay in the address, which people bookmark and share.
  history.replaceState(null, '', location.pathname + location.search);
  try {
    await signIn(ticket);
    ownName.value = fields.get('name') ?? ownName.value;
  } catch (cause) {
    signInLinkError.value = (cause as Error).message;
  }
}
