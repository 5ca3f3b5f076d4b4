/** Decides which containers are in trouble, and words their findings. */
import { listOf } from '@starling/contract';
import { happened, inState, type Statement, timeless, withRemark } from '@starling/monitor/api';
import { type GraphSource, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { type ContainerAbsence, type ContainerFault, containerStatesKind } from '../../records/container-states.ts';
import { type ContainerRun, type Exit, isServiceRun, longRunMs } from '../../machine/container-runs.ts';
import { endingOfContainer } from '../../machine/endings.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { findRestartLoop } from '../../core/findings/restart-loop.ts';

/** An engine reports the end of a container shortly before the stop or the removal that has caused the end. */
const settleMs = 10_000;
/** A container may crash a few times while it waits for its database, so a loop must last this long. */
const minLoopMs = 50_000;
const loopWindowMs = 10 * 60_000;
/** Docker waits up to a minute before a restart. A slower loop is over after three of its pauses. */
const minCalmMs = 120_000;
/** An end that may be harmless explains other findings for this time. */
const evidenceMs = 24 * 3_600_000;
/** A slow start makes a container unhealthy for a moment, unless its health check has a start period. */
export const unhealthyDelayMs = 60_000;

/** @param unhealthySinceMs undefined unless the container is unhealthy */
// oxlint-disable-next-line complexity
export function faultOf(run: ContainerRun, unhealthySinceMs: number | undefined, nowMs: number): ContainerFault | null {
  const { unit, exit, isOfCompose, hasPorts, isRemoved, serviceFromMs = Infinity } = run;
  const ending = endingOfContainer(run);
  if (isRemoved || ending === 'on-request' || run.endedWithEngine === true) return null;
  const crashes = exit !== null && ending === 'by-itself' ? [...run.crashes, exit] : run.crashes;
  const fault = (trouble: ContainerFault['trouble'], last: Exit, isConfirmed: boolean): ContainerFault => ({
    unit,
    trouble,
    exitCode: last.code & 0xff,
    isOutOfMemory: last.isOutOfMemory,
    isServer: hasPorts,
    isConfirmed,
    sinceMs: last.atMs,
  });
  const last = crashes.at(-1);
  const times = crashes.map(({ atMs }) => atMs);
  const pauseMs = (times.at(-1) ?? 0) - (times.at(-2) ?? Infinity);
  const holdMs = Math.min(loopWindowMs, Math.max(minCalmMs, 3 * pauseMs));
  const series = findRestartLoop(times, nowMs, { count: 1, windowMs: loopWindowMs, holdMs }) ?? [];
  const [firstMs = nowMs] = series;
  if (last !== undefined && series.length >= 3 && last.atMs - firstMs >= minLoopMs)
    return { ...fault('looping', last, true), sinceMs: firstMs };
  const isService = isServiceRun(run, nowMs);
  const mayHaveClients = isService || hasPorts;
  if (exit !== null && mayHaveClients) {
    // A container with earlier crashes is probably waiting for its next restart.
    const isSettled = nowMs - exit.atMs >= (series.length > 1 ? minCalmMs : settleMs);
    const isConfirmed = isService && ending === 'by-itself' && isSettled;
    const isEvidence = nowMs - exit.atMs < evidenceMs && (hasPorts || ending === 'by-itself');
    const trouble = ending === undefined ? 'ended' : series.length > 1 ? 'restarted' : 'crashed';
    if (!isConfirmed && !isEvidence) return null;
    // A job such as a dump has the ports of its image, so the early crash of a container outside Compose is only a warning.
    const isYoung = isConfirmed && !isOfCompose && exit.atMs - serviceFromMs < longRunMs;
    return { ...fault(trouble, exit, isConfirmed), isServer: hasPorts && !isYoung, sinceMs: series[0] ?? exit.atMs };
  }
  if (unhealthySinceMs !== undefined) {
    const unhealthy = { atMs: unhealthySinceMs, code: 0, isOutOfMemory: false };
    return fault('unhealthy', unhealthy, nowMs - unhealthySinceMs >= unhealthyDelayMs);
  }
  return last !== undefined && mayHaveClients && series.length > 0
    ? { ...fault('restarted', last, false), sinceMs: firstMs }
    : null;
}

export function containerFindings({ nodes, record, localTime, nameOf }: FinderView): FindingDraft[] {
  return nodes.flatMap(({ id, state }) => {
    const { faults = [], absences = [] } = (state === 'alive' ? record(containerStatesKind, id) : undefined) ?? {};
    const containerOf = (unit: string): string => `${serviceNameOf(unit)} on ${nameOf(id)}`;
    const ofFaults = faults.map((fault): FindingDraft => {
      const { unit, trouble, exitCode, isConfirmed, sinceMs } = fault;
      const blocked = absences.filter(({ blockedBy }) => blockedBy === unit);
      const isServer = fault.isServer || blocked.some((absence) => absence.isServer);
      const isDown = trouble !== 'unhealthy';
      const isCrash = trouble !== 'ended';
      const cause = isDown ? 'container-down' : 'container-unhealthy';
      return {
        subject: id,
        about: subjectId('unit', id, unit),
        cause,
        id: `${cause}:${unit}`,
        severity: isDown && isServer ? 'critical' : 'warning',
        text: `${serviceNameOf(unit)} ${describeTrouble(fault)}${blocked.length === 0 ? '' : `, and ${describeBlocked(blocked)}`}`,
        statement: withRemark({ subject: containerOf(unit), ...wordsOfTrouble(fault) }, describeBlocked(blocked)),
        since: new Date(localTime(id, sinceMs)).toISOString(),
        evidence: isDown ? { exitCode, ...(isCrash && { ended: 'by-itself' }) } : {},
        ...(!isConfirmed && { suspicion: 'early' }),
      };
    });
    const ofAbsences = absences
      .filter(({ blockedBy }) => !faults.some(({ unit }) => unit === blockedBy))
      .map((absence): FindingDraft => {
        const { unit, isServer, isConfirmed, sinceMs } = absence;
        return {
          subject: id,
          about: subjectId('unit', id, unit),
          cause: 'container-down',
          id: `container-down:${unit}`,
          severity: isServer ? 'critical' : 'warning',
          text: `${serviceNameOf(unit)} ${describeAbsence(absence)}`,
          statement: { subject: containerOf(unit), ...wordsOfAbsence(absence), end: 'runs again' },
          since: new Date(localTime(id, sinceMs)).toISOString(),
          // A stop with the fact `on-request` would send nothing, unless it harms a client.
          ...((isConfirmed || absence.takenPort > 0) && { evidence: { ended: 'overdue' } }),
          ...(!isConfirmed && { suspicion: 'early' }),
        };
      });
    return [...ofFaults, ...ofAbsences];
  });
}

/** The visitors of a port need the service that should have the port, although another program listens there. */
export const takenPortGraph: GraphSource = ({ record }) => ({
  needsOf: ({ type, node, name }) =>
    (type === 'port' ? (record(containerStatesKind, node)?.absences ?? []) : [])
      .filter(({ takenPort }) => String(takenPort) === name)
      .map(({ unit }) => ({ subject: subjectId('unit', node, unit), origin: 'learned' })),
});

function describeBlocked(blocked: readonly ContainerAbsence[]): string {
  if (blocked.length === 0) return '';
  return `${listOf(blocked.map(({ unit }) => serviceNameOf(unit)))} ${blocked.length === 1 ? 'has' : 'have'} not started`;
}

function describeAbsence({ trouble, exitCode, takenPort }: ContainerAbsence): string {
  return {
    paused: 'is paused',
    stopped: 'was stopped on request, and has not been started again',
    exited: `has exited (exit code ${exitCode}), and has not been started again`,
    unstarted: `was created, but has not started${takenPort === 0 ? '' : `; another program has its port ${takenPort}`}`,
    'not-returned': 'has not started after the reboot',
    'ended-with-engine': 'has not started after the restart of the container engine',
  }[trouble];
}

function wordsOfAbsence({ trouble, exitCode, takenPort }: ContainerAbsence): Omit<Statement, 'subject' | 'end'> {
  const remark = 'it has not been started again';
  return {
    paused: inState('paused'),
    stopped: { ...happened('was stopped on request'), remark },
    exited: { ...happened(`exited (exit code ${exitCode})`), remark },
    unstarted: {
      present: 'was created, but has not started',
      past: 'was created, but did not start',
      detail: takenPort === 0 ? '' : `another program has its port ${takenPort}`,
    },
    'ended-with-engine': {
      present: 'has not started after the restart of the container engine',
      past: 'did not start after the restart of the container engine',
    },
    'not-returned': { present: 'has not started after the reboot', past: 'did not start after the reboot' },
  }[trouble];
}

function describeTrouble(fault: ContainerFault): string {
  const { trouble } = fault;
  if (trouble === 'unhealthy') return 'fails its health check';
  if (trouble === 'looping') return `keeps crashing, and last ${describeExit(fault, 'exited')}`;
  return `${describeExit(fault, 'has exited')}${trouble === 'restarted' ? ', and the engine restarts it' : ''}`;
}

function wordsOfTrouble(fault: ContainerFault): Omit<Statement, 'subject'> {
  const { trouble } = fault;
  if (trouble === 'unhealthy')
    return { present: 'fails its health check', past: 'failed its health check', end: 'passes its health check again' };
  const exit = describeExit(fault, 'exited');
  if (trouble === 'looping')
    return {
      present: 'keeps crashing',
      past: 'kept crashing',
      ...timeless(`the last time, it ${exit}`),
      end: 'runs again',
    };
  return { ...happened(exit), remark: trouble === 'restarted' ? 'the engine restarts it' : '', end: 'runs again' };
}

/** @param exited the verb for a container that was not killed */
function describeExit({ exitCode, isOutOfMemory }: ContainerFault, exited: string): string {
  // An exit code of 128 + 9 means SIGKILL.
  const end = isOutOfMemory ? 'was killed for lack of memory' : exitCode === 137 ? 'was killed' : exited;
  return `${end} (exit code ${exitCode})`;
}
