/** The formats of the history and the signed settings, and the list of kinds. This door runs in a browser. */
export { longKinds } from '../past/format/long-recap.ts';
export {
  decodeRecap,
  datedCrashId,
  type Incident,
  type Recap,
  recapKind,
  type RecapSeries,
  recapSteps,
} from '../past/format/recap.ts';
export { continueRecap, incrementKind } from '../past/format/increment.ts';
export {
  decodeRevocations,
  encodeRevocations,
  mergeRevocations,
  type Revocation,
  revocationsIn,
  revocationsKind,
  subjectOfRevocation,
} from '../members/revocations/record.ts';
export { type SeedList, seedListCodec, seedListLimits, seedsEntryKey, seedsKind } from '../members/seeds/record.ts';
export { signOutsKind } from '../records/sign-outs.ts';
export { telemetryKinds } from '../telemetry-kinds.ts';
