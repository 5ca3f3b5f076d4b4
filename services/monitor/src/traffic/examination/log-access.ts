/** Says before any outage which logs a node cannot read although it was told to, with the reason and the remedy. */
import type { FeatureContext } from '../../core/feature/feature.ts';
import { noteBlindSpot, noteRead } from '@starling/telemetry/records';
import { watchedSourcesOf } from '../../records/gap-subjects.ts';
import type { Unknown } from '@starling/telemetry/machine';
import { LogJudge } from './log-judge.ts';
import { askJournal, ServiceLog } from './logs.ts';

const intervalMs = 60_000;
const probeBytes = 4_096;

/** Returns the judge of this machine's logs, and keeps the node's blind spots up to date with what the judge cannot read. */
export function startLogJudge(context: FeatureContext, showsNames: boolean): LogJudge {
  const { machine, scheduler } = context;
  let closedJournal: Unknown | null = null;
  const judge = new LogJudge(
    machine,
    (unit) => new ServiceLog(machine, unit, () => closedJournal),
    watchedSourcesOf(context, 'the log'),
  );
  // The rights of a process do not change while it runs, so a journal that could be read is not asked again.
  let isJournalOpen = false;
  scheduler.every(intervalMs, async () => {
    // The logs of pods have a feature of their own.
    if (machine.host.system.container === 'pod') return;
    const { obstacle, newObstacle } = judge;
    if (!showsNames) noteBlindSpot(context, 'logs', 'STARLING_CONSUMERS hides the names of units', 'names-hidden');
    // A log that was never readable, such as the log of a new service, is no loss.
    else if (obstacle !== null && newObstacle === null) noteBlindSpot(context, 'logs', obstacle);
    else noteRead(context, 'logs', newObstacle);
    if (isJournalOpen) return noteRead(context, 'the journal', null);
    if (!machine.systemd.isPresent) return;
    const answer = await askJournal(machine, ['--system', '--lines=1'], probeBytes);
    isJournalOpen = typeof answer === 'string';
    closedJournal = typeof answer === 'string' ? null : answer;
    noteRead(context, 'the journal', closedJournal?.reason ?? null);
  });
  return judge;
}
