/** Compares what Prometheus would hold with a service story: each series once, true, in time, evenly rising, and to its end. */
import { judgeServiceCharts } from './judge-service-charts.ts';
import type { HeldSample, Round, ServiceTranscript } from './play-services.ts';
import { queueLength, type Requests, type ServiceStory, type Source, totalsAt } from './service-story.ts';
import type { Period } from './story.ts';
import { overlaps } from './truth.ts';

/** A snapshot is served 2 s after its reading. A new program needs some seconds to join, and a file is read every 15 s. */
const delays = { served: 3, joining: 10, file: 18 } as const;
/** For how long the last totals are surely served. */
const lastSeconds = 115;
/** A node has all members again within this time after a disturbance. */
const recoverySeconds = 75;
const rate = { windowSeconds: 300, tolerance: 0.05 } as const;

interface Counter {
  readonly source: Source;
  readonly requests: Requests;
  readonly totalAt: (second: number) => number;
  /** The samples of each round. There should be at most one. */
  readonly held: readonly { readonly round: Round; readonly samples: readonly HeldSample[] }[];
}

export function judgeServices(story: ServiceStory, { rounds, charts }: ServiceTranscript): string[] {
  return [...judgeRounds(story, rounds), ...judgeServiceCharts(story, charts)];
}

function judgeRounds(story: ServiceStory, rounds: readonly Round[]): string[] {
  return story.sources.flatMap((source) => {
    const own = rounds.map((round) => ({
      round,
      samples: round.samples.filter(({ labels }) => (labels['file'] ?? labels['node']) === source.name),
    }));
    const ofCounters = source.requests.flatMap((requests) =>
      Object.keys(totalsAt(source, requests, 0)).flatMap((part) => {
        const isOfCounter = ({ name, labels }: HeldSample): boolean =>
          labels['status'] === requests.status &&
          `${name}${labels['le'] === undefined ? '' : `{le="${labels['le']}"}`}` === `request_seconds_${part}`;
        const counter: Counter = {
          source,
          requests,
          totalAt: (second) => totalsAt(source, requests, second)[part] ?? 0,
          held: own.map(({ round, samples }) => ({ round, samples: samples.filter(isOfCounter) })),
        };
        const faults = [findWrongIdentity, findWrongTotal, findLateTotal, findLostEnd, findWrongRate].flatMap(
          (find) => find(story, counter) ?? [],
        );
        return faults.map((fault) => `${part} of the status ${requests.status} ${fault}`);
      }),
    );
    const ofQueues = own.flatMap(({ round, samples }) => findWrongQueues(story, source, round, samples) ?? []);
    return [...ofCounters, ...ofQueues].map((fault) => `service ${source.name}: ${fault}`);
  });
}

function pointsOf({ held }: Counter): { readonly second: number; readonly value: number }[] {
  return held.flatMap(({ round, samples }) => samples.map(({ value }) => ({ second: round.second, value })));
}

/** Returns the greatest age of a served value. */
function ageOf({ scrapeSeconds }: ServiceStory, { place }: Source): number {
  return scrapeSeconds + delays.served + ('machine' in place ? delays.file : 0);
}

/** Returns true if one of the machines, or the machine of the source, may lack snapshots in the period. */
function isDisturbed(story: ServiceStory, { place }: Source, period: Period, machines = story.machines): boolean {
  return story.disturbances.some(
    ({ machine, from, to }) =>
      (machines.includes(machine) || 'machine' in place) &&
      to < Infinity &&
      overlaps({ from, to: to + recoverySeconds }, period),
  );
}

function findWrongIdentity(_: ServiceStory, { source, held }: Counter): string | undefined {
  const twice = held.find(({ samples }) => samples.length > 1);
  if (twice !== undefined) return `arrives ${twice.samples.length} times at ${twice.round.second} s`;
  const all = held.flatMap(({ samples }) => samples.map(({ labels }) => labels));
  if (new Set(all.map((labels) => JSON.stringify(labels))).size > 1) return 'changes its labels';
  const service = 'service' in source.place ? source.place.service : undefined;
  return all.every((labels) => labels['service'] === service) ? undefined : `lacks the service ${service}`;
}

function findWrongTotal(_: ServiceStory, counter: Counter): string | undefined {
  const points = pointsOf(counter);
  const early = points.find(({ second, value }) => value > counter.totalAt(second));
  if (early !== undefined) return `is ${early.value} at ${early.second} s, above its true total`;
  const fallen = points.find(({ value }, index) => value < (points[index - 1]?.value ?? 0));
  return fallen && `falls to ${fallen.value} at ${fallen.second} s`;
}

function findLateTotal(story: ServiceStory, { source, requests, totalAt, held }: Counter): string | undefined {
  const age = ageOf(story, source);
  const late = held.find(({ round: { second, server }, samples }) => {
    if (second < requests.from + age + delays.joining || second >= source.to) return false;
    if (isDisturbed(story, source, { from: second - age, to: second }, [server])) return false;
    return (samples[0]?.value ?? -1) < totalAt(second - age);
  });
  return late && `is ${late.samples[0]?.value} at ${late.round.second} s, for a true ${totalAt(late.round.second)}`;
}

function findLostEnd(story: ServiceStory, counter: Counter): string | undefined {
  const { source, totalAt, held } = counter;
  const { to, end } = source;
  const last = pointsOf(counter).at(-1)?.value ?? 0;
  const age = ageOf(story, source);
  const isServed = ({ round: { second, server } }: Counter['held'][number]): boolean =>
    second > to + delays.joining &&
    second < to + lastSeconds &&
    !isDisturbed(story, source, { from: to - age, to: second }, [server]);
  const isSure = end === 'stop' ? held.some(isServed) : !isDisturbed(story, source, { from: to - age, to: to + age });
  if (to === Infinity || !isSure || last >= totalAt(end === 'stop' ? to : to - age)) return undefined;
  return `ends at ${last} after a ${end}, for a true ${totalAt(to)}`;
}

/** A bucket rises in steps, which adds a little to the tolerance. */
function findWrongRate(story: ServiceStory, counter: Counter): string | undefined {
  const { source, requests, totalAt } = counter;
  const points = pointsOf(counter);
  for (const first of points.filter(({ second }) => second > requests.from + 2 * ageOf(story, source))) {
    const last = points.find(({ second }) => Math.abs(second - first.second - rate.windowSeconds) < 1);
    if (last === undefined || last.second >= source.to) continue;
    if (isDisturbed(story, source, { from: first.second, to: last.second })) continue;
    const share = (last.value - first.value) / (totalAt(last.second) - totalAt(first.second));
    if (Math.abs(share - 1) > rate.tolerance + 0.005) return `rises by ${share} of the truth from ${first.second} s on`;
  }
  return undefined;
}

function findWrongQueues(
  story: ServiceStory,
  source: Source,
  round: Round,
  all: readonly HeldSample[],
): string | undefined {
  const { second, server } = round;
  const samples = all.filter(({ name }) => name === 'queue_length');
  const wrong = samples.find(({ labels, value }) => value !== queueLength(Number(labels['queue'])));
  if (wrong !== undefined) return `the queue ${wrong.labels['queue']} has the length ${wrong.value}`;
  const age = ageOf(story, source);
  const isDue = second > source.from + age + delays.joining && second < source.to;
  const isSure = isDue && !isDisturbed(story, source, { from: second - age, to: second }, [server]);
  const allowed = isSure ? [source.queues] : second > source.to + age ? [0] : [0, source.queues];
  return allowed.includes(samples.length)
    ? undefined
    : `${samples.length} of ${source.queues} queues arrive at ${second} s`;
}
