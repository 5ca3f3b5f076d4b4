/** How the start and the end of a run change the state of a job, and the text of metrics in which the node reads that state. */
import { dayMs } from '@starling/contract';
import { ignoredOptionMetric, jobMetrics, openRunMetric } from '@starling/telemetry/records';
import type { Liveness } from '@starling/monitor/jobs';
import type { JobOptions } from './job-options.ts';
import type { Schedule } from './schedule.ts';

export interface OpenRun {
  /** The identity of the wrapper's process. */
  readonly process: string;
  readonly startSeconds: number;
  /** The longest duration in seconds; empty for no limit. */
  readonly limit: string;
}

type JobValues = { readonly [Key in keyof typeof jobMetrics]?: number | undefined };

export interface JobState extends JobValues {
  readonly runs: readonly OpenRun[];
  /** The first option of the latest call that has a mistake. It is written with each update, and never read. */
  readonly ignoredOption?: string | undefined;
}

export interface RunEnd {
  readonly process: string;
  readonly exitCode: number;
  readonly nowMs: number;
}

const minGraceMs = 60_000;
const maxOpenRuns = 8;

/**
 * Lists the run, and gives a job without a deadline its first deadline. An existing deadline stays: otherwise each new start
 * would hide that no run finishes.
 */
export function withStart(state: JobState, options: JobOptions, process: string, nowMs: number): JobState {
  const { schedule, maxDurationMs } = options;
  const limitMs = maxDurationMs ?? (schedule && Math.max(dayMs, periodOf(schedule, nowMs, nowMs)));
  const run = { process, startSeconds: nowMs / 1_000, limit: limitMs === undefined ? '' : String(limitMs / 1_000) };
  // The oldest runs stay listed, since these runs are the most likely to hang.
  const others = state.runs.filter((other) => other.process !== process).slice(0, maxOpenRuns - 1);
  const due = state.due ?? dueSeconds(options, nowMs, 0);
  return { ...state, due, runs: [...others, run], ignoredOption: ignoredOptionOf(options) };
}

/** Removes the run, and all other runs that are not known to be alive. The result of this run replaces their findings. */
export function withEnd(
  state: JobState,
  options: JobOptions,
  { process, exitCode, nowMs }: RunEnd,
  livenessOf: (process: string) => Liveness,
): JobState {
  const startSeconds = state.runs.find((run) => run.process === process)?.startSeconds;
  const durationMs = startSeconds === undefined ? undefined : Math.max(0, Math.round(nowMs - 1_000 * startSeconds));
  const duration = durationMs === undefined ? state.duration : durationMs / 1_000;
  const isSuccess = exitCode === 0 || options.successCodes?.includes(exitCode) === true;
  const failedRuns = isSuccess ? 0 : (state.failedRuns ?? 0) + 1;
  return {
    // The rule `job-failed` fires on this value, so it is 0 for a run that must not be reported.
    exitCode: failedRuns >= (options.failuresToReport ?? 1) ? exitCode : 0,
    failedRuns,
    duration,
    lastSuccess: isSuccess ? Math.floor(nowMs / 1_000) : state.lastSuccess,
    due: dueSeconds(options, nowMs, 1_000 * (duration ?? 0)),
    runs: state.runs.filter((run) => run.process !== process && livenessOf(run.process) === 'alive'),
    ignoredOption: ignoredOptionOf(options),
  };
}

/** Returns only the flag, because the value reaches other nodes and may be a misplaced secret. */
function ignoredOptionOf({ warnings: [warning] }: JobOptions): string | undefined {
  return warning && (/^--[a-z-]{1,20}(?= )/.exec(warning)?.[0] ?? 'a word before --');
}

/** By default, the next run may be late by a tenth of the period, and may take twice as long as the last run. */
function dueSeconds({ schedule, graceMs }: JobOptions, nowMs: number, durationMs: number): number | undefined {
  if (schedule === undefined) return undefined;
  const startMs = nowMs - durationMs;
  const defaultGraceMs = Math.max(minGraceMs, periodOf(schedule, nowMs, startMs) / 10) + durationMs;
  return Math.ceil((schedule(nowMs, startMs) + (graceMs ?? defaultGraceMs)) / 1_000);
}

/** Returns the time between the next two runs. */
function periodOf(schedule: Schedule, nowMs: number, startMs: number): number {
  const nextMs = schedule(nowMs, startMs);
  return schedule(nextMs, startMs) - nextMs;
}

export function formatJobState(name: string, state: JobState): string {
  const values = Object.entries(jobMetrics).flatMap(([key, metric]) => {
    const value = state[key as keyof JobValues];
    return value === undefined ? [] : [`# TYPE ${metric} gauge`, `${metric}{job_name="${name}"} ${value}`];
  });
  const runs = state.runs.map(
    ({ process, limit, startSeconds }) =>
      `${openRunMetric}{job_name="${name}",process="${process}",limit="${limit}"} ${startSeconds}`,
  );
  if (state.ignoredOption !== undefined)
    values.push(`${ignoredOptionMetric}{job_name="${name}",option="${state.ignoredOption}"} 1`);
  return `${['# Written by starling job.', ...values, ...runs].join('\n')}\n`;
}

/** Other users may have written the text, so only numbers and well-formed identities are taken from it. */
export function parseJobState(text: string): JobState {
  const lines = text.split('\n');
  const values = Object.entries(jobMetrics).map(([key, metric]) => {
    const value = Number.parseFloat(lines.find((line) => line.startsWith(`${metric}{`))?.split(' ')[1] ?? '');
    return [key, Number.isFinite(value) ? value : undefined];
  });
  const runs = lines.flatMap((line) => {
    const [, process, limit = '', start] = /,process="([\w/-]+)",limit="([\d.]*)"\} (\d+(?:\.\d+)?)$/.exec(line) ?? [];
    return process === undefined ? [] : [{ process, limit, startSeconds: Number(start) }];
  });
  return { ...(Object.fromEntries(values) as JobValues), runs };
}
