/** The repeated requests that fail while the page still has an earlier answer. The page must not call such an answer live. */
import { defineStore } from 'pinia';
import { onScopeDispose, shallowReactive } from 'vue';
import { GatewayApiError } from '../api/rest.ts';
import type { FailedRequest } from '../domain/failed-requests.ts';
import { pageTimeMs } from './clock.ts';

export const useFailedRequests = defineStore('failed-requests', () => ({
  bySender: shallowReactive(new Map<object, FailedRequest>()),
}));

export interface RequestOutcomes {
  readonly onAnswer: () => void;
  readonly onError: (error: unknown) => void;
  /** The request is not repeated for now, because nobody sees its answer. */
  readonly onIdle: () => void;
  /** The earlier answer is no longer shown. */
  readonly forget: () => void;
}

/** Follows one repeated request until the calling component is unmounted. */
export function useRequestOutcomes(): RequestOutcomes {
  const { bySender } = useFailedRequests();
  let answeredAtMs: number | null = null;
  const outcomes: RequestOutcomes = {
    onAnswer: () => {
      answeredAtMs = pageTimeMs();
      bySender.delete(outcomes);
    },
    onError: (error) => {
      // The answer 404 is current: it says that something no longer exists.
      if (answeredAtMs === null || !(error instanceof GatewayApiError) || error.status === 404)
        bySender.delete(outcomes);
      else bySender.set(outcomes, { url: error.url, reason: error.message, answeredAtMs });
    },
    onIdle: () => void bySender.delete(outcomes),
    forget: () => {
      answeredAtMs = null;
      bySender.delete(outcomes);
    },
  };
  onScopeDispose(outcomes.forget);
  return outcomes;
}
