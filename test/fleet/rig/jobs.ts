/** Runs a made-up command under `starling job`. The job's file has the real format. */
import { identifyProcess } from '../../../services/monitor/src/machine/job-runs.ts';
import type { JobOptions } from '../../../services/cli/src/monitor/jobs/job-options.ts';
import { formatJobState, parseJobState, withEnd, withStart } from '../../../services/cli/src/monitor/jobs/job-state.ts';
import type { Machine } from './machine.ts';
import { textFileFolder } from './node.ts';
import { connect } from './probes.ts';
import { type Duration, toMs } from './time.ts';

export interface JobSpec {
  readonly name: string;
  readonly every: Duration;
  readonly duration: Duration;
  /** Servers such as `db-1:6379`. The run fails if one of them accepts no connection at its end. */
  readonly calls?: readonly string[];
  readonly exitCode?: number;
  /** Whether a run that is due while the machine is down starts after the boot, as with systemd's `Persistent=true`. */
  readonly isPersistent?: boolean;
}

/** Starts one run. A timer unit of the job's name runs for that time. */
export function runJob(machine: Machine, { name, every, duration, calls = [], exitCode = 0 }: JobSpec): void {
  const service = machine.services.get(name) ?? machine.install({ name, startedBy: 'timer' });
  service.start();
  if (service.process === null) return;
  const path = `${textFileFolder}/starling-job-${name}.prom`;
  const options = { warnings: [], schedule: (nowMs: number) => nowMs + toMs(every) } as JobOptions;
  const read = () => parseJobState(machine.files.has(path) ? machine.files.read(path) : '');
  const proc = {
    read: (file: string) => machine.files.read(file),
    readLink: (link: string) => machine.files.readLink(link),
  };
  const process = identifyProcess(service.pid, proc);
  machine.files.write(path, formatJobState(name, withStart(read(), options, process, machine.wallMs())));
  service.process.after(duration, () => {
    const isReached = (server: string): boolean => {
      const [host = '', port] = server.split(':');
      return connect(machine, host, Number(port), 10_000).outcome === 'passed';
    };
    const end = { process, exitCode: calls.every(isReached) ? exitCode : 1, nowMs: machine.wallMs() };
    machine.files.write(
      path,
      formatJobState(
        name,
        withEnd(read(), options, end, () => 'alive'),
      ),
    );
    service.exit(0);
  });
}

/** Runs the job now, and then at its interval. The job's fields are read at each run. */
export function scheduleJob(machine: Machine, job: JobSpec): void {
  runJob(machine, job);
  const runWhenUp = (): void => {
    const isUp = machine.isOn && machine.systemState === 'running';
    if (isUp || job.isPersistent !== true) runJob(machine, job);
    else machine.fleet.after('1s', runWhenUp);
  };
  machine.fleet.every(job.every, runWhenUp);
}
