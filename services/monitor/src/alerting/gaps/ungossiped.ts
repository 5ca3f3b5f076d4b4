/** Tells `starling doctor` which series of text files and exporters the gossip leaves out. */
import type { FeatureContext, Reading } from '@starling/telemetry/feature';
import { droppedUserSeries, type Omission } from '@starling/telemetry/machine';
import { noteBlindSpot } from '@starling/telemetry/records';

const subjects: Readonly<Record<Omission['cause'], string>> = {
  room: 'gossip of custom series beyond its limit',
  name: 'gossip of series with long or odd labels',
  value: 'gossip of NaN, infinite, huge or tiny values',
  detail: 'gossip of buckets and creation times',
};

/** @param readings a complete measurement, in which the count of dropped series has the texts as its facts */
export function noteUngossiped(owner: Pick<FeatureContext, 'blindSpots'>, readings: readonly Reading[]): void {
  const texts = readings.find(({ metric }) => metric === droppedUserSeries)?.facts ?? {};
  for (const [cause, subject] of Object.entries(subjects))
    noteBlindSpot(owner, subject, texts[cause] ?? null, 'not-gossiped');
}
