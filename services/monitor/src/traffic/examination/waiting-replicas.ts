/** Words the replicas that keep their clients waiting together as one lead, so that no single replica seems to be at fault. */
import { groupBy, listOf, printable } from '@starling/contract';
import type { Lead } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { describeLongest, edgesOf, holdAt, nameOfService, reportOf } from './services.ts';

/**
 * Replicas are the servers of one client that keep their clients waiting, and that wait for nobody themselves.
 * @param path the subjects below the symptoms
 */
export function withWaitingReplicas(lead: Lead, path: readonly SubjectId[], graph: Graph, view: FinderView): Lead {
  const { type, about = '' } = lead;
  const holdOf = (id: SubjectId): number | undefined => {
    const report = reportOf(id, graph, view);
    const isEnd = parseSubject(id).type !== 'workload' && report?.state === 'running' && report.waits.length === 0;
    return isEnd ? holdAt(id, report)?.longestMs : undefined;
  };
  // The lead of a service that also logs errors has their quotation, which says more.
  if (type !== 'wait' || holdOf(about) === undefined || reportOf(about, graph, view)?.errors.length !== 0) return lead;
  const servers = path.flatMap((client) => {
    const edges = edgesOf(client, graph).filter(({ origin }) => origin === 'learned');
    const own = edges.find(({ subject }) => subject === about);
    return own === undefined ? [] : edges.flatMap(({ subject, pool }) => (pool === own.pool ? subject : []));
  });
  const replicas = [...new Set(servers)].filter((id) => holdOf(id) !== undefined);
  const byService = groupBy(replicas, (id) => `${nameOfService(id, graph, view)} ${parseSubject(id).node}`);
  if (byService.size < 2) return lead;
  const names = new Set(replicas.map((id) => nameOfService(id, graph, view)));
  const machines = new Set(replicas.map((id) => view.nameOf(parseSubject(id).node)));
  const subject = `${listOf([...names].sort())} on ${listOf([...machines].sort())}`;
  const title = printable(`${subject} ${names.size === 1 ? 'keeps its' : 'keep their'} clients waiting`);
  return { ...lead, title, text: title + describeLongest(Math.max(...replicas.map((id) => holdOf(id) ?? 0))) };
}
