import { watch, shallowRef, type Ref, type ShallowRef } from 'vue';
import { watchDebounced } from '@vueuse/core';

export interface PageRequestOptions<Wanted, Answer> {
  /** Null: nothing. */
  readonly wanted: Readonly<Ref<Wanted | null>>;
  readonly isConnected: Readonly<Ref<boolean>>;
  readonly request: (wanted: Wanted) => Promise<Answer>;
  readonly receive: (answer: Answer, wanted: Wanted) => void;
}

/** Until then, `wanted` may change again, as while the user drags, milliseconds. */
export const debounceMs = 200;

/**
 * Requests `wanted` after each change, and again when the connection is back if there was no answer. Answers to what was
 * wanted before are ignored.
 * @returns why there is no answer; null while waiting for one, and after it
 */
export function useRequest<Wanted, Answer>(
  options: PageRequestOptions<Wanted, Answer>,
): Readonly<ShallowRef<string | null>> {
  const { wanted, isConnected, request, receive } = options;
  const error = shallowRef<string | null>(null);
  /** The state of the request for `wanted`. After an error, it remains `sent` until the connection is back. */
  let state: 'due' | 'sent' | 'answered' = 'due';
  let newest = 0;

  const send = async () => {
    const { value } = wanted;
    if (value === null) return;
    const number = ++newest;
    state = 'sent';
    error.value = null;
    try {
      const answer = await request(value);
      if (number !== newest) return;
      state = 'answered';
      receive(answer, value);
    } catch (cause) {
      if (number === newest) error.value = (cause as Error).message;
    }
  };

  const forget = () => {
    newest++;
    state = 'due';
    error.value = null;
  };
  watch(wanted, forget, { flush: 'sync' });
  watchDebounced(wanted, () => state === 'due' && void send(), { debounce: debounceMs });
  watch(isConnected, (isBack) => isBack && state !== 'answered' && void send());
  void send();
  return error;
}
