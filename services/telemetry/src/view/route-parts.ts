/** What several routes share. */
import { type MetricInfo, ProblemError } from '@starling/contract';
import type { NetworkReader } from './network-reader.ts';

export function findId(view: NetworkReader, idOrName: string): string {
  return view.findId(idOrName) ?? throwUnknownNode(idOrName);
}

export function throwUnknownNode(id: string): never {
  throw new ProblemError(
    'unknown-node',
    `This node does not know ${id}. It has never received a record of it, or has forgotten it after it left or was dismissed.`,
  );
}

/** The definitions of these metrics in history responses: a counter becomes a gauge of its rate per second. */
export function historyDefinitionsOf(view: NetworkReader, ids: ReadonlySet<string>): Record<string, MetricInfo> {
  const known = Object.entries(view.metrics()).filter(([id]) => ids.has(id));
  return Object.fromEntries(
    [...[...ids].flatMap(definitionOfCheck), ...known].map(([id, metric]) => [
      id,
      metric.type === 'gauge' ? metric : { ...metric, type: 'gauge', unit: `${metric.unit}/s` },
    ]),
  );
}

/** The results of checks are only in the long history, so no descriptor defines them. Returns nothing for another metric. */
function definitionOfCheck(id: string): [string, MetricInfo][] {
  const [, name, check] = /^(starling\.check\.(?:up|duration))\{check="([^"\\]*)"\}$/.exec(id) ?? [];
  if (name === undefined || check === undefined) return [];
  return [[id, { name, attributes: { check }, unit: name.endsWith('.up') ? '1' : 's', type: 'gauge', slow: true }]];
}
