/**
 * Plays a scenario on the fleet, and records what one sender has fed into the logic of causes: its findings, its graph, the
 * state of the nodes and the silences. replay.ts runs that logic again from the recording.
 */
import type { AsOf, NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import type { FeatureList } from '@starling/telemetry/feature';
import type { ListedFeature } from '../../../../services/telemetry/src/feature/feature-list.ts';
import type { Findings } from '../../../../services/monitor/src/core/findings/findings.ts';
import type { Needs, NodeServices } from '../../../../services/monitor/src/core/feature/needs.ts';
import type { RunningFeature } from '../../../../services/monitor/src/core/feature/feature.ts';
import { nodeFeatures } from '../../../../services/monitor/src/node-features.ts';
import { withdrawalsKind } from '../../../../services/monitor/src/core/rules/withdrawals.ts';
import type { Graph } from '../../../../services/monitor/src/core/causes/graph.ts';
import {
  type GraphPart,
  type Need,
  parseSubject,
  type SubjectId,
} from '../../../../services/monitor/src/core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../../../services/monitor/src/core/findings/finder.ts';
import type { RecordKind } from '../../../../services/telemetry/src/records/record-kind.ts';
import { workloadsKind } from '../../../../services/monitor/src/records/kubernetes/workloads-record.ts';
import { silencesKind } from '../../../../services/monitor/src/alerting/silences/record.ts';
import { play, type Run, type Scenario } from '../scenario.ts';
import { SearchSwitch } from './switch.ts';

export interface RecordedSubject {
  readonly needs: readonly Need[];
  readonly clients: readonly SubjectId[];
  /** The time is a text, because JSON has no infinity. */
  readonly workedAtMs: string | undefined;
}

/** The inputs of one computation of the findings. */
export interface Inputs {
  readonly asOf: Omit<AsOf, 'time'>;
  readonly nodes: readonly NodeStatus[];
  /** The records that are read after the finders, in Base64, by the kind's number and the node. */
  readonly records: Readonly<Record<string, string>>;
  readonly checks: readonly string[];
  readonly ruleWindowsSeconds: Readonly<Record<string, number | undefined>>;
  /** What the finders have found, and what the stages `filter` and `merge` have made of that. */
  readonly drafts: readonly FindingDraft[];
  readonly reviewed: readonly Finding[];
  readonly watched: readonly SubjectId[];
  readonly subjects: Readonly<Record<SubjectId, RecordedSubject>>;
}

export interface Frame {
  /** The Unix time of the computation. */
  readonly wallMs: number;
  /** The inputs that differ from the previous frame. */
  readonly changes: Partial<Inputs>;
}

export interface Recording {
  readonly run: Run;
  /** The exceptions that have applied on any node. */
  readonly applied: readonly string[];
  /** Null if every sender was stopped or restarted during the run. Such a run can be repeated only on the fleet. */
  readonly frames: readonly Frame[] | null;
}

const recordedKinds = [silencesKind, withdrawalsKind, workloadsKind] as readonly RecordKind[];

export async function record(scenario: Scenario): Promise<Recording> {
  const exceptions = new SearchSwitch();
  const recorders: { readonly recorder: Recorder; readonly isRunning: () => boolean }[] = [];
  let hasBegun = false;
  const run = await play(scenario, {
    onWarmedUp: () => (hasBegun = true),
    adapt: (base, { spec, node }) => {
      if (hasBegun || spec.isSender !== true || recorders.length === 2) return { ...base, exceptions };
      const recorder = new Recorder(() => hasBegun);
      const { process } = node;
      recorders.push({ recorder, isRunning: () => node.process === process });
      return { ...base, exceptions, features: recorder.features };
    },
  });
  const frames = recorders.find(({ isRunning }) => isRunning())?.recorder.frames ?? null;
  return { run, applied: [...exceptions.applied], frames };
}

class Recorder {
  readonly frames: Frame[] = [];
  /** The node's features, each wrapped, and a last feature that sees the result of the stage `merge`. */
  readonly features: FeatureList<Findings, NodeServices>;
  #offers: Partial<Needs<'policy' | 'rule'>> = {};
  readonly #drafts = new Map<string, readonly FindingDraft[]>();
  readonly #parts = new Map<string, GraphPart>();
  readonly #previousTexts = new Map<string, string>();

  constructor(isOn: () => boolean) {
    const review: RunningFeature['review'] = (reviewed, view, graph) => {
      if (isOn() && graph) this.#add(Date.parse(view.asOf.time), this.#inputsOf(reviewed, view, graph));
      return reviewed;
    };
    const wrapped = Object.entries(nodeFeatures.features).map(
      ([name, feature]) => [name, this.#wrap(name, feature)] as const,
    );
    this.features = {
      features: { ...Object.fromEntries(wrapped), recorder: { start: (): RunningFeature => ({ review }) } },
      connect: async (start, node, findings) => {
        const offers = await nodeFeatures.connect(start, node, findings);
        await start['recorder']?.();
        return offers;
      },
    };
  }

  #wrap(name: string, feature: ListedFeature): ListedFeature {
    const keep = <Value>(values: Map<string, Value>, value: Value): Value => {
      values.set(name, value);
      return value;
    };
    return {
      ...feature,
      start: async (context): Promise<RunningFeature> => {
        const running: RunningFeature & { readonly offers?: object } = await feature.start(context);
        const { findings, graph, offers } = running;
        this.#offers = { ...this.#offers, ...offers };
        return {
          ...running,
          ...(findings && { findings: (view) => keep(this.#drafts, findings(view)) }),
          ...(graph && { graph: (view) => keep(this.#parts, graph(view)) }),
        };
      },
    };
  }

  #add(wallMs: number, inputs: Inputs): void {
    const changes: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(inputs)) {
      const text = JSON.stringify(value);
      if (text !== this.#previousTexts.get(name)) changes[name] = JSON.parse(text);
      this.#previousTexts.set(name, text);
    }
    this.frames.push({ wallMs, changes });
  }

  #inputsOf(reviewed: readonly Finding[], view: FinderView, graph: Graph): Inputs {
    const { time: _, ...asOf } = view.asOf;
    const drafts = [...this.#drafts.values()].flat();
    const watched = reviewed.length === 0 ? [] : graph.watchedSubjects();
    return {
      asOf,
      nodes: view.nodes.map(lastingFieldsOf),
      records: recordsIn(view),
      checks: this.#offers.policy?.()?.checks.map(({ name }) => name) ?? [],
      ruleWindowsSeconds: Object.fromEntries(
        drafts.map(({ cause }) => [cause, this.#offers.rule?.(cause)?.overSeconds]),
      ),
      drafts,
      reviewed,
      watched,
      subjects: this.#subjectsAround([...reviewed.flatMap(({ about }) => about ?? []), ...watched], graph),
    };
  }

  /** Follows needs and clients, because a replay without an exception may ask for subjects that the node did not. */
  #subjectsAround(starts: readonly SubjectId[], graph: Graph): Inputs['subjects'] {
    const subjects: Record<SubjectId, RecordedSubject> = {};
    const reached = new Set(starts);
    for (const id of reached) {
      // The graph of the replay adds the edges that hold on every machine, so record only the edges of the features.
      const subject = parseSubject(id);
      const needs = [...this.#parts.values()].flatMap((part) => part.needsOf?.(subject) ?? []);
      const clients = graph.clientsOf(id);
      const workedAtMs = graph.workedAtMs(id)?.toString();
      if (needs.length + clients.length > 0 || workedAtMs !== undefined) subjects[id] = { needs, clients, workedAtMs };
      for (const need of graph.needsOf(id)) reached.add(need.subject);
      for (const client of clients) reached.add(client);
    }
    return subjects;
  }
}

/** Leaves out the fields that change with every record, which no later stage reads. */
function lastingFieldsOf(node: NodeStatus): NodeStatus {
  const { id, name, state, labels, incarnation, stopReason, unreadable, conditions } = node;
  const fields = { id, name, state, labels, incarnation, stopReason, unreadable, ageSeconds: 0 };
  return (state === 'alive' ? fields : { ...fields, conditions }) as NodeStatus;
}

function recordsIn({ nodes, record }: FinderView): Inputs['records'] {
  const records: Record<string, string> = {};
  for (const kind of recordedKinds)
    for (const { id } of nodes) {
      const value = record(kind, id);
      if (value !== undefined) records[`${kind.number} ${id}`] = Buffer.from(kind.encode(value)).toString('base64');
    }
  return records;
}
