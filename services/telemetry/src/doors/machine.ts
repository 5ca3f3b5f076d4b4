/** Reads the files of a machine, and measures it: the collectors, users' metrics and the sampler. */
export { ClockSteps } from '../machine/clock-steps.ts';
export { ifUnread, isAbsence, NoAnswerError, orUnknown, ReadError, reasonOf } from '../machine/errors.ts';
export {
  fieldOf,
  type Files,
  known,
  openFiles,
  type Result,
  unknown,
  type Unknown,
  unknownIfUnread,
} from '../machine/files.ts';
export type { FileStatus, OpenFile, PathStatus } from '../machine/host.ts';
export { type Mount, parseFstab, parseMounts } from '../machine/mount-table.ts';
export { withOwnAddress } from '../machine/own-address.ts';
export {
  type DiskCounts,
  parseCpuSeconds,
  parseDisks,
  parseInterfaces,
  parseMemory,
  parseTcpCounters,
} from '../machine/proc.ts';
export { consumerSettings } from '../machine/settings.ts';
export { openSystemHost } from '../machine/system-host.ts';
export { applicationSource, isOfApplication } from '../measuring/application-source.ts';
export { Increase, Total } from '../measuring/increase.ts';
export { askMountHelper } from '../measuring/mount-helper.ts';
export { NewCounters } from '../measuring/new-counters.ts';
export { askOwnMounts, type NoteUnread } from '../measuring/own-mounts.ts';
export type { PrometheusSeries } from '../measuring/prometheus-text.ts';
export type { OriginalSeries, RankedReading } from '../measuring/reading.ts';
export { replicaCollectors } from '../measuring/replica-collectors.ts';
export { Sampler } from '../measuring/sampler.ts';
export { type SingleBuckets, singleBucketsOf } from '../measuring/single-buckets.ts';
export { openTelemetry, readCollectorNames, type Telemetry } from '../measuring/telemetry.ts';
export { UntypedCounters } from '../measuring/untyped-counters.ts';
export { defineMetric, userMetricCollector, type UserMetricSources } from '../measuring/user-metrics.ts';
export { openPage, type TextLimits, TextReader, watchTextFiles, withoutQuery } from '../measuring/user-sources.ts';
export { WholeReadings } from '../measuring/whole-readings.ts';
export { MachineSnapshot } from '../snapshots/machine-snapshot.ts';
