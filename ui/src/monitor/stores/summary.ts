/** What happened in the span of time that the user has chosen. */
import { computed, type ComputedRef } from 'vue';
import { compileValidator, readSpan } from '@starling/contract';
import { getSummary, type SummaryResponse } from '@starling/monitor/api';
import { GatewayApiError, request, urlOf } from '../../api/rest.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

/** A summary makes the node read the history of every node. */
const intervalMs = 60_000;
const isSummary = compileValidator(getSummary.response);

export interface ShownSummary {
  /** Null until the node has answered for these words. */
  readonly summary: ComputedRef<SummaryResponse | null>;
  readonly error: ComputedRef<string | null>;
}

export function useSummary(wordsOf: () => string): ShownSummary {
  const network = useMonitorNetwork();
  const page = usePage();
  const typingError = computed(() => {
    const span = readSpan(wordsOf(), Date.now());
    return span.ok ? null : `${span.reason}.`;
  });
  const { answer, error } = usePoll({
    // A finding that begins or ends changes the list.
    wanted: () =>
      typingError.value === null ? `${wordsOf()} ${Math.min(network.presentFindings.value.length, 20)}` : null,
    intervalMs: () => intervalMs,
    request: async () => {
      const words = wordsOf();
      return { words, summary: await fetchSummary(words, page.from) };
    },
  });
  return {
    summary: computed(() => (answer.value?.words === wordsOf() ? answer.value.summary : null)),
    error: computed(() => typingError.value ?? error.value),
  };
}

/** @throws GatewayApiError */
async function fetchSummary(words: string, target: string | null): Promise<SummaryResponse> {
  const nowMs = Date.now();
  const span = readSpan(words, nowMs);
  if (!span.ok) throw new GatewayApiError(`${span.reason}.`);
  const { fromMs, toMs } = span.value;
  // Without an end, the node's clock decides, which may be behind the browser's clock.
  const query = { from: new Date(fromMs).toISOString(), ...(toMs < nowMs && { to: new Date(toMs).toISOString() }) };
  const summary = await request<SummaryResponse>(urlOf(getSummary.path, target, query));
  if (isSummary(summary)) return summary;
  throw new GatewayApiError('The answer of the node has an unknown format. Reload the page.');
}
