/** The latest measured spreading of a record. The nodes measure only while a visible page keeps asking. */
import { computed, type ComputedRef, type Ref, shallowRef, watch } from 'vue';
import { useIdle } from '@vueuse/core';
import { fetchTrace } from '../api/rest.ts';
import { formatSpan } from '../domain/format.ts';
import { countOthers, describeTrace, type Trace } from '../domain/spread.ts';
import { nameOf } from '../domain/network-view.ts';
import { isDown } from '../domain/node-state.ts';
import { pageTimeMs } from './clock.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

export interface ShownTrace {
  readonly trace: Readonly<Ref<Trace | null>>;
  /** The number of machines that the trace could have reached. */
  readonly others: ComputedRef<number>;
  /** The result of the trace, or the reason why there is none. */
  readonly sentence: ComputedRef<string>;
}

const measuringIntervalMs = 800;
/** A screen on a wall needs no trace every few seconds, each of which costs all machines a little work. */
const unattendedAfterMs = 5 * 60_000;
const unattendedIntervalMs = 60_000;
/** The first answer may have the trace of a reader long ago. */
const maxAgeMs = 120_000;

/** @param origin returns the id of the machine that shall sign, or null to let the machines take turns */
export function useTrace(origin: () => string | null = () => null): ShownTrace {
  const network = useNetwork();
  const page = usePage();
  const { idle } = useIdle(unattendedAfterMs);
  const received = shallowRef<{ readonly trace: Trace; readonly atMs: number } | null>(null);
  const members = computed(() =>
    [...(network.newest.value?.nodes.values() ?? [])].flatMap(({ node }) => (node.state === 'left' ? [] : node)),
  );
  const { answer, error } = usePoll({
    wanted: () =>
      page.pastMs === null && !page.isPaused && members.value.length > 1 ? `${origin()} ${idle.value}` : null,
    intervalMs: (_count, latest) => {
      if (latest?.response.state === 'measuring') return measuringIntervalMs;
      return idle.value || latest?.response.state !== 'waiting'
        ? unattendedIntervalMs
        : 1_000 * latest.response.intervalSeconds;
    },
    request: async (_previous: { response: Awaited<ReturnType<typeof fetchTrace>> } | null) => ({
      response: await fetchTrace(origin(), page.from),
    }),
  });
  /**
   * A trace is shown only while it may still be true: it has the chosen signer, all its members are there, and no newer
   * trace is withheld.
   */
  const trace = computed(() => {
    const latest = received.value?.trace;
    if (latest === undefined || error.value !== null || network.outdatedFor.value !== null) return null;
    if ((origin() ?? latest.origin) !== latest.origin) return null;
    const isThere = (id: string): boolean => !isDown(network.newest.value?.nodes.get(id)?.node.state ?? 'left');
    return isThere(latest.origin) && latest.arrivals.every(({ node }) => isThere(node)) ? latest : null;
  });
  watch(answer, (latest) => {
    const { asOf, trace: newest } = latest?.response ?? {};
    const ageMs = Date.parse(asOf?.time ?? '') - Date.parse(newest?.time ?? '');
    if (latest === null) return;
    if (!newest || !(ageMs < maxAgeMs)) received.value = null;
    else if (newest.id !== received.value?.trace.id) received.value = { trace: newest, atMs: pageTimeMs() - ageMs };
  });
  watch(
    () => page.pastMs === null,
    () => (received.value = null),
  );
  const sentence = computed(() => {
    const { value: view } = network.newest;
    if (page.pastMs !== null) return 'The gossip of the past is not recorded.';
    if (network.outdatedFor.value !== null) return `This picture is ${network.outdatedFor.value} old.`;
    const text = trace.value && view && describeTrace(trace.value, nameOf(view, trace.value.origin), members.value);
    if (page.isPaused) {
      const age = formatSpan(Math.max(0, network.nowMs.value - (received.value?.atMs ?? 0)) / 1_000);
      return text === null ? 'Paused.' : `Paused. Measured ${age} ago: ${text}`;
    }
    if (text !== null) return text;
    if (answer.value?.response.state === 'off') return `${network.fromName.value} is set not to measure the gossip.`;
    if (members.value.length <= 1) return 'The way of a record is measured as soon as it has somebody to reach.';
    return error.value ?? 'Measuring how a record spreads ...';
  });
  const others = computed(() => (trace.value === null ? 0 : countOthers(trace.value, members.value.length)));
  return { trace, others, sentence };
}
