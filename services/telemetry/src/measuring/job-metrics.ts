/** The series through which `starling job` tells the node about its runs. The gossip treats them unlike other series. */

/** The series of a job's text file. All have the label `job_name`, since Prometheus reserves the label `job`. */
export const jobMetrics = {
  exitCode: 'starling_job_exit_code',
  duration: 'starling_job_duration_seconds',
  lastSuccess: 'starling_job_last_success_timestamp_seconds',
  due: 'starling_job_due_timestamp_seconds',
  failedRuns: 'starling_job_failed_runs',
} as const;

/**
 * The start of each run whose end is not recorded. The label `process` identifies the process, and the label
 * `limit` has the longest duration in seconds, or is empty. The node does not publish these series.
 */
export const openRunMetric = 'starling_job_run_start_timestamp_seconds';

/** Present while the job's command line has a mistake. Crontabs discard the warning on standard error. */
export const ignoredOptionMetric = 'starling_job_ignored_option';
