export type { BundleNumber, Check, SignedHistory, Verification } from './checks.js';
export { checkRecord, type RecordCheckInput } from './record-check.js';
export { type Curve, type CurveVerdict, SignedCurves } from './curve-check.js';
export { type CheckedSignatures, SignatureChecker, type SignedBundle } from './signature-check.js';
export { describeHistory, historyKeyOf, readHistory } from './signed-history.js';
export {
  type AlteredText,
  type AlteredValue,
  keyOfMetric,
  type Measurement,
  SignedMember,
  type SignedState,
} from './signed-member.js';
