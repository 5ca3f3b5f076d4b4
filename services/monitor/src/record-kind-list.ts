import * as listedKinds from './record-kinds.js';
import type { RecordKind } from './records/record-kind.js';

/** Every kind of record that a full node publishes and reads. */
export const recordKinds: readonly RecordKind[] = Object.values(listedKinds);
