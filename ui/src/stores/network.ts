/**
 * The state of the network on the page: connects to the gateway and applies its messages. Large values are plain objects in
 * shallow refs, because deep reactivity is too slow for thousands of nodes that change every second.
 */
import {
  computed,
  inject,
  onScopeDispose,
  provide,
  shallowRef,
  triggerRef,
  watch,
  type ComputedRef,
  type InjectionKey,
  type Ref,
  type ShallowRef,
} from 'vue';
import { type Disagreement, nounOfMembers, type StreamMessage } from '@starling/contract';
import type { Fallback, GatewayStatus, UpstreamStatus } from '@starling/contract';
import { fetchGateway, fetchNodesAt, noAnswerText, signInText } from '../api/rest.ts';
import { createMessageReader } from '../api/stream-message.ts';
import { openStream, type Stream } from '../api/stream.ts';
import { connectionStatus, type ConnectionStatus, type StreamState } from '../domain/connection-status.ts';
import { describeFailures } from '../domain/failed-requests.ts';
import { formatSpan } from '../domain/format.ts';
import {
  cutOffSinceMs,
  nameOf,
  viewOfPast,
  viewOfSnapshot,
  viewWithChanges,
  type NetworkView,
  type ShownNode,
} from '../domain/network-view.ts';
import { usefulLabels } from '../domain/node-groups.ts';
import { matcher } from '../domain/node-rows.ts';
import { stateText } from '../domain/node-state.ts';
import { listTargets, type TargetOption } from '../domain/targets.ts';
import { emptyTimeline, withEvents, withSnapshotEvents, type Timeline } from '../domain/timeline.ts';
import { ViewHistory } from '../domain/view-history.ts';
import { type Problems, usePlugIn } from '../plug-in.ts';
import { pageTimeMs, useClock } from './clock.ts';
import { useColourMetric, type ColourMetric } from './colour-metric.ts';
import { useEvents } from './events.ts';
import { useFailedRequests } from './failed-requests.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';
import { useRequest } from './request.ts';
import { useStateProblems } from './state-problems.ts';

export interface Network extends ColourMetric, Problems {
  /**
   * The view on display: the newest one, or a past one while looking back. Null before the first snapshot, and for a time of
   * which nothing is known.
   */
  readonly view: ComputedRef<NetworkView | null>;
  readonly newest: Readonly<ShallowRef<NetworkView | null>>;
  /** The time of `view`, page clock. */
  readonly shownMs: ComputedRef<number>;
  /** Page clock. */
  readonly nowMs: Readonly<Ref<number>>;
  readonly timeline: Readonly<ShallowRef<Timeline>>;
  /** The nodes whose view the gateway can show; the designated one is the first. */
  readonly targets: ComputedRef<readonly TargetOption[]>;
  readonly status: ComputedRef<ConnectionStatus>;
  /** The age of the shown view as a text, while that view should be live but no updates arrive; otherwise null. */
  readonly outdatedFor: ComputedRef<string | null>;
  /** Names the parts of the page whose requests fail although updates arrive; null if there are none. */
  readonly failures: ComputedRef<string | null>;
  /** Returns the state of a node in words. An outdated view does not say that a node reports. */
  readonly stateTextOf: (node: ShownNode) => string;
  /** Name of the node whose view is shown. */
  readonly fromName: ComputedRef<string>;
  /** The noun that fits all shown members, such as `machine` or `pod`, and that noun at the start of a title. */
  readonly memberNoun: ComputedRef<string>;
  readonly memberTitle: ComputedRef<string>;
  /** True for a network of one machine, whose pages need not say where something is. */
  readonly isOneHost: ComputedRef<boolean>;
  /** True if the shown node runs without the monitor. Such a node knows who reports, but not whether all is well. */
  readonly isTelemetryOnly: ComputedRef<boolean>;
  /** The chosen target, by default the designated one. */
  readonly target: ComputedRef<string>;
  /** Why another node than the designated one is shown; null while that one is, or another was chosen. */
  readonly fallback: Readonly<ShallowRef<Fallback | null>>;
  /** Null while the targets have the same view. */
  readonly disagreement: Readonly<ShallowRef<Disagreement | null>>;
  readonly showViewOf: (target: string) => void;
  /** Ids of the nodes that match the search. */
  readonly matches: ComputedRef<ReadonlySet<string>>;
  /** Labels that divide the nodes into a few groups, the most telling one first. */
  readonly labels: ComputedRef<readonly string[]>;
  /** The label that groups the nodes; null if there is none. */
  readonly groupBy: ComputedRef<string | null>;
  /** A line of the gateway for a network without problems; null if it has none. */
  readonly hint: ComputedRef<string | null>;
  /** A line of the gateway that is always shown. */
  readonly warning: ComputedRef<string | undefined>;
  readonly past: ViewHistory;
  /** While the past view is requested, the one before is shown. */
  readonly isLoading: ComputedRef<boolean>;
  /** Why there is no answer to the request for a past view; null if there is one, or none was needed. */
  readonly pastError: Readonly<ShallowRef<string | null>>;
  /** Whether the node that is shown can answer requests. */
  readonly isConnected: ComputedRef<boolean>;
}

