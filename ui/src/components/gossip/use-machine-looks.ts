/** How each machine of the graph looks: its symbol, and the texts of its label. */
import { computed, type ComputedRef, type Ref, watch } from 'vue';
import { type MetricInfo, printable } from '@starling/contract';
import { colourAt, positionIn } from '../../domain/colour-scale.ts';
import { shortAge, shortQuantity, type Tag } from '../../domain/graph-scene.ts';
import type { Mesh } from '../../domain/mesh.ts';
import type { Hinge } from '../../domain/mesh-answers.ts';
import { shownMetric } from '../../domain/metric-choice.ts';
import {
  ageSeconds,
  freshIntervals,
  type KnownNode,
  type Measured,
  nameOf,
  type NetworkView,
} from '../../domain/network-view.ts';
import { stateText } from '../../domain/node-state.ts';
import { useChosenProof } from '../../stores/chosen-proof.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { sampledOn } from '../../stores/steady.ts';
import type { NodeStyle } from './node-symbol.ts';

export interface MachineLook {
  readonly name: string;
  readonly style: Omit<NodeStyle, 'isReached'>;
  /** The chosen value and its age, or the state of a machine that does not report. */
  readonly note: string;
  /** The name of the metric in `note`, if a program shows its own number instead of the chosen metric. */
  readonly ownMetric?: string;
  readonly tags: readonly Tag[];
  /** What the gateway has sent otherwise than the chosen member has signed it. */
  readonly marks: readonly string[];
}

/** The values of a member as the graph draws them. */
interface DrawnValues {
  readonly value: number | null;
  /** When the member published `value`, page clock. */
  readonly publishedAtMs: number;
  /** The first metric of a program, and its value. */
  readonly own: readonly [id: string, value: number | null] | undefined;
}

/** A label shows the rate of a counter, so `orders_total` reads `orders`, and `job_duration_seconds_count` reads `job`. */
const counterSuffix = /_total$|_(?:duration|latency)(?:_seconds|_milliseconds)?_count$/;
const joinedMs = 30_000;
/** Fewer colours spare most redraws, because a small change of a value then leaves the canvas as it is. */
const colourSteps = 12;
/** A graph with more machines shows new values only every two seconds, because each new label and colour is painted. */
const maxMachinesEachSecond = 16;

/** Returns the first metric of a program with its value, or null for a member that has no such metric. */
function ownNumberOf(
  { metrics }: NetworkView,
  known: KnownNode,
  { own }: DrawnValues,
): Pick<MachineLook, 'note' | 'ownMetric'> | null {
  const [id, value] = own ?? ['', null];
  const info = metrics.get(id);
  if (info === undefined) return null;
  const name = info.type === 'counter' ? info.name.replace(counterSuffix, '') : info.name;
  // The label has little room, and its first line already has the program's name.
  const prefix = `${known.node.name}_`;
  return {
    ownMetric: printable(
      [name.startsWith(prefix) ? name.slice(prefix.length) : name, ...Object.values(info.attributes)].join(' '),
    ),
    note: value === null ? '–' : shortQuantity(value, shownMetric(id, info)),
  };
}

/** Returns when a member published its value of a metric in an answer, page clock. */
function publishedAtMs(known: KnownNode, answer: Measured['node'] | undefined, metric: MetricInfo | undefined): number {
  const valueTime = metric?.slow === true ? answer?.slowSampleTime : answer?.sampleTime;
  const lagMs = Date.parse(known.node.sampleTime ?? '') - Date.parse(valueTime ?? '');
  return known.readAtMs - 1_000 * known.node.ageSeconds - (lagMs > 0 ? lagMs : 0);
}

/**
 * The looks change with the clock, and not with each message of the stream. A pause holds the values, while their ages
 * and the states go on. The chosen member shows its signed values, also during a pause.
 */
