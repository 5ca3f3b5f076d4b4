/** The silences of the network. A change by this page shows at once in each list. */
import type { SilencesResponse } from '@starling/monitor/api';
import { computed, type Ref, ref } from 'vue';
import type { GatewayApiError } from '../../api/rest.ts';
import { addSilence, cancelSilence, fetchSilences } from '../api/rest.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

const intervalMs = 15_000;
const pastIntervalMs = 10 * 60_000;
const changeCount = ref(0);

/** The answer is null for the past, for a node with telemetry only, and until the node has answered. */
export function useSilences(): Readonly<Ref<SilencesResponse | null>> {
  const page = usePage();
  const network = useNetwork();
  return usePoll({
    wanted: () => (page.pastMs === null && !network.isTelemetryOnly.value ? String(changeCount.value) : null),
    intervalMs: () => intervalMs,
    request: () => fetchSilences(page.from),
  }).answer;
}

/** Returns the silences of the shown moment, which may be in the past. The answer is null until it is known. */
export function useShownSilences(): Readonly<Ref<SilencesResponse | null>> {
  const page = usePage();
  const network = useNetwork();
  const present = useSilences();
  const pastTime = computed(() =>
    page.pastMs === null || network.isTelemetryOnly.value ? null : (network.view.value?.asOf.time ?? null),
  );
  const past = usePoll({
    wanted: () => pastTime.value,
    intervalMs: () => pastIntervalMs,
    request: () => fetchSilences(page.from, { at: pastTime.value ?? '' }),
  }).answer;
  // An answer about another moment is outdated, or comes from a node of release 0.10.0, which knows only the present.
  return computed(() => present.value ?? (past.value?.asOf.time === pastTime.value ? past.value : null));
}

/** @throws GatewayApiError */
export async function beginSilence(fields: Readonly<Record<string, string>>, from: string | null): Promise<void> {
  await addSilence(fields, from).finally(() => (changeCount.value += 1));
}

/** A silence that has ended already is no error. @throws GatewayApiError */
export async function endSilences(ids: readonly string[], from: string | null): Promise<void> {
  try {
    for (const id of ids)
      await cancelSilence(id, from).catch((cause: GatewayApiError) =>
        cause.problemType === 'urn:starling:problem:unknown-silence' ? null : Promise.reject(cause),
      );
  } finally {
    changeCount.value += 1;
  }
}
