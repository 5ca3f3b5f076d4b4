import * as listedKinds from './record-kinds.js';
import type { RecordKind } from '@starling/telemetry/records/record-kind';

/** Every kind of record that a full node publishes and reads. */
export const recordKinds: readonly RecordKind[] = Object.values(listedKinds);
