/**
 * HTTP handlers that list the ports, mounts and other things that machines are expected to have, and that stop
 * expecting such a thing ("retire" it).
 */
import { listOf, type NodeStatus, ProblemError } from '@starling/contract';
import { type ExpectationsResponse, monitorProblem, type MonitorRouteHandlers } from '@starling/monitor/api';
import { flatMapInSlices } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { findNode } from '@starling/telemetry/records';
import { type Expectation, expectationId, expectationKinds, expectationsKind, retireRequestLimits } from './record.ts';
import { type RetireRequests, retireSubject } from './retire-requests.ts';

export function expectationHandlers(context: FeatureContext, requests: RetireRequests): Partial<MonitorRouteHandlers> {
  const { network, clock, log } = context;
  return {
    listExpectations: async ({ query }) => {
      const nodes = query.node === undefined ? network.statuses() : [findNode(network.statuses(), query.node)];
      const described = await flatMapInSlices(nodes, (node) => {
        const list = network.record(expectationsKind, node.id);
        return list === undefined ? [] : [describeNode(node, list.expectations, list.omitted)];
      });
      return { asOf: network.asOf(), nodes: described };
    },
    retireExpectation: ({ query: { node: wanted = '', what = '' } }) => {
      if (wanted === '' || what === '')
        throw new ProblemError('malformed-request', 'Name a node and what to retire, such as a port or a mount point.');
      const node = findNode(network.statuses(), wanted);
      const chosen = choose(node.name, network.record(expectationsKind, node.id)?.expectations ?? [], what);
      const ids = chosen.map(expectationId);
      const subjects = ids.map((id) => retireSubject(node.id, id));
      if (!requests.add(subjects, node.state === 'alive', clock.now().wallMs))
        throw monitorProblem(
          'retirement-rejected',
          `A node carries at most ${retireRequestLimits.count} requests. Try again in five minutes, or ask another node with --from.`,
        );
      log.info({ node: node.id, expectations: ids }, 'Asked a node to retire expectations');
      const retired = chosen.map((expectation): Expectation => ({ ...expectation, state: 'retired' }));
      return { asOf: network.asOf(), nodes: [describeNode(node, retired, 0)] };
    },
  };
}

/**
 * Finds the monitored ports, mounts or other items that match what the user typed. The user may type an id, a name or a
 * port's owner. A kind such as `route` works too if the machine has only one such item.
 * @throws ProblemError
 */
export function choose(nodeName: string, all: readonly Expectation[], what: string): Expectation[] {
  const text = what
    .trim()
    .replace(/^(port|mount|route|dns|link) +/, '$1:')
    .replace(/\/tcp$|(?<=[^:])\/+$/, '');
  const named = all.filter((expectation) => expectationId(expectation) === text || expectation.name === text);
  const owned = all.filter(({ owner }) => owner !== '' && owner === text.replace(/\.(?:service|socket)$/, ''));
  const ofKind = all.filter(({ kind }) => kind === text);
  const chosen = [named, owned, ofKind.length === 1 ? ofKind : []].find(({ length }) => length > 0);
  if (chosen !== undefined) return chosen;
  const choices = listOf((ofKind.length > 0 ? ofKind : all).map(expectationId));
  const hint =
    all.length === 0 ? 'The node publishes no expectations' : `Choose one of ${choices}; "starling expected" lists all`;
  const problem = ofKind.length > 0 ? `has several expectations of the kind ${text}` : `does not expect "${what}"`;
  throw monitorProblem('unknown-expectation', `${nodeName} ${problem}. ${hint}.`);
}

function describeNode(
  { id, name }: NodeStatus,
  expectations: readonly Expectation[],
  omitted: number,
): ExpectationsResponse['nodes'][number] {
  const sorted = [...expectations].sort(
    (a, b) => expectationKinds.indexOf(a.kind) - expectationKinds.indexOf(b.kind) || compareNames(a.name, b.name),
  );
  return {
    id,
    name,
    expectations: sorted.map((expectation) => ({ id: expectationId(expectation), ...expectation })),
    omitted,
  };
}

/** Sorts names alphabetically, except that port numbers are compared as numbers. */
function compareNames(a: string, b: string): number {
  return Number.parseInt(a, 10) - Number.parseInt(b, 10) || (a < b ? -1 : 1);
}
