/** The kinds of records whose formats this package defines. A node with telemetry only decodes these kinds. */
import { monthKind, yearKind } from './history/format/long-recap.js';
import { recapKind } from './history/format/recap.js';
import { recapDetailKind } from './history/format/recap-detail.js';
import { incrementKind } from './history/increment.js';
import { ephemeralKind } from './members/ephemeral/record.js';
import { revocationsAppliedKind, revocationsKind } from './members/revocations/record.js';
import { seedsKind } from './members/seeds/record.js';
import { signOutsKind } from './members/sign-outs/record.js';
import { blindSpotsKind } from './records/blind-spots.js';
import { conditionsKind } from './records/conditions.js';
import type { RecordKind } from './records/record-kind.js';
import { restartsKind } from './records/restarts.js';
import { traceKind } from './traces/record.js';

export const telemetryKinds: readonly RecordKind[] = [
  blindSpotsKind,
  conditionsKind,
  ephemeralKind,
  incrementKind,
  monthKind,
  recapDetailKind,
  recapKind,
  restartsKind,
  revocationsAppliedKind,
  revocationsKind,
  seedsKind,
  signOutsKind,
  traceKind,
  yearKind,
];
