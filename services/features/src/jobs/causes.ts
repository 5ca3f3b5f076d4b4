/**
 * The default rules about failed and overdue jobs. They evaluate the metrics that `starling job` writes into a text
 * file.
 */
import type { Causes } from '../cause.js';

export const jobCauses: Causes = {
  'job-failed': {
    class: 'service',
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    phrases: ['has a failed job', 'have failed jobs'],
    meaning: 'The last run of a command under `starling job` ended with an exit code other than 0.',
    advice: 'Read the output of the job, and run the job again. `starling job <name> --retire` removes a job for good.',
    rule: {
      metric: 'starling_job_exit_code',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} failed with exit code {value}',
    },
  },
  'job-overdue': {
    class: 'service',
    about: ['job', 'job_name'],
    effect: 'stops',
    isSymptom: true,
    phrases: ['has an overdue job', 'have overdue jobs'],
    meaning: 'A command under `starling job` has not finished within `--every` plus its grace time.',
    advice:
      'Find out whether the job hangs, or its cron entry or timer no longer runs. `starling job <name> --retire` removes a job for good.',
    rule: {
      metric: 'starling_job_due_timestamp_seconds',
      measure: 'age',
      above: 0,
      keepSeconds: 0,
      text: 'The job {job_name} is overdue: it should have finished by {time}',
    },
  },
};
