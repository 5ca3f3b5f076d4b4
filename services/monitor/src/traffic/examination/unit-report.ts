/** Makes the report on one service from what the examiner has read about the service. All functions are pure. */
import { areUnusual, type Gap, type ServiceReport, type Wait } from '../common/service-reports.ts';
import type { LogReport } from './log-report.ts';
import type { Sight } from './sampler.ts';
import type { Connection } from './sockets.ts';
import type { UnusualWait } from './waits.ts';

/** The first samples of an examination take this long. */
const firstLookMs = 30_000;
const abandonedAfterMs = 45_000;

export interface Examination {
  /** The Unix time at which the examination of the unit began. */
  readonly startedAtMs: number;
  /** The Unix time at which the symptom began that the examination serves. */
  readonly symptomAtMs: number;
  /**
   * The Unix time at which the outage returned, if an earlier outage has just ended; otherwise 0. No sign is dated earlier,
   * although the last requests of the earlier outage may still wait.
   */
  readonly returnedAtMs: number;
}

export interface UnitSample {
  readonly unit: string;
  readonly state: ServiceReport['state'];
  readonly nowMs: number;
  /** Undefined if the unit lies below no symptom, and is only suspected of being stuck or frozen. */
  readonly examination: Examination | undefined;
  readonly waits: readonly UnusualWait[];
  readonly sight: Sight;
  readonly log: LogReport;
  /** A broker waits for its workers, which are its clients, so neither the broker nor its callers can be blamed for a wait. */
  readonly mayBeBroker: boolean;
  readonly isGroupUnreadable: boolean;
  /** True if the unit stands for the unnamed programs, and also for a server whose port the graph links to no unit yet. */
  readonly hasUnlinkedPort: boolean;
  /** True if the unit may have clients that the rule for stalled ports does not notice. */
  readonly hasUnseenClients: boolean;
}

export function reportOnUnit(sample: UnitSample, previous: ServiceReport | undefined): ServiceReport {
  const { unit, state, nowMs, log, hasUnseenClients } = sample;
  const { calledPorts, lostPorts, unixClients } = sample.sight;
  const sinceMs = startOfFault(sample, previous);
  const gaps = listGaps(sample);
  return {
    unit,
    state,
    sinceMs,
    isAbandoned: state === 'frozen' && hasUnseenClients && nowMs - sinceMs >= abandonedAfterMs,
    waits: listWaits(sample, 'client', previous?.waits),
    holds: listWaits(sample, 'server', previous?.holds),
    ...log,
    ...(gaps.length > 0 && { gaps }),
    ...(calledPorts.length > 0 && { calledPorts }),
    ...(lostPorts.length > 0 && state === 'running' && { lostPorts }),
    ...(unixClients !== undefined && { unixClients }),
  };
}

/** Returns true if a report is worth publishing although its unit lies below no symptom. */
export function isAlarming({ state, waits, unixClients }: ServiceReport): boolean {
  return areUnusual(unixClients) || state === 'frozen' || waits.some(({ isStuck }) => isStuck);
}

/** Returns the Unix time since which the unit is frozen or crowded, or logs new errors; otherwise 0. */
function startOfFault(sample: UnitSample, previous: ServiceReport | undefined): number {
  const { state, sight, log, nowMs } = sample;
  const hasBegun = state === 'frozen' || sight.unixClients === 'crowded' || log.errors.length > 0;
  if (!hasBegun) return 0;
  const sinceMs = (previous?.state === state && previous.sinceMs) || startOfSign(sample, nowMs);
  return Math.max(sinceMs, sample.examination?.returnedAtMs ?? 0);
}

/** An examination begins after its symptom, so a sign that its first samples show is as old as that symptom. */
function startOfSign({ examination, nowMs }: UnitSample, seenSinceMs: number): number {
  const { startedAtMs = 0, symptomAtMs = nowMs } = examination ?? {};
  return nowMs - startedAtMs <= firstLookMs ? Math.min(seenSinceMs, symptomAtMs) : seenSinceMs;
}

function listWaits(sample: UnitSample, side: Connection['side'], reported: readonly Wait[] = []): Wait[] {
  const { returnedAtMs = 0 } = sample.examination ?? {};
  return sample.waits
    .filter((wait) => wait.side === side)
    .map(({ port, longestMs, isStuck, sinceMs }) => ({
      port,
      longestMs,
      isStuck,
      sinceMs: Math.max(
        returnedAtMs,
        reported.find((wait) => wait.port === port)?.sinceMs ?? startOfSign(sample, sinceMs),
      ),
    }));
}

function listGaps({ state, sight, log, mayBeBroker, isGroupUnreadable, hasUnlinkedPort }: UnitSample): Gap[] {
  const gaps: Gap[] = [...(log.gaps ?? [])];
  const waitsGap = mayBeBroker ? 'it may pass requests on to one of its clients' : sight.gap;
  if (waitsGap !== null && state === 'running') gaps.unshift({ part: 'waits', reason: waitsGap });
  if (isGroupUnreadable) gaps.push({ part: 'state', reason: 'the control groups cannot be read' });
  if (hasUnlinkedPort) gaps.push({ part: 'state', reason: 'the unit of its port is not published' });
  return gaps;
}
