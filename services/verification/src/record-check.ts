/** Checks the record of a node, and compares it with the status that a command has got. */
import type { NodeStatus } from '@starling/contract';
import type { RecordKind } from '@starling/telemetry/records';
import { passed, type Verification, verificationOf } from './checks.ts';
import { SignatureChecker, type SignatureCheckInput } from './signature-check.ts';
import { describeHistory, readHistory } from './signed-history.ts';
import { compareStatus, listRecords } from './status-check.ts';

export interface RecordCheckInput extends SignatureCheckInput {
  readonly nodeId: string;
  readonly cluster: string;
  /** The kinds of records that are named in the result, and compared with `status`. */
  readonly recordKinds: readonly RecordKind[];
  /** The node as a command got it: its labels and conditions are compared, but not its values. */
  readonly status?: NodeStatus;
}

/** Never throws: every error becomes a check that failed. */
export async function checkRecord(input: RecordCheckInput): Promise<Verification> {
  const { checks, bundles, certificate } = await new SignatureChecker(input.nodeId, input.cluster).check(input);
  const [newest] = bundles;
  if (newest === undefined) return verificationOf(checks, null, null);
  const history = readHistory(bundles);
  const allChecks = [
    ...checks,
    ...(input.status === undefined ? [] : compareStatus(bundles, input.status, input.recordKinds)),
    ...listRecords(bundles, input.recordKinds),
    ...(history === null ? [] : [passed('History', describeHistory(history))]),
  ];
  const { incarnation, sequence } = newest;
  return verificationOf(allChecks, certificate?.rootFingerprint ?? null, { incarnation, sequence }, history);
}
