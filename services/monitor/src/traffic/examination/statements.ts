/** Words the culprits of the examination, such as `postgresql on db-1 keeps its clients waiting (up to 33 s)`. */
import { formatCount, formatSpan } from '@starling/contract';
import { inState, isServiceName, type Statement, timeless } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import type { ErrorLine } from '../common/service-reports.ts';
import type { Culprit } from './culprits.ts';
import { describeLongest, describeLostServers, nameOfService, reportOf } from './services.ts';

/** @param areNew false if the lines were not compared with an earlier log */
export function wordsOfErrors(
  { perMinute, text }: ErrorLine,
  areNew = true,
): Required<Pick<Statement, 'present' | 'past' | 'end' | 'qualifier'>> & Pick<Statement, 'detail' | 'pastDetail'> {
  const errors = areNew ? 'new errors' : 'errors';
  return {
    present: `logs ${errors}`,
    past: `logged ${errors}`,
    qualifier: `${formatCount(perMinute)} a minute`,
    ...timeless(`"${text}"`),
    end: 'is no longer suspected',
  };
}

export function statementOfCulprit(culprit: Culprit, graph: Graph, view: FinderView): Statement {
  const { subject: id, sign, wait, error, client } = culprit;
  const subject = describeService(id, graph, view);
  const errorsOf = (writer: SubjectId): ReturnType<typeof wordsOfErrors> | undefined =>
    error && wordsOfErrors(error, reportOf(writer, graph, view)?.hasLog !== false);
  const clientName = client === undefined ? '' : nameOfService(client, graph, view);
  switch (sign) {
    case 'frozen':
      return { subject, ...inState('frozen'), detail: 'all its processes are stopped', end: 'is no longer frozen' };
    case 'crowded':
      return {
        subject,
        present: 'has far more connections than usual',
        past: 'had far more connections than usual',
        remark: 'it may have reached its limit',
        end: 'is no longer suspected',
      };
    case 'waiting': {
      const { type, node } = parseSubject(id);
      const hold = reportOf(id, graph, view)?.holds.find(({ port }) => port === wait?.port);
      const longestMs = Math.max(wait?.longestMs ?? 0, hold?.longestMs ?? 0);
      const waiting = `${type === 'endpoint' ? `${clientName} on ${view.nameOf(node)}` : 'its clients'} waiting`;
      const errors = errorsOf(id);
      const signs = [
        describeLostServers(id, graph, view),
        errors ? `${errors.present}, ${errors.qualifier}: ${errors.detail}` : '',
      ]
        .filter((words) => words !== '')
        .join(' and ');
      return {
        subject,
        present: `keeps ${waiting}`,
        past: `kept ${waiting}`,
        figures: describeLongest(longestMs) && `up to ${formatSpan(longestMs / 1_000)}`,
        remark: signs && `it ${signs}`,
        end: `no longer keeps ${waiting}`,
      };
    }
    case 'errors': {
      const errors = errorsOf(client ?? id);
      if (errors !== undefined && client === undefined) return { subject, ...errors };
      return {
        subject,
        present: `is named in the errors of ${clientName}`,
        past: `was named in the errors of ${clientName}`,
        ...(errors && { qualifier: errors.qualifier, ...timeless(errors.detail ?? '') }),
        end: 'is no longer suspected',
      };
    }
  }
}

function describeService(id: SubjectId, graph: Graph, view: FinderView): string {
  const { type, node, name } = parseSubject(id);
  if (type === 'workload') return name;
  const service = nameOfService(id, graph, view);
  if (type === 'endpoint') return service;
  return `${isServiceName(service) ? service : `port ${name} (${service})`} on ${view.nameOf(node)}`;
}
