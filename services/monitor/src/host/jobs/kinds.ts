/**
 * The default rules about jobs. They evaluate the metrics that `starling job` writes into a text file, and the metrics
 * that node.ts derives.
 */
import { happened, inState, timeless } from '@starling/monitor/api';
import type { FindingKinds, RuleFacts } from '../../core/findings/finding-kind.ts';

/** A job fails only at its next run. */
const noticeMs = 15 * 60_000;

const jobOf = ({ job_name: job, machine }: RuleFacts): string => `the job ${job} on ${machine}`;

export const jobKinds: FindingKinds = {
  'job-failed': {
    class: 'service',
    isHarm: true,
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    noticeMs,
    phrases: ['has a failed job', 'have failed jobs'],
    meaning:
      'The last run of a command under `starling job` ended with an exit code that is neither 0 nor in `--success`.',
    advice: 'Read the output of the job, and run the job again. `starling job <name> --retire` removes a job for good.',
    rule: {
      metric: 'starling_job_exit_code',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} failed with exit code {value}',
    },
    says: (facts) => ({
      subject: jobOf(facts),
      ...happened(`failed (exit code ${facts.value})`),
      end: 'has succeeded again',
    }),
  },
  'job-overdue': {
    class: 'service',
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    noticeMs,
    phrases: ['has an overdue job', 'have overdue jobs'],
    meaning: 'A command under `starling job` has not finished by the time of its next run plus its grace time.',
    advice:
      'Find out whether the job hangs, or its cron entry or timer no longer runs. `starling job <name> --retire` removes a job for good.',
    rule: {
      metric: 'starling_job_due_timestamp_seconds',
      measure: 'age',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} is overdue: it should have finished by {time}',
    },
    says: (facts) => ({
      subject: jobOf(facts),
      ...inState('overdue'),
      ...timeless(`it should have finished by ${facts['time']}`),
      end: 'is no longer overdue',
      timing: 'outlook',
    }),
  },
  'job-misconfigured': {
    class: 'monitoring',
    isFaultMetric: true,
    phrases: ['has a job that is not fully watched', 'have jobs that are not fully watched'],
    meaning: 'The command line of `starling job` has a mistake. Without a readable schedule, a job is never overdue.',
    advice: 'Correct the cron entry or timer. The standard error of a run explains the mistake.',
    rule: {
      metric: 'starling_job_ignored_option',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} is not fully watched: {option} is ignored',
    },
    says: (facts) => ({
      subject: jobOf(facts),
      ...inState('not fully watched'),
      detail: `${facts['option']} is ignored`,
      end: 'is fully watched again',
    }),
  },
  'job-interrupted': {
    class: 'service',
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    noticeMs,
    isDiagnosis: true,
    isFaultMetric: true,
    phrases: ['has an interrupted job', 'have interrupted jobs'],
    meaning:
      'A run was killed together with `starling job`, as by a timeout or a power cut. The node notices a killed run in another container only after a reboot.',
    advice: 'Find out what killed the run, and run the job again. The finding resolves when a later run ends.',
    rule: {
      metric: 'starling.job.interrupted',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} did not finish: its run from {time} was killed',
    },
    says: (facts) => ({
      subject: jobOf(facts),
      present: 'did not finish',
      past: 'did not finish',
      ...timeless(`its run from ${facts['time']} was killed`),
      end: 'has finished a run again',
      timing: 'outlook',
    }),
  },
  'job-hanging': {
    class: 'service',
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    noticeMs,
    isDiagnosis: true,
    isFaultMetric: true,
    phrases: ['has a hanging job', 'have hanging jobs'],
    meaning: 'A run under `starling job` has taken longer than `--max-duration`, and is still running.',
    advice: 'Find out what the run waits for, or raise `--max-duration`. Starling never stops a run.',
    rule: {
      metric: 'starling.job.hanging',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} takes too long: it has been running since {time}',
    },
    says: (facts) => ({
      subject: jobOf(facts),
      present: 'takes too long',
      past: 'took too long',
      detail: `it has been running since ${facts['time']}`,
      end: 'has ended its long run',
      timing: 'outlook',
    }),
  },
};
