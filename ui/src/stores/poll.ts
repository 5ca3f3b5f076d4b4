import { onScopeDispose, shallowRef, watch, type ShallowRef } from 'vue';
import { useRequestOutcomes } from './failed-requests.ts';
import { usePage } from './page.ts';

export interface PollOptions<Answer> {
  /** Names what is wanted: a change starts a request at once. Null: nothing. */
  readonly wanted: () => string | null;
  /** The pause after a request. `count`: how many were made for what is wanted. */
  readonly intervalMs: (count: number, answer: Answer) => number;
  readonly request: (previous: Answer | null) => Promise<Answer>;
}

export interface Poll<Answer> {
  /** The newest answer; it stays until the next one arrives. Null while nothing is wanted. */
  readonly answer: Readonly<ShallowRef<Answer | null>>;
  /** Why the last request failed; null if it did not. */
  readonly error: Readonly<ShallowRef<string | null>>;
}

const retryMs = 5_000;

/** Repeats a request while its answer is wanted and the page is visible. */
export function usePoll<Answer>({ wanted, intervalMs, request }: PollOptions<Answer>): Poll<Answer> {
  const page = usePage();
  const answer = shallowRef<Answer | null>(null);
  const error = shallowRef<string | null>(null);
  const outcomes = useRequestOutcomes();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let run = 0;

  const send = async (own: number, count: number): Promise<void> => {
    let pauseMs = retryMs;
    try {
      if (count === 1 || !document.hidden) {
        const received = await request(answer.value);
        if (own !== run) return;
        [answer.value, error.value, pauseMs] = [received, null, intervalMs(count, received)];
        outcomes.onAnswer();
      }
    } catch (cause) {
      if (own !== run) return;
      error.value = (cause as Error).message;
      outcomes.onError(cause);
    }
    timer = setTimeout(() => void send(own, count + 1), pauseMs);
  };
  const stop = (): void => {
    run += 1;
    clearTimeout(timer);
  };

  watch(
    [wanted, () => page.from],
    ([now]) => {
      stop();
      error.value = null;
      if (now !== null) return void send(run, 1);
      answer.value = null;
      outcomes.forget();
    },
    { immediate: true },
  );
  onScopeDispose(stop);
  return { answer, error };
}
