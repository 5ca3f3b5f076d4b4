/** The kinds of records whose formats this package defines. A node with telemetry only decodes these kinds. */
import { monthKind, yearKind } from './past/format/long-recap.ts';
import { recapKind } from './past/format/recap.ts';
import { recapDetailKind } from './past/format/recap-detail.ts';
import { incrementKind } from './past/format/increment.ts';
import { ephemeralKind } from './members/ephemeral/record.ts';
import { revocationsAppliedKind, revocationsKind } from './members/revocations/record.ts';
import { seedsKind } from './members/seeds/record.ts';
import { signOutsKind } from './records/sign-outs.ts';
import { blindSpotsKind } from './records/blind-spots.ts';
import { conditionsKind } from './records/conditions.ts';
import type { RecordKind } from './records/record-kind.ts';
import { restartsKind } from './records/restarts.ts';
import { traceKind } from './traces/record.ts';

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
