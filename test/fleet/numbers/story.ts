/**
 * A story of true numbers: gauges and counters that begin, change, pause and end, on machines that come and go. This file knows
 * nothing of Starling, so any player can stage a story. All times are seconds since the start of the story.
 */
import { Dice } from '../search/dice.ts';

export interface Period {
  readonly from: number;
  /** Infinity if the period outlasts the story. */
  readonly to: number;
}

/** A period in which a series exists with one value. */
export interface Piece extends Period {
  /** The value of a gauge, or the increase of a counter per second. */
  readonly value: number;
  /** The total of a counter at the start of the piece. */
  readonly total: number;
}

export const metrics = {
  stock_items: { source: 'file', type: 'gauge', values: [20, 200, 731.25, 1_234_567.891] },
  jobs_total: { source: 'file', type: 'counter', values: [2, 5, 40] },
  queue_length: { source: 'replica', type: 'gauge', values: [60, 60, 150] },
  orders_total: { source: 'replica', type: 'counter', values: [4, 6, 30] },
  'system.filesystem.utilization': { source: 'disk', type: 'gauge', values: [0.125, 0.25, 0.5] },
  'system.network.io': { source: 'interface', type: 'counter', values: [2e5, 5e5, 3e6] },
} as const;

export type MetricName = keyof typeof metrics;

export interface TrueSeries {
  readonly metric: MetricName;
  readonly machine: string;
  /** The name of the text file, the replica or the device. A replica has one gauge and one counter. */
  readonly owner: string;
  readonly pieces: readonly Piece[];
}

/** A period in which a node does not run. In `power-cut`, `shutdown` and `not-joined`, its machine is off too. */
export interface Outage extends Period {
  readonly machine: string;
  readonly kind: 'stop' | 'crash' | 'power-cut' | 'shutdown' | 'not-joined';
}

export interface Story {
  readonly seed: number;
  /** The time of day at which the story begins, in seconds. Many stories cross a half hour or midnight. */
  readonly startOfDay: number;
  readonly seconds: number;
  readonly machines: readonly string[];
  readonly outages: readonly Outage[];
  readonly series: readonly TrueSeries[];
}

const seconds = 600;
const daySeconds = 86_400;

export function isMachineOff({ kind }: Outage): boolean {
  return kind !== 'stop' && kind !== 'crash';
}

export function pieceAt({ pieces }: TrueSeries, second: number): Piece | undefined {
  return pieces.find(({ from, to }) => from <= second && second < to);
}

/** Returns the value of a gauge or the total of a counter, or undefined while the series does not exist. */
export function readingAt(series: TrueSeries, second: number): number | undefined {
  const piece = pieceAt(series, second);
  if (piece === undefined || metrics[series.metric].type === 'gauge') return piece?.value;
  return Math.floor(piece.total + piece.value * (second - piece.from));
}

/** Returns the text of a file or of a replica's page, which is empty while none of its series exists. */
export function pageAt(series: readonly TrueSeries[], second: number): string {
  const lines = series.map((one) => {
    const { source, type } = metrics[one.metric];
    const labels = source === 'file' ? `{file="${one.owner}"}` : '';
    const value = readingAt(one, second);
    return value === undefined ? '' : `# TYPE ${one.metric} ${type}\n${one.metric}${labels} ${value}\n`;
  });
  return lines.join('');
}

export function storyOf(seed: number): Story {
  const dice = new Dice(seed);
  const machines = ['a', 'b', ...(dice.chance(0.2) ? ['c'] : [])];
  const boundary = dice.pick([daySeconds, 1_800 * dice.between(1, 47), dice.between(seconds, daySeconds)]);
  const outages = machines.flatMap((machine) => outagesOf(dice, machine));
  const writer = new SeriesWriter(dice, machines, outages);
  for (const metric of ['stock_items', 'jobs_total', 'system.filesystem.utilization'] as const)
    for (let count = dice.between(1, 2); count > 0; count--) writer.addMoving([metric]);
  for (let count = dice.between(1, 3); count > 0; count--) writer.addMoving(['queue_length', 'orders_total']);
  for (const machine of machines) writer.addInterfaces(machine);
  return { seed, startOfDay: boundary - dice.between(0, seconds), seconds, machines, outages, series: writer.series };
}

