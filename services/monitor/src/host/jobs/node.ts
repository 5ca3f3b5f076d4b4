/**
 * Finds runs of `starling job` that were killed or that hang.
 *
 * The wrapper lists each run in the job's text file when the run starts, and removes the run when it ends. A wrapper that
 * is killed, as by a timeout or a power cut, cannot report anything. So the node looks for the process of each listed run,
 * and turns a dead or overlong run into a metric for the default rules (causes.ts):
 *
 *     db-1: The job backup did not finish: its run from 2027-01-11 03:00 UTC was killed
 */
import { formatTimestamp } from '@starling/contract';
import type { Feature } from '../../core/feature/feature.ts';
import type { Reading } from '@starling/telemetry/feature';
import { isAbsence, orUnknown, ReadError } from '@starling/telemetry/machine';
import { SustainedSet } from '../../platform/sustained.ts';
import { type Liveness, livenessOf, type ProcFiles } from '../../machine/job-runs.ts';
import { openRunMetric } from '@starling/telemetry/records';

interface OpenRun {
  readonly job: string;
  readonly process: string;
  readonly startSeconds: number;
  readonly limitSeconds: number;
  readonly liveness: Liveness;
}

/** A run may end between the read of its file and the search for its process. A later read must confirm a dead run. */
const confirmationMs = 5_000;
/** Limits the reads of /proc that a text file can cause. */
const maxOpenRuns = 256;

export const jobsFeature: Feature = {
  start({ clock, machine }) {
    // The node's own /proc is used, since only there does the node know in which namespace the process ids count.
    const proc: ProcFiles = {
      read: (path) => emptyIfAbsent(() => machine.host.read(path)),
      readLink: (path) => emptyIfAbsent(() => machine.host.readLink(path)),
    };
    const deadRuns = new SustainedSet<string>();
    let runs: readonly OpenRun[] = [];
    let killed: readonly string[] = [];
    const withLiveness = (run: Omit<OpenRun, 'liveness'>): OpenRun => {
      const known = runs.find(({ process }) => process === run.process)?.liveness ?? 'unknown';
      return { ...run, liveness: orUnknown(() => livenessOf(run.process, proc)) ?? known };
    };
    return {
      onReadings: (readings, isComplete) => {
        if (!isComplete) return;
        const open = readings.filter(({ metric }) => metric.name === openRunMetric);
        runs = openRunsIn(machine.reads.limit('further runs of jobs', open, maxOpenRuns), runs).map(withLiveness);
        const dead = runs.filter(({ liveness }) => liveness === 'dead').map(({ process }) => process);
        killed = deadRuns.update(dead, clock.now().monotonicMs, { forMs: confirmationMs });
      },
      readings: () => {
        const isOverlong = ({ liveness, startSeconds, limitSeconds }: OpenRun): boolean =>
          liveness !== 'dead' && clock.now().wallMs / 1_000 - startSeconds > limitSeconds;
        return [
          ...faultReadings(
            'starling.job.interrupted',
            runs.filter(({ process }) => killed.includes(process)),
          ),
          ...faultReadings('starling.job.hanging', runs.filter(isOverlong)),
        ];
      },
      explainCondition: (rule, { attributes }) => {
        const run = runs.find(({ job, liveness }) => job === attributes['job_name'] && liveness !== 'dead');
        if (rule !== 'job-overdue' || run === undefined) return undefined;
        return `it has been running since ${formatTimestamp(run.startSeconds)}`;
      },
    };
  },
};

/** While a file cannot be read, its series have no value, and its runs keep their known start. */
function openRunsIn(readings: readonly Reading[], known: readonly OpenRun[]): Omit<OpenRun, 'liveness'>[] {
  return readings.flatMap(({ metric: { attributes }, value }) => {
    const { job_name: job = '', process = '', limit = '' } = attributes;
    const startSeconds = value ?? known.find((run) => run.process === process)?.startSeconds;
    const limitSeconds = Number(limit) || Number.POSITIVE_INFINITY;
    return startSeconds === undefined ? [] : [{ job, process, startSeconds, limitSeconds }];
  });
}

/** Returns one series for each job, with the start of the job's last listed run. */
function faultReadings(name: string, runs: readonly OpenRun[]): Reading[] {
  return [...new Map(runs.map(({ job, startSeconds }) => [job, startSeconds]))].map(([job, value]) => ({
    metric: { name, attributes: { job_name: job }, unit: 's', type: 'gauge', exponent: 0 },
    value,
  }));
}

function emptyIfAbsent(read: () => string): string {
  try {
    return read();
  } catch (error) {
    if (isAbsence(error)) return '';
    throw new ReadError((error as Error).message);
  }
}
