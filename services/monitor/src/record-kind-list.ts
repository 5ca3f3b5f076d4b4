import type { RecordKind } from '@starling/telemetry/records';
import { telemetryKinds } from '@starling/telemetry/kinds';
import * as monitorKinds from './record-kinds.ts';

/** Every kind of record that a full node publishes and reads, sorted by name. */
export const recordKinds: readonly RecordKind[] = [...telemetryKinds, ...Object.values(monitorKinds)].sort((a, b) =>
  a.name < b.name ? -1 : 1,
);
