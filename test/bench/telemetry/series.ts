/** The series of a measured program: gauges that all change with each measurement, and a histogram of requests. */

/** The value of this gauge is the time of its measurement, which tells a reader whether the program's numbers are fresh. */
export const clockName = 'bench_clock_milliseconds';
/** Matches the names of all series of a program. */
export const namePattern = 'bench_.+|http_request_duration_seconds_.+';

const leastGauges = 128;
const gaugesOfMetric = 8;
/** `addRequestHistogram` has 14 series for each of four statuses. */
const seriesOfRoute = 56;

export interface GaugeSeries {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly read: () => number;
}

/** Returns the gauges, and the number of routes in the histogram, which make this many series together. */
export function planSeries(count: number): { gauges: GaugeSeries[]; routes: number } {
  const routes = Math.max(0, Math.floor((count - leastGauges) / seriesOfRoute));
  const gauges = Array.from({ length: count - routes * seriesOfRoute - 1 }, (_, i) => {
    const level = 100 * 10 ** (4 * Math.random());
    return {
      name: `bench_queue_${Math.floor(i / gaugesOfMetric)}_length`,
      labels: { shard: String(i % gaugesOfMetric) },
      read: () => Math.round(level * (1 + Math.random() / 10)),
    };
  });
  return { gauges: [{ name: clockName, labels: {}, read: Date.now }, ...gauges], routes };
}