export function useMachineLooks(
  mesh: () => Mesh,
  places: ComputedRef<Mesh['places']>,
  hinges: ComputedRef<readonly Hinge[]>,
): Readonly<Ref<ReadonlyMap<string, MachineLook>>> {
  const network = useNetwork();
  const page = usePage();
  const proofs = useChosenProof();
  /** By metric and member. */
  const held = new Map<string, DrawnValues>();
  const joinedAtMs = new Map<string, number>();
  const ids = computed(() => new Set(places.value.flatMap(({ machines }) => machines)));
  watch(ids, (now, before) => {
    for (const id of now) if (!before.has(id) && page.pastMs === null) joinedAtMs.set(id, performance.now());
  });

  function tagsOf(id: string, role: NodeStyle['role']): Tag[] {
    const { connections = 0, tcpConnections = 0 } = mesh().attachments.get(id) ?? {};
    const tags = {
      'this view': role === 'viewer',
      'only way': hinges.value.some(({ machine }) => machine === id),
      TCP: tcpConnections > 0 && tcpConnections === connections,
      joined: performance.now() < (joinedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) + joinedMs,
    };
    return (Object.keys(tags) as (keyof typeof tags)[]).filter((tag) => tags[tag]);
  }

  function valuesOf(view: NetworkView, known: KnownNode): DrawnValues {
    const { id } = known.node;
    const metricId = network.metric.value?.id ?? '';
    const metric = view.metrics.get(metricId);
    const [own] = known.firstMetric?.readings ?? [];
    const proof = proofs.of(id);
    const signed = proof?.signed.value;
    if (proof && signed)
      return {
        value: proof.readingOf(metric),
        publishedAtMs: publishedAtMs(known, signed.node, metric),
        own: own && [own[0], proof.readingOf(view.metrics.get(own[0]))],
      };
    const value = network.readings.value.get(id) ?? null;
    const newest = { value, publishedAtMs: publishedAtMs(known, network.measuredOf(id)?.node, metric), own };
    if (!page.isPaused || page.pastMs !== null || (value ?? own?.[1] ?? null) === null) return newest;
    const key = `${metricId} ${id}`;
    if (!held.has(key)) held.set(key, newest);
    return held.get(key) ?? newest;
  }

  function marksOf({ metrics }: NetworkView, id: string, { value, own }: DrawnValues): string[] {
    const metricId = (value === null ? own?.[0] : undefined) ?? network.metric.value?.id;
    return proofs.of(id)?.marksOf(metrics.get(metricId ?? '')) ?? [];
  }

  function noteOf(
    view: NetworkView,
    known: KnownNode,
    drawn: DrawnValues,
    age: string,
  ): Pick<MachineLook, 'note' | 'ownMetric'> {
    const { value: metric } = network.metric;
    if (metric !== null && drawn.value !== null) return { note: `${shortQuantity(drawn.value, metric)} · ${age}` };
    const own = ownNumberOf(view, known, drawn);
    if (own === null) return { note: `no value · ${age}` };
    // The label of a program has no room for an age, unless the age matters.
    return page.isPaused || network.outdatedFor.value !== null ? { ...own, note: `${own.note} · ${age}` } : own;
  }

  function lookOf(view: NetworkView, known: KnownNode, { side, isBehindRouter }: Mesh['places'][number]): MachineLook {
    const { id } = known.node;
    const drawn = valuesOf(view, known);
    const { value } = drawn;
    const position = value === null ? null : positionIn(network.scale.value, value);
    const recordSeconds = ageSeconds(known, network.shownMs.value);
    const valueSeconds = Math.max(recordSeconds, (network.shownMs.value - drawn.publishedAtMs) / 1_000);
    // A machine on another side of a partition runs. This view only has an old value of it.
    const state = side > 0 ? 'alive' : known.node.state;
    const hingeRole = hinges.value.some(({ machine }) => machine === id) ? 'hinge' : null;
    const role = id === view.asOf.node ? 'viewer' : hingeRole;
    return {
      name: nameOf(view, id),
      style: {
        state,
        role,
        severity: side > 0 ? null : (network.problemsByNode.value.get(id)?.[0]?.severity ?? null),
        fill: position === null ? null : colourAt(Math.round(position * colourSteps) / colourSteps, page.colourScheme),
        isStale: (page.isPaused ? valueSeconds : recordSeconds) > freshIntervals * view.sampleIntervalSeconds,
        isBehindRouter: !isBehindRouter && mesh().attachments.get(id)?.isBehindRouter === true,
      },
      tags: tagsOf(id, role),
      marks: marksOf(view, id, drawn),
      ...(state === 'alive'
        ? noteOf(view, known, drawn, shortAge(valueSeconds))
        : { note: `${stateText(known.node)} · ${shortAge(recordSeconds)}` }),
    };
  }

  const period = (): number =>
    Math.floor(network.nowMs.value / (ids.value.size > maxMachinesEachSecond ? 2_000 : 1_000));
  const tick = computed(() => (page.pastMs !== null ? network.view.value : period()));
  // A label changes together with the verdict, so that "Verified" never stands beside a value from before the proof.
  const proofState = (): string => {
    const { nodeId, verdict, signed } = proofs.current() ?? {};
    return `${nodeId} ${verdict?.value} ${signed?.value === null}`;
  };
  const choices = [() => network.metric.value?.id, () => page.colourScheme, () => page.isPaused];
  return sampledOn([tick, places, hinges, proofState, ...choices], () => {
    if (!page.isPaused) held.clear();
    const { value: view } = network.view;
    const looks = new Map<string, MachineLook>();
    for (const place of places.value)
      for (const id of place.machines) {
        const known = view?.nodes.get(id);
        if (view !== null && known !== undefined) looks.set(id, lookOf(view, known, place));
      }
    return looks;
  });
}
