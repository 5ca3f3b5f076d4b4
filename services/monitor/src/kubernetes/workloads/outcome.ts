/** Decides what has become of a finding about a workload or a Service. Several features raise such findings. */
import type { Finding } from '@starling/contract';
import { parseSubject } from '../../core/causes/subject.js';
import { workloadOf } from '../../core/incidents/outcome.js';
import type { Verdict } from '../../core/incidents/problem.js';
import type { FinderView } from '../../records/finder-view.js';
import { watchOfWorkload } from './watched-workloads.js';

/** A finding about a workload is not resolved unless the watchers of its cluster would still report the fault. */
export function endOfWorkload(vanished: Finding, view: FinderView): Verdict | undefined {
  const workload = workloadOf(vanished);
  const watch = workload === undefined ? 'watched' : watchOfWorkload(workload, scopeOf(vanished, workload), view);
  if (watch === 'unknown') return { state: 'unknown' };
  return watch === 'unwatched' ? { state: 'ended', outcome: 'withdrawn', withdrawal: 'unwatched' } : undefined;
}

/** The id of a finding about a workload ends with the scope of its cluster. The ids of findings about Services do not. */
function scopeOf({ id, cause, about = '' }: Finding, workload: string): string | undefined {
  const prefix = `${cause}:${workload}:`;
  return parseSubject(about).type === 'workload' && id.startsWith(prefix) ? id.slice(prefix.length) : undefined;
}