const probeIntervalMs = 5_000;

const key: InjectionKey<Network> = Symbol('network');

export function useNetwork(): Network {
  const network = inject(key);
  if (network === undefined) throw new Error('useNetwork() is called outside of the app');
  return network;
}

/** Receives the stream of the chosen target until the calling component is unmounted. */
function useStream() {
  const page = usePage();
  const { streamSchemas, extendView } = usePlugIn();
  const readMessage = createMessageReader(streamSchemas);
  const newest = shallowRef<NetworkView | null>(null);
  /** Like `newest`, but kept while connecting to another target. */
  const lastView = shallowRef<NetworkView | null>(null);
  const timeline = shallowRef<Timeline>(emptyTimeline);
  const gateway = shallowRef<GatewayStatus | null>(null);
  const upstream = shallowRef<UpstreamStatus | null>(null);
  const fallback = shallowRef<Fallback | null>(null);
  const disagreement = shallowRef<Disagreement | null>(null);
  const streamState = shallowRef<StreamState>('connecting');
  /** Why the last request to the gateway failed; null if the gateway answered it. */
  const gatewayError = shallowRef<string | null>(null);
  const past = new ViewHistory();
  let stream: Stream | null = null;

  const reset = () => {
    newest.value = null;
    timeline.value = emptyTimeline;
    upstream.value = null;
    fallback.value = null;
    past.clear();
  };

  /** Returns the position from which the stream can resume; null when the message does not apply. */
  const handleMessage = (message: StreamMessage): string | null => {
    const readAtMs = pageTimeMs();
    if (message.type === 'upstream') {
      upstream.value = message.upstream;
      return null;
    }
    if (message.type === 'targets') {
      if (gateway.value !== null) gateway.value = { ...gateway.value, targets: message.targets };
      return null;
    }
    if (message.type === 'fallback') {
      fallback.value = message.fallback;
      return null;
    }
    if (message.type === 'disagreement') {
      disagreement.value = message.disagreement;
      return null;
    }
    const before = newest.value;
    let view: NetworkView | null = null;
    if (message.type === 'snapshot') view = viewOfSnapshot(message, readAtMs, before);
    else if (before !== null) view = viewWithChanges(before, message, readAtMs);
    if (view === null) return null;
    view = extendView?.(view, message) ?? view;
    const add = message.type === 'snapshot' ? withSnapshotEvents : withEvents;
    timeline.value = add(timeline.value, message.events, message.asOf, readAtMs);
    // Not reactive, so it must be there before the view changes.
    past.append(view);
    newest.value = view;
    lastView.value = view;
    if (upstream.value?.state !== 'up') upstream.value = null;
    return `${view.session}:${view.sequence}`;
  };

  const handleStreamState = (state: StreamState) => {
    const isBack = state === 'open' && streamState.value !== 'open' && streamState.value !== 'connecting';
    // Until a request shows otherwise.
    if (state !== 'open' && streamState.value === 'open') gatewayError.value = noAnswerText;
    streamState.value = state;
    // The gateway repeats them on the next connection, if they still apply.
    if (state !== 'open') fallback.value = disagreement.value = null;
    // The targets may have changed while disconnected, which may also be why the gateway refuses the stream.
    if (state !== 'open' || isBack)
      void fetchGateway().then(
        (answer) => {
          gateway.value = answer;
          gatewayError.value = null;
        },
        (error: Error) => (gatewayError.value = error.message),
      );
  };

  watch(
    () => page.from,
    (from) => {
      stream?.close();
      reset();
      stream = openStream(location.href, from, { message: handleMessage, state: handleStreamState }, readMessage);
    },
    { immediate: true },
  );
  onScopeDispose(() => stream?.close());
  const isConnected = computed(() => streamState.value === 'open' && (upstream.value?.state ?? 'up') === 'up');
  return {
    newest,
    lastView,
    isConnected,
    timeline,
    gateway,
    gatewayError,
    upstream,
    fallback,
    disagreement,
    streamState,
    past,
  };
}

/** The view at the chosen time. The page requests it if it has not received it itself. */
function useShownView({ newest, past, isConnected }: Pick<Network, 'newest' | 'past' | 'isConnected'>) {
  const page = usePage();
  const { extendView } = usePlugIn();
  const wanted = computed(() =>
    page.pastMs !== null && newest.value !== null && past.canRequest(page.pastMs) ? page.pastMs : null,
  );
  const pastError = useRequest({
    ...{ wanted, isConnected },
    request: (atMs) => fetchNodesAt(pageTimeMs() - atMs, page.from),
    receive: (answer, atMs) => {
      if (newest.value === null) return;
      const view = viewOfPast(answer, atMs, newest.value);
      past.addRequested(extendView?.(view, answer) ?? view);
      triggerRef(newest);
    },
  });
  const isLoading = computed(() => wanted.value !== null && pastError.value === null);
  const view = computed<NetworkView | null>((before) => {
    if (page.pastMs === null || newest.value === null) return newest.value;
    return past.at(page.pastMs) ?? (isLoading.value ? (before ?? null) : null);
  });
  return { view, isLoading, pastError };
}