/** Machine a returns from each outage, so that somebody can be asked at the end. Machine c joins late. */
function outagesOf(dice: Dice, machine: string): Outage[] {
  const outages: Outage[] =
    machine === 'c' ? [{ machine, kind: 'not-joined', from: 0, to: dice.between(60, 400) }] : [];
  while (dice.chance(0.45)) {
    const from = (outages.at(-1)?.to ?? 0) + dice.between(40, 350);
    const to = machine !== 'a' && dice.chance(0.2) ? Infinity : from + dice.pick([8, 20, 70, 150]);
    if (from > seconds - 60 || (to > seconds - 30 && to < Infinity)) break;
    outages.push({ machine, kind: dice.pick(['stop', 'crash', 'power-cut', 'shutdown'] as const), from, to });
  }
  return outages;
}

class SeriesWriter {
  readonly series: TrueSeries[] = [];
  readonly #dice: Dice;
  readonly #machines: readonly string[];
  readonly #outages: readonly Outage[];
  #owners = 0;

  constructor(dice: Dice, machines: readonly string[], outages: readonly Outage[]) {
    this.#dice = dice;
    this.#machines = machines;
    this.#outages = outages;
  }

  /** Adds a file, a disk or a replica. When it ends, it may continue on any machine, at once or after a pause. */
  addMoving(names: readonly [MetricName, ...MetricName[]]): void {
    const dice = this.#dice;
    const { source } = metrics[names[0]];
    let owner = this.#newOwner(source);
    for (let from = dice.pick([0, 0, dice.between(30, seconds - 60)]); from < seconds;) {
      const machine = dice.pick(this.#machines);
      const end = from + dice.between(60, 2 * seconds);
      const to = end < seconds ? end : Infinity;
      for (const period of this.#poweredParts(machine, { from, to })) {
        if (source === 'replica') owner = this.#newOwner(source);
        for (const metric of names) this.#add({ metric, machine, owner }, period);
      }
      from = to + dice.pick([0, 0, dice.between(60, 200), Infinity]);
    }
  }

  /** Adds a lasting interface, and perhaps a second interface that is plugged in with a large total. */
  addInterfaces(machine: string): void {
    const dice = this.#dice;
    const from = dice.between(30, seconds);
    const periods = [
      { from: 0, to: Infinity },
      ...(dice.chance(0.4) ? [{ from, to: from + dice.between(60, 300) }] : []),
    ];
    for (const [index, wanted] of periods.entries())
      for (const period of this.#poweredParts(machine, wanted))
        this.#add({ metric: 'system.network.io', machine, owner: `eth${index}` }, period);
  }

  #newOwner(source: string): string {
    return `${source}${++this.#owners}`;
  }

  #poweredParts(machine: string, whole: Period): Period[] {
    const off = this.#outages.filter((outage) => outage.machine === machine && isMachineOff(outage));
    return [0, ...off.map(({ to }) => to)]
      .map((from, index) => ({
        from: Math.max(from, whole.from),
        to: Math.min(off[index]?.from ?? Infinity, whole.to),
      }))
      .filter(({ from, to }) => from < to);
  }

  /** The value may change once. The program behind a counter may restart then, which resets its total. */
  #add(identity: Omit<TrueSeries, 'pieces'>, { from, to }: Period): void {
    const dice = this.#dice;
    const { values, source } = metrics[identity.metric];
    const isOld = from === 0 || source === 'interface';
    const first = { from, to, value: dice.pick<number>(values), total: isOld ? 5e6 * dice.between(1, 900) : 0 };
    const change = from + dice.between(60, 2 * seconds);
    const total = source !== 'interface' && dice.chance(0.4) ? 0 : first.total + first.value * (change - from);
    const second = { from: change, to, value: dice.pick<number>(values), total };
    const pieces = change < Math.min(to - 30, seconds) ? [{ ...first, to: change }, second] : [first];
    const index = this.series.findIndex(
      ({ metric, machine, owner }) =>
        metric === identity.metric && machine === identity.machine && owner === identity.owner,
    );
    if (index === -1) this.series.push({ ...identity, pieces });
    else this.series[index] = { ...identity, pieces: [...(this.series[index]?.pieces ?? []), ...pieces] };
  }
}
