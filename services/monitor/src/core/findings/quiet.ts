/**
 * The only place that makes a finding non-alerting, which the linter enforces. So each finding that sends no message
 * names its reasons, which the table in `services/monitor/src/api/quiet-reasons.ts` explains.
 */
import type { Finding, QuietReasonName } from '@starling/monitor/api';

/** Whether a finding sends no message, and why. */
export type Quiet = Readonly<Pick<Finding, 'isQuiet' | 'quietReasons'>>;

/** Says of each reason whether it holds. */
export type QuietConditions = Readonly<Partial<Record<QuietReasonName, boolean>>>;

/**
 * Returns the fields for a new draft or a kind of finding, which is non-alerting if any reason holds:
 *
 *     ...quietIf({ 'never-worked': state === 'down', 'workloads-only-shown': !isNotifying })
 */
export function quietIf(conditions: QuietConditions): Required<Quiet> {
  const quietReasons = Object.entries(conditions).flatMap(([name, holds]) => (holds ? name : []));
  return { isQuiet: quietReasons.length > 0, quietReasons };
}

/** Adds the reasons that hold to the reasons that a finding or draft already has. */
export function withQuietIf<Value extends Quiet>(finding: Value, conditions: QuietConditions): Value {
  const added = quietIf(conditions);
  if (!added.isQuiet) return finding;
  return { ...finding, ...added, quietReasons: [...new Set([...(finding.quietReasons ?? []), ...added.quietReasons])] };
}

/** Removes one reason. The finding alerts if it has no other reason. */
export function withoutQuietReason(finding: Finding, name: QuietReasonName): Finding {
  const { isQuiet: _, quietReasons = [], ...alerting } = finding;
  if (!quietReasons.includes(name)) return finding;
  const others = quietReasons.filter((other) => other !== name);
  return others.length === 0 ? alerting : { ...finding, quietReasons: others };
}

/** Copies the fields from a kind or a draft. An alerting finding has neither field. */
export function quietOf({ isQuiet, quietReasons }: Quiet): Quiet {
  return isQuiet === true ? { isQuiet, ...(quietReasons && { quietReasons }) } : {};
}
