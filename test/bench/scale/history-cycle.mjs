/** What a node with a full day of history publishes at rest, taken from the publisher of the feature. */
import { mainMetrics } from '@starling/contract';
import { recapKind, recapSteps } from '@starling/telemetry/kinds';
import { HistoryPublisher } from '../../../services/telemetry/src/past/signed/history-publisher.ts';

const stepMs = 1_000 * recapSteps.hour.seconds;
const ratio = recapSteps.day.seconds / recapSteps.hour.seconds;

/** One scheduled recap, and the increments until the next one. `atMs` counts from the recap. */
export function historyCycle(metrics, nodeCount) {
  // The values are steady. A value near zero would add a precise copy of its series, which is a record without `endMs`.
  const noise = ({ max }) => Array.from({ length: max }, () => 0.5 + Math.random() / 2);
  const { hour, day } = recapSteps;
  const series = metrics.map((metric) => ({ metric, hour: noise(hour), day: noise(day), dayMaxima: noise(day) }));
  const startMs = Date.now();
  const published = [];
  const recapsAt = [];
  const publish = (kind, value) => {
    if (kind.isEmpty?.(value)) return;
    if (kind === recapKind) recapsAt.push(published.length);
    published.push({ kind, value });
  };
  const publisher = new HistoryPublisher({ publish, phase: 0 });
  // The first recap is that of the start.
  for (let step = 0; recapsAt.length < 3; step++) {
    const recap = { endMs: startMs + step * stepMs, lag: step % ratio, series };
    publisher.update({ step, recap, essential: new Set(mainMetrics), nodeCount });
  }
  const cycle = published.slice(recapsAt[1], recapsAt[2] + 1);
  // The detail of a recap has no time of its own.
  const timeOf = ({ value }) => value.endMs ?? value.recapEndMs;
  const records = cycle.map((record) => ({ ...record, atMs: timeOf(record) - timeOf(cycle[0]) }));
  return { periodMs: records.pop().atMs, records };
}

/** The record of a cycle that began at `beganMs`. */
export function recordAt({ kind, value, atMs }, beganMs) {
  return { kind: kind.number, payload: kind.encode({ ...value, recapEndMs: beganMs, endMs: beganMs + atMs }) };
}
