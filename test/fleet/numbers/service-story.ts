/**
 * A story of services: programs and text files with a histogram, whose series appear late, and which stop, crash or vanish.
 * This file knows nothing of Starling. All times are seconds since the start of the story.
 */
import { Dice } from '../search/dice.ts';
import type { Period } from './story.ts';

/** The requests with one status. They are evenly spaced, and take each of `durations` in turn. */
export interface Requests {
  readonly status: string;
  /** The series exist from this time on. */
  readonly from: number;
  readonly perSecond: number;
  readonly durations: readonly number[];
}

export interface Source extends Period {
  /** The name of a program, or the label `file` of a text file's series. */
  readonly name: string;
  /** The service of a program, or the machine of a text file. */
  readonly place: { readonly service: string } | { readonly machine: string };
  /** After `stop`, Prometheus must have the last total. A text file stops together with its machine. */
  readonly end: 'stop' | 'crash' | 'removal';
  readonly requests: readonly Requests[];
  /** The finite upper bounds of the histogram's buckets. */
  readonly bounds: readonly number[];
  /** The number of series of the gauge `queue_length`. The highest number exceeds a snapshot. */
  readonly queues: number;
}

/** A period in which a node does not run, or runs and answers scrapes although it reaches no member. */
export interface Disturbance extends Period {
  readonly machine: string;
  readonly kind: 'stop' | 'cut';
}

export interface ServiceStory {
  readonly seed: number;
  readonly seconds: number;
  readonly scrapeSeconds: number;
  readonly machines: readonly string[];
  readonly disturbances: readonly Disturbance[];
  readonly sources: readonly Source[];
}

/** Every sum of these durations is exact. */
const durationSets = [
  [0.0625, 0.25, 2],
  [0.03125, 0.03125, 0.0625, 0.5],
  [0.5, 2, 2, 4],
] as const;
const boundSets = [
  [0.1, 1],
  [0.05, 0.3, 3],
] as const;
export const queuesBeyondSnapshot = 1_800;
const seconds = 480;

export function countAt(source: Source, { from, perSecond }: Requests, second: number): number {
  return Math.max(0, Math.floor(perSecond * (Math.min(second, source.to) - from)));
}

/** Returns the totals of one status by the ends of their series' names, such as `bucket{le="1"}`. */
export function totalsAt(source: Source, requests: Requests, second: number): Record<string, number> {
  const { durations } = requests;
  const count = countAt(source, requests, second);
  const counts = durations.map((duration, index) => ({
    duration,
    count: Math.ceil((count - index) / durations.length),
  }));
  const upTo = (bound: number): number => counts.reduce((sum, one) => sum + (one.duration <= bound ? one.count : 0), 0);
  return {
    ...Object.fromEntries(source.bounds.map((bound) => [`bucket{le="${bound}"}`, upTo(bound)])),
    'bucket{le="+Inf"}': count,
    sum: counts.reduce((sum, one) => sum + one.duration * one.count, 0),
    count,
  };
}

/** A length has many digits, so that it cannot be compressed, and would show any rounding. */
export function queueLength(queue: number): number {
  return Math.sqrt(queue + 2) / 7;
}

export function textAt(source: Source, second: number): string {
  const ofRequests = source.requests
    .filter(({ from }) => from <= second)
    .flatMap((requests) =>
      Object.entries(totalsAt(source, requests, second)).map(([part, total]) => {
        const [suffix, bound = '}'] = part.split('{');
        return `request_seconds_${suffix}{file="${source.name}",status="${requests.status}",${bound} ${total}`;
      }),
    );
  const ofQueues = Array.from(
    { length: source.queues },
    (_, queue) => `queue_length{file="${source.name}",queue="${queue}"} ${queueLength(queue)}`,
  );
  return ['# TYPE request_seconds histogram', ...ofRequests, '# TYPE queue_length gauge', ...ofQueues, ''].join('\n');
}

export function serviceStoryOf(seed: number): ServiceStory {
  const dice = new Dice(seed + 2e6);
  const sourceOf = (name: string, place: Source['place'], period: Period, end: Source['end']): Source => {
    const errorsFrom = period.from + dice.between(1, 200);
    const errors = { status: '500', from: errorsFrom, perSecond: 2, durations: dice.pick(durationSets) };
    const requests = [
      { status: '200', from: period.from, perSecond: dice.pick([4, 10]), durations: dice.pick(durationSets) },
      ...(errorsFrom < period.to ? [errors] : []),
    ];
    return { name, place, ...period, end, requests, bounds: dice.pick(boundSets), queues: dice.pick([1, 1, 1, 130]) };
  };
  const rollout = dice.pick([dice.between(60, 330), dice.between(330, 350)]);
  const overlap = dice.pick([dice.between(0, 20), dice.between(0, rollout - 5)]);
  const job = dice.between(20, 280);
  const fileEnd = dice.pick(['stop', 'removal'] as const);
  const filePeriod = { from: dice.between(5, 100), to: dice.pick([Infinity, dice.between(130, 350)]) };
  const file = sourceOf('backup', { machine: 'b' }, filePeriod, fileEnd);
  const sources = [
    sourceOf('shop-1', { service: 'shop' }, { from: 5, to: rollout }, dice.pick(['stop', 'stop', 'crash'] as const)),
    sourceOf('shop-2', { service: 'shop' }, { from: rollout - overlap, to: Infinity }, 'stop'),
    sourceOf('import', { service: 'import' }, { from: job, to: job + dice.pick([3, 10, 60]) }, 'stop'),
    dice.chance(0.03) ? { ...file, queues: queuesBeyondSnapshot } : file,
  ];
  const from = dice.between(60, 300);
  const passing = dice.pick<Disturbance[]>([
    [],
    [{ machine: 'b', kind: 'stop', from, to: from + 10 }],
    [{ machine: 'b', kind: 'cut', from, to: from + dice.pick([20, 100]) }],
  ]);
  const isStopped = fileEnd === 'stop' && file.to < Infinity;
  const disturbances: Disturbance[] = isStopped
    ? [{ machine: 'b', kind: 'stop', from: file.to, to: Infinity }]
    : passing;
  return { seed, seconds, scrapeSeconds: dice.pick([15, 15, 30]), machines: ['a', 'b'], disturbances, sources };
}
