/** How each machine of the graph looks: its symbol, and the texts of its label. */
import { computed, type ComputedRef, type Ref, watch } from 'vue';
import { printable } from '@starling/contract';
import { colourAt, positionIn } from '../../domain/colour-scale.js';
import { shortAge, shortQuantity } from '../../domain/graph-scene.js';
import type { Mesh } from '../../domain/mesh.js';
import type { Hinge } from '../../domain/mesh-answers.js';
import { shownMetric } from '../../domain/metric-choice.js';
import { ageSeconds, freshIntervals, type KnownNode, nameOf, type NetworkView } from '../../domain/network-view.js';
import { stateText } from '../../domain/node-state.js';
import { useNetwork } from '../../stores/network.js';
import { usePage } from '../../stores/page.js';
import { sampledOn } from '../../stores/steady.js';
import type { NodeStyle } from './node-symbol.js';

export interface MachineLook {
  readonly name: string;
  readonly style: Omit<NodeStyle, 'isReached'>;
  /** The chosen value and its age, or the state of a machine that does not report. */
  readonly note: string;
  /** The name of the metric in `note`, if a program shows its own number instead of the chosen metric. */
  readonly ownMetric?: string;
  readonly tags: readonly string[];
}

const joinedMs = 30_000;
/** Fewer colours spare most redraws, because a small change of a value then leaves the canvas as it is. */
const colourSteps = 12;
/** A graph with more machines shows new values only every two seconds, because each new label and colour is painted. */
const maxMachinesEachSecond = 16;

/** Returns the first metric of a program with its value, or null for a member that has no such metric. */
function ownNumberOf({ metrics }: NetworkView, known: KnownNode): Pick<MachineLook, 'note' | 'ownMetric'> | null {
  const [[id, value] = ['', null]] = known.firstMetric?.readings ?? [];
  const info = metrics.get(id);
  if (info === undefined) return null;
  // The value of a counter is its rate, so the name loses its `_total`.
  const name = info.type === 'counter' ? info.name.replace(/_total$/, '') : info.name;
  // The label has little room, and its first line already has the program's name.
  const prefix = `${known.node.name}_`;
  return {
    ownMetric: printable(
      [name.startsWith(prefix) ? name.slice(prefix.length) : name, ...Object.values(info.attributes)].join(' '),
    ),
    note: value === null ? '–' : shortQuantity(value, shownMetric(id, info)),
  };
}

/** The looks change with the clock, and not with each message of the stream. They stand still during a pause. */
export function useMachineLooks(
  mesh: () => Mesh,
  places: ComputedRef<Mesh['places']>,
  hinges: ComputedRef<readonly Hinge[]>,
): Readonly<Ref<ReadonlyMap<string, MachineLook>>> {
  const network = useNetwork();
  const page = usePage();
  const joinedAtMs = new Map<string, number>();
  const ids = computed(() => new Set(places.value.flatMap(({ machines }) => machines)));
  watch(ids, (now, before) => {
    for (const id of now) if (!before.has(id) && page.pastMs === null) joinedAtMs.set(id, performance.now());
  });

  function tagsOf(id: string, role: NodeStyle['role']): string[] {
    const { connections = 0, tcpConnections = 0 } = mesh().attachments.get(id) ?? {};
    const tags = {
      'this view': role === 'viewer',
      'only way': hinges.value.some(({ machine }) => machine === id),
      TCP: tcpConnections > 0 && tcpConnections === connections,
      joined: performance.now() < (joinedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) + joinedMs,
    };
    return Object.entries(tags).flatMap(([tag, applies]) => (applies ? tag : []));
  }

  function lookOf(view: NetworkView, known: KnownNode, { side, isBehindRouter }: Mesh['places'][number]): MachineLook {
    const { id } = known.node;
    const { value: metric } = network.metric;
    const value = network.readings.value.get(id) ?? null;
    const position = value === null ? null : positionIn(network.scale.value, value);
    const recordSeconds = ageSeconds(known, network.shownMs.value);
    // A machine on another side of a partition runs. This view only has an old value of it.
    const state = side > 0 ? 'alive' : known.node.state;
    const quantity = metric === null || value === null ? 'no value' : shortQuantity(value, metric);
    const hingeRole = hinges.value.some(({ machine }) => machine === id) ? 'hinge' : null;
    const role = id === view.asOf.node ? 'viewer' : hingeRole;
    return {
      name: nameOf(view, id),
      style: {
        state,
        role,
        severity: side > 0 ? null : (network.findingsByNode.value.get(id)?.[0]?.severity ?? null),
        fill: position === null ? null : colourAt(Math.round(position * colourSteps) / colourSteps, page.colourScheme),
        isStale: recordSeconds > freshIntervals * view.sampleIntervalSeconds,
        isBehindRouter: !isBehindRouter && mesh().attachments.get(id)?.isBehindRouter === true,
      },
      note:
        state === 'alive'
          ? `${quantity} · ${shortAge(recordSeconds + network.readingLagSeconds(id))}`
          : `${stateText(known.node)} · ${shortAge(recordSeconds)}`,
      tags: tagsOf(id, role),
      ...(state === 'alive' && value === null && ownNumberOf(view, known)),
    };
  }

  const period = (): number =>
    Math.floor(network.nowMs.value / (ids.value.size > maxMachinesEachSecond ? 2_000 : 1_000));
  const tick = computed(() => (page.pastMs !== null ? network.view.value : page.isPaused || period()));
  return sampledOn([tick, places, hinges, () => network.metric.value?.id, () => page.colourScheme], () => {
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
