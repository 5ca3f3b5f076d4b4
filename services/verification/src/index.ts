export type { BundleNumber, Check, SignedHistory, Verification } from './checks.ts';
export { checkRecord, type RecordCheckInput } from './record-check.ts';
export { type Curve, type CurveVerdict, SignedCurves } from './curve-check.ts';
export { type CheckedSignatures, SignatureChecker, type SignedBundle } from './signature-check.ts';
export { describeHistory, historyKeyOf, readHistory } from './signed-history.ts';
export {
  type AlteredText,
  type AlteredValue,
  keyOfMetric,
  type Measurement,
  SignedMember,
  type SignedState,
} from './signed-member.ts';
