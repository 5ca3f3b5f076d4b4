/** Derives from systemd's properties why a unit has ended (org.freedesktop.systemd1(5), systemd.service(5)). */
import { formatMetric } from '@starling/contract';
import type { UnitProperties } from './systemd.ts';

/** The value of `ExecMainCode` for a process that exited by itself. For other values, `ExecMainStatus` is a signal. */
const exitedCode = '1';

/** Returns when the unit last began to stop or ended, on the clock of `Host.monotonicMs`. */
export function endedAtMs({
  ActiveExitTimestampMonotonic = '0',
  InactiveEnterTimestampMonotonic = '0',
}: UnitProperties): number {
  return Math.max(Number(ActiveExitTimestampMonotonic), Number(InactiveEnterTimestampMonotonic)) / 1_000;
}

export function memoryLimitOf({ MemoryMax }: UnitProperties): number | null {
  // Old versions of systemd print "no limit" as 2^64 - 1.
  return Number(MemoryMax) < 2 ** 60 ? Number(MemoryMax) : null;
}

export function formatLimit(bytes: number): string {
  const { number, unit } = formatMetric(bytes, 'By', '');
  return `${number.replace(/\.0+$/, '')} ${unit}`;
}

/**
 * Returns systemd's result as a clause such as `result: exit-code, status 3`, and as the facts `result` and `figure`.
 * Returns undefined if systemd states no result.
 */
export function describeResult(
  unit: UnitProperties,
): { readonly text: string; readonly facts: Readonly<Record<string, string>> } | undefined {
  const { Result: result, ExecMainCode, ExecMainStatus = '0' } = unit;
  if (result === undefined) return undefined;
  const withFigure = (clause: string, figure = clause): ReturnType<typeof describeResult> => ({
    text: `result: ${result}, ${clause}`,
    facts: { result, figure },
  });
  const limitBytes = memoryLimitOf(unit);
  if (result === 'oom-kill' && limitBytes !== null) return withFigure(`memory limit ${formatLimit(limitBytes)}`);
  if (ExecMainStatus === '0' || !['exit-code', 'signal', 'core-dump'].includes(result))
    return { text: `result: ${result}`, facts: { result } };
  return ExecMainCode === exitedCode
    ? withFigure(`status ${ExecMainStatus}`, `exit code ${ExecMainStatus}`)
    : withFigure(`signal ${ExecMainStatus}`);
}
