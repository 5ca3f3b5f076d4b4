/** The state of one job, as a text file of metrics that the node reads. The rules `job-failed` and `job-overdue` evaluate it. */
import { chmodSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface JobSchedule {
  /** Null for a job without a schedule, which is never overdue. */
  readonly everyMs: number | null;
  /** Null for the default. */
  readonly graceMs: number | null;
}

export interface JobRun {
  readonly exitCode: number;
  readonly durationMs: number;
}

export const jobMetrics = {
  exitCode: 'starling_job_exit_code',
  duration: 'starling_job_duration_seconds',
  lastSuccess: 'starling_job_last_success_timestamp_seconds',
  due: 'starling_job_due_timestamp_seconds',
} as const;

type JobValues = { readonly [Key in keyof typeof jobMetrics]?: number | undefined };

const minGraceMs = 60_000;

export function isJobName(name: string): boolean {
  return /^[a-zA-Z0-9][\w.-]{0,62}$/.test(name);
}

export class JobFile {
  readonly path: string;
  readonly #name: string;

  constructor(folder: string, name: string) {
    this.path = join(folder, `starling-job-${name}.prom`);
    this.#name = name;
  }

  /**
   * Gives a job without a deadline its first one, so that a first run that hangs becomes overdue. An existing deadline stays:
   * otherwise each new start would hide that no run finishes.
   */
  recordStart(schedule: JobSchedule, nowMs: number): void {
    const values = this.#read();
    this.#write({ ...values, due: values.due ?? dueSeconds(schedule, nowMs, 0) });
  }

  recordEnd(schedule: JobSchedule, { exitCode, durationMs }: JobRun, nowMs: number): void {
    this.#write({
      exitCode,
      duration: Math.round(durationMs) / 1_000,
      lastSuccess: exitCode === 0 ? Math.floor(nowMs / 1_000) : this.#read().lastSuccess,
      due: dueSeconds(schedule, nowMs, durationMs),
    });
  }

  #read(): JobValues {
    let lines: string[];
    try {
      lines = readFileSync(this.path, 'utf8').split('\n');
    } catch {
      return {};
    }
    const entries = Object.entries(jobMetrics).map(([key, metric]) => {
      const value = Number.parseFloat(lines.find((line) => line.startsWith(`${metric}{`))?.split(' ')[1] ?? '');
      return [key, Number.isFinite(value) ? value : undefined];
    });
    return Object.fromEntries(entries) as JobValues;
  }

  #write(values: JobValues): void {
    // Prometheus reserves the label `job`.
    const lines = Object.entries(jobMetrics).flatMap(([key, metric]) => {
      const value = values[key as keyof JobValues];
      return value === undefined ? [] : [`# TYPE ${metric} gauge`, `${metric}{job_name="${this.#name}"} ${value}`];
    });
    // Two runs of one job may overlap, so each process has its own unfinished file.
    const unfinished = `${this.path}.${process.pid}.new`;
    try {
      writeFileSync(unfinished, `${['# Written by starling job.', ...lines].join('\n')}\n`, {
        flag: 'wx',
        flush: true,
      });
      // The node runs as another user, whatever the umask of the job is.
      chmodSync(unfinished, 0o644);
      renameSync(unfinished, this.path);
    } finally {
      rmSync(unfinished, { force: true });
    }
  }
}

/** By default, the next run may be late by a tenth of the period, and may take twice as long as the last run. */
function dueSeconds({ everyMs, graceMs }: JobSchedule, nowMs: number, durationMs: number): number | undefined {
  if (everyMs === null) return undefined;
  return Math.ceil((nowMs + everyMs + (graceMs ?? Math.max(minGraceMs, everyMs / 10) + durationMs)) / 1_000);
}
