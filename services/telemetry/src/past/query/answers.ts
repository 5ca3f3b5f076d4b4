/** What every chart does with the answers of the machines: decodes them, names their lines, and lists what is missing. */
import {
  decodeLineLabels,
  eachSeries,
  type NodeStatus,
  type SeriesLine,
  type SeriesMachines,
  type SeriesResponse,
} from '@starling/contract';
import { limits, type NodeId } from '@starling/gossip';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import type { Asker, AskOptions, Replies } from './asker.ts';
import type { Audience } from './audience.ts';
import { type Lack, lackOfSteps } from './incomplete.ts';
import type { Refusal, ValuesAnswer, ValuesQuestion } from './payloads.ts';
import { mayBeOfProgram } from './programs.ts';
import { endOfRange, type TimeRange } from './query-time.ts';
import type { RemovedMachine } from './removed-machines.ts';
import type { HistorySources } from './replicated-series.ts';
import type { ValuesQuery } from './request.ts';
import { programLabel } from '../series.ts';
import { decodeValue, encodeValue } from '../store/value-code.ts';

export interface HandlerOptions extends HistorySources, Needs<'nodesWithout'> {
  readonly self: NodeId;
  readonly network: Pick<FeatureContext['network'], 'asOf' | 'statuses' | 'metrics'>;
  readonly asker: Pick<Asker, 'ask'>;
  readonly removedMachines?: () => readonly RemovedMachine[];
}

export interface ChartRequest {
  readonly query: ValuesQuery;
  readonly audience: Audience;
  readonly firstRound: AskOptions;
  /** Makes the same chart of `NAME_count`. Call it if the metric turns out to be a histogram. */
  readonly countOfHistogram?: () => Promise<SeriesResponse>;
}

/** All rounds, with their waits for a turn, stay below the seven seconds for which a gateway waits. */
export const timeoutsMs = { first: 2_800, second: 1_400, afterFirst: 1_800 } as const;

/** Tells the line of a program from the line of a machine, whose key is an id. */
const programKeyPrefix = 'program ';

export interface Collected<Answer> {
  readonly answers: Map<NodeId, Answer>;
  readonly missing: { readonly id: NodeId; readonly reason: string }[];
}

export function collect<Answer extends object>(
  { asked, unable }: Pick<Audience, 'asked' | 'unable'>,
  payloads: Replies,
  decode: (payload: Uint8Array) => Answer | Refusal | 'outdated' | null,
): Collected<Answer> {
  const collected: Collected<Answer> = { answers: new Map(), missing: [...unable] };
  for (const id of asked) {
    const payload = payloads.get(id);
    const answer = (payload instanceof Uint8Array ? decode(payload) : payload) ?? 'silent';
    if (typeof answer === 'string') collected.missing.push({ id, reason: answer });
    else collected.answers.set(id, answer);
  }
  return collected;
}

export function markIncomplete({ answers, missing }: Collected<unknown>, id: NodeId, reason: string): void {
  answers.delete(id);
  missing.push({ id, reason });
}

export function machinesOf(
  { nameOf, notAsked }: Audience,
  { answers, missing }: Collected<unknown>,
  filledIn: ReadonlySet<NodeId>,
): SeriesMachines {
  const unanswered = missing
    .slice(0, limits.maxAskedNodes)
    .map(({ id, reason }) => ({ node: id, name: nameOf(id), reason, isFilledIn: filledIn.has(id) }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  return { answered: answers.size, unanswered, notAsked: notAsked + missing.length - unanswered.length };
}

/** For a chart by machine, each machine answers with a nameless line for itself, and with a line for each program. */
export function groupedByMember(query: ValuesQuery, programs: readonly NodeStatus[]): ValuesQuery {
  const separatesPrograms = (query.by ?? 'machine') === 'machine' && programs.length > 0 && mayBeOfProgram(query);
  return separatesPrograms ? { ...query, by: `label:${programLabel}` } : query;
}

/** Lines with the same key add up. */
export function lineKeyOf(by: string, id: NodeId, name: string, { nameOf }: Audience): string {
  if (by === 'machine') return name === '' ? id : programKeyPrefix + name;
  if (by !== eachSeries || decodeLineLabels(name).includes(programLabel)) return name;
  return name === '' ? nameOf(id) : `${nameOf(id)}: ${name}`;
}

/** A program that is no longer listed has only a name. */
export function memberOfLine(
  key: string,
  { nameOf }: Audience,
  programs: readonly NodeStatus[],
): Pick<SeriesLine, 'name' | 'node'> {
  if (!key.startsWith(programKeyPrefix)) return { name: nameOf(key), node: key };
  const name = key.slice(programKeyPrefix.length);
  const node = programs.find((program) => program.name === name)?.id;
  return { name, ...(node !== undefined && { node }) };
}

/** A machine that is filled in also counts as lacking, because the replicated history has only a few of its series. */
export function lacksOf(
  audience: Audience,
  { answers, missing }: Collected<Pick<ValuesAnswer, 'lacking'>>,
  removed: readonly RemovedMachine[],
  range: ValuesQuestion['range'],
): Lack[] {
  const { nameOf, hasLeft, goneSinceMs, notAsked, replaced } = audience;
  const always = { fromMs: range.fromMs, toMs: Number.POSITIVE_INFINITY };
  return [
    ...missing.map(({ id, reason }) => ({
      ...always,
      name: nameOf(id),
      reason,
      ...(hasLeft(id) && { toMs: goneSinceMs(id) }),
    })),
    ...(notAsked === 0 ? [] : [{ ...always, name: '', reason: 'not-asked' }]),
    ...[...replaced, ...removed].map(({ name, untilMs }) => ({ ...always, name, reason: 'removed', toMs: untilMs })),
    ...[...answers].flatMap(([id, { lacking = [] }]) => lacking.map((steps) => lackOfSteps(nameOf(id), steps, range))),
  ];
}

export function periodOf(range: TimeRange): Pick<SeriesResponse, 'from' | 'to' | 'stepSeconds'> {
  return {
    from: new Date(range.fromMs).toISOString(),
    to: new Date(endOfRange(range)).toISOString(),
    stepSeconds: range.stepMs / 1_000,
  };
}

export function toJson(values: Float64Array): (number | null)[] {
  return Array.from(values, (value) => (Number.isNaN(value) ? null : decodeValue(encodeValue(value))));
}
