/** Words a failed systemd unit by its result, such as `redis on db-1 was killed (signal 9)`. */
import { happened, type Statement } from '@starling/monitor/api';
import type { RuleFacts } from '../../core/findings/finding-kind.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';

/** The values of a unit's `Result` (systemd.exec(5), `$SERVICE_RESULT`). */
const unitResults: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'exit-code': 'failed',
    signal: 'was killed',
    'core-dump': 'crashed',
    'oom-kill': 'was killed for lack of memory',
    timeout: 'timed out',
    watchdog: 'was killed by its watchdog',
    'start-limit-hit': 'failed to start too often',
    resources: 'failed to start',
  }),
);

export function statementOfFailedUnit({ machine, value, unit = '', result, figure, names }: RuleFacts): Statement {
  if (names === 'hidden')
    return {
      subject: machine,
      present: 'has a failed systemd unit',
      past: 'had a failed systemd unit',
      figures: value === '1' ? '' : `${value} units`,
      remark: 'STARLING_CONSUMERS hides the name, which systemctl --failed shows',
      end: 'has no failed systemd unit any more',
    };
  // A machine names only a few failed units, and counts the rest in the series `others`.
  if (unit === 'others')
    return {
      subject: machine,
      present: 'has more failed systemd units than it can name',
      past: 'had more failed systemd units than it could name',
      figures: `${value} more`,
      end: 'names all its failed units again',
    };
  const common = { subject: `${serviceNameOf(unit)} on ${machine}`, end: 'is no longer marked as failed' };
  if (result === undefined) return { ...common, present: 'has failed', past: 'failed' };
  const figures = [...(unitResults.has(result) ? [] : [result]), ...(figure === undefined ? [] : [figure])].join(', ');
  return { ...common, ...happened(`${unitResults.get(result) ?? 'failed'}${figures && ` (${figures})`}`) };
}