export const telemetryOnlyText = 'This view has telemetry only. Choose another view in the top bar.';

/** Connects to the gateway and makes the network available to `useNetwork` in all components below. */
export function provideNetwork(): Network {
  const page = usePage();
  const { useProblems = useStateProblems, routeNames } = usePlugIn();
  const nowMs = useClock();
  const { newest, lastView, timeline, past, isConnected, ...connection } = useStream();
  const { gateway, gatewayError, upstream, fallback, disagreement, streamState } = connection;
  const { view, isLoading, pastError } = useShownView({ newest, past, isConnected });
  const nodes = computed(() => [...(view.value?.nodes.values() ?? [])]);
  const targets = computed(() =>
    listTargets(
      (gateway.value?.targets ?? []).map(({ name }) => name),
      lastView.value,
    ),
  );
  const target = computed(() => page.from ?? gateway.value?.designated ?? '');
  const fromName = computed(() =>
    newest.value === null
      ? fallback.value?.shown || target.value || 'the network'
      : nameOf(newest.value, newest.value.asOf.node),
  );
  const memberNoun = computed(() => nounOfMembers(Array.from(view.value?.nodes.values() ?? [], ({ node }) => node)));
  const problems = useProblems({ view, newest, disagreement, memberNoun, events: useEvents(newest, timeline) });
  const labels = computed<string[]>((before) =>
    view.value === null ? [] : usefulLabels(view.value, problems.faultyNodes.value, before?.[0]),
  );
  const silence = shallowRef<{ hasAnswered: boolean; error: string | null }>({ hasAnswered: false, error: null });
  const status = computed(() =>
    connectionStatus({
      stream: streamState.value,
      gatewayError: streamState.value === 'open' ? silence.value.error : gatewayError.value,
      isSignedOut: gatewayError.value === signInText,
      hasGatewayAnswered: silence.value.hasAnswered,
      upstream: upstream.value,
      from: fromName.value,
      isTarget: page.from === null || gateway.value === null || targets.value.some(({ name }) => name === page.from),
      lastUpdateMs: newest.value?.readAtMs ?? null,
      sampleIntervalSeconds: newest.value?.sampleIntervalSeconds ?? 1,
      nowMs: nowMs.value,
      cutOffSinceMs: newest.value === null ? null : cutOffSinceMs(newest.value),
      isCertificateExpired: problems.isCertificateExpired.value,
    }),
  );
  // A frozen gateway keeps its stream open, so only a request tells a silent gateway from a silent node.
  const isSilent = computed(() => status.value.state === 'stale');
  const probe = usePoll({
    wanted: () => (isSilent.value ? 'status' : null),
    intervalMs: () => probeIntervalMs,
    request: () => fetchGateway(),
  });
  watch(
    [probe.answer, probe.error],
    ([answer, error]) => (silence.value = { hasAnswered: answer !== null && error === null, error }),
  );
  const isOutdated = computed(
    () => page.pastMs === null && status.value.detail !== null && status.value.state !== 'cut-off',
  );
  const outdatedFor = computed(() =>
    isOutdated.value && newest.value ? formatSpan(Math.max(0, nowMs.value - newest.value.readAtMs) / 1_000) : null,
  );
  const failedRequests = useFailedRequests().bySender;
  const network: Network = {
    view,
    memberNoun,
    memberTitle: computed(() => memberNoun.value.replace(/^./, (letter) => letter.toUpperCase())),
    newest,
    nowMs,
    shownMs: computed(() => (page.pastMs === null ? nowMs.value : (view.value?.readAtMs ?? page.pastMs))),
    timeline,
    targets,
    status,
    outdatedFor,
    failures: computed(() =>
      isOutdated.value || failedRequests.size === 0
        ? null
        : describeFailures([...failedRequests.values()], nowMs.value, routeNames),
    ),
    stateTextOf: (node) => (node.state === 'alive' && isOutdated.value ? 'state unknown' : stateText(node)),
    fromName,
    isTelemetryOnly: computed(() => newest.value?.asOf.isTelemetryOnly === true),
    isOneHost: computed(() => newest.value?.nodes.size === 1),
    target,
    fallback,
    disagreement,
    showViewOf: (name) => (page.from = name === targets.value[0]?.name ? null : name),
    matches: computed(
      () => new Set(nodes.value.filter(matcher(page.search, problems.problemsByNode.value)).map(({ node }) => node.id)),
    ),
    ...useColourMetric(view),
    ...problems,
    labels,
    groupBy: computed(() => labels.value.find((label) => label === page.group) ?? labels.value[0] ?? null),
    hint: computed(() => gateway.value?.hint ?? null),
    warning: computed(() => gateway.value?.warning),
    past,
    ...{ isLoading, pastError, isConnected },
  };
  provide(key, network);
  return network;
}
