/** The line that says what is watched begins with CPU, memory and disks. That is true only while their collectors work. */
import type { GapReasonName } from '@starling/monitor/api';
import { coreSubjects } from '../../records/gap-subjects.ts';
import type { Reading } from '@starling/telemetry/feature';

/** Returns for each of the three subjects why it is not measured, or null. */
export function coreObstacles(
  readings: readonly Reading[],
): [subject: string, reason: string | null, name: GapReasonName][] {
  const troubled = readings.filter(
    ({ metric: { name, attributes }, value }) =>
      value === 1 &&
      attributes['kind'] === 'collector' &&
      (name === 'starling.source.unmeasured' || name === 'starling.source.failed'),
  );
  return Object.entries(coreSubjects).map(([collector, subject]) => {
    const reading = troubled.find(({ metric }) => metric.attributes['source'] === collector);
    const reason = reading === undefined ? null : (reading.metric.attributes['reason'] ?? 'its collector fails');
    return [subject, reason, reading?.metric.name === 'starling.source.failed' ? 'unavailable' : 'not-measured'];
  });
}
