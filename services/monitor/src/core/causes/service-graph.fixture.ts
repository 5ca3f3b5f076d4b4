/** Builds graphs and findings for tests. */
import type { Finding } from '@starling/monitor/api';
import type { Graph } from './service-graph.ts';

/** The id of a subject, and the id of a subject that the first one needs. */
export type Pair = readonly [string, string];

export function graphOf(pairs: readonly Pair[]): Graph {
  const subjects = [...new Set(pairs.flat())].map((id) => {
    const [type = '', node = '', ...rest] = id.split('/');
    return { id, type, node, name: rest.join('/'), text: id, findings: [] };
  });
  const edges = pairs.map(([from, to]) => {
    return { from, to, origin: /^(port|check)\//.test(from) ? 'built-in' : 'learned', state: 'working' } as const;
  });
  return { subjects, edges };
}

export function findingOf(about: string, fields: Partial<Finding> = {}): Finding {
  const subject = { type: 'network', nodes: [] };
  return { key: about, about, node: '', severity: 'critical', subject, evidence: {}, ...fields } as Finding;
}
