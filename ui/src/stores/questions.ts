/**
 * Repeats the requests that make the shown node ask other machines. A node may ask 32 questions at once and then 4 a second,
 * for all its readers together. So a chart asks only while it is on the screen, and one page stays below that quota.
 */
import { defineStore } from 'pinia';
import { onScopeDispose, shallowRef, watch } from 'vue';
import { useEventListener } from '@vueuse/core';
import { pageTimeMs } from './clock.ts';
import { useRequestOutcomes } from './failed-requests.ts';
import { usePage } from './page.ts';
import type { Poll } from './poll.ts';

const quota = { burst: 24, perSecond: 3 } as const;
const retryMs = 5_000;

const useQuota = defineStore('questions', () => {
  let tokens: number = quota.burst;
  let countedAtMs = pageTimeMs();
  return {
    tryTake: (count: number): boolean => {
      const nowMs = pageTimeMs();
      tokens = Math.min(quota.burst, tokens + (quota.perSecond * (nowMs - countedAtMs)) / 1_000);
      countedAtMs = nowMs;
      if (tokens < count) return false;
      tokens -= count;
      return true;
    },
  };
});

export interface QuestionOptions<Answer> {
  /** Names what is wanted. A change drops the previous answer. */
  readonly wanted: () => string;
  /** How many questions one request asks. With 0, nothing is requested. */
  readonly count: () => number;
  readonly isOnScreen: () => boolean;
  readonly intervalMs: (answer: Answer) => number;
  /** `showEarly` shows a part of the answer meanwhile. It is undefined while an earlier answer is shown. */
  readonly request: (showEarly?: (answer: Answer) => void) => Promise<Answer>;
}

export function useQuestions<Answer>(options: QuestionOptions<Answer>): Poll<Answer> {
  const { wanted, count, isOnScreen, intervalMs, request } = options;
  const page = usePage();
  const { tryTake } = useQuota();
  const answer = shallowRef<Answer | null>(null);
  const error = shallowRef<string | null>(null);
  const outcomes = useRequestOutcomes();
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Infinity while a request is under way. */
  let dueAtMs = 0;
  let run = 0;

  const send = async (own: number): Promise<void> => {
    dueAtMs = Number.POSITIVE_INFINITY;
    let pauseMs = retryMs;
    try {
      const showEarly = (early: Answer): void => {
        if (own === run) answer.value = early;
      };
      const received = await request(answer.value === null ? showEarly : undefined);
      if (own !== run) return;
      answer.value = received;
      error.value = null;
      outcomes.onAnswer();
      pauseMs = intervalMs(received);
    } catch (cause) {
      if (own !== run) return;
      error.value = (cause as Error).message;
      outcomes.onError(cause);
    }
    dueAtMs = pageTimeMs() + pauseMs;
    sendWhenDue();
  };
  function sendWhenDue(): void {
    clearTimeout(timer);
    if (document.hidden || !isOnScreen() || count() === 0 || dueAtMs === Number.POSITIVE_INFINITY) return;
    const waitMs = dueAtMs - pageTimeMs();
    if (waitMs <= 0 && tryTake(count())) void send(run);
    else timer = setTimeout(sendWhenDue, Math.max(waitMs, 1_000 / quota.perSecond));
  }

  watch(
    [wanted, () => page.from],
    () => {
      run += 1;
      dueAtMs = 0;
      outcomes.forget();
      answer.value = null;
      error.value = null;
      sendWhenDue();
    },
    { immediate: true },
  );
  watch(isOnScreen, (isSeen) => (isSeen ? sendWhenDue() : outcomes.onIdle()));
  useEventListener(document, 'visibilitychange', sendWhenDue);
  onScopeDispose(() => {
    run += 1;
    clearTimeout(timer);
  });
  return { answer, error };
}
