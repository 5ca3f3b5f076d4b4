/** The routes that list and retire expectations, and that state the scope of the network. */
import { createHash } from 'node:crypto';
import {
  type ExpectationsResponse,
  findNodes,
  listOf,
  type NodeStatus,
  ProblemError,
  type RouteHandlers,
} from '@starling/contract';
import type { FeatureContext } from '../feature.js';
import { notificationsKind } from '../notifications/record.js';
import type { Replica } from '../replicated/node.js';
import { type Expectation, expectationId, expectationKinds, expectationsKind, maxRetirementMs } from './record.js';
import { describeScope } from './scope.js';

/** A node that reports gets a request within seconds. The short lifetime leaves room for further requests. */
const retirementOfAliveMs = 15 * 60_000;

/** The key of the replicated entry that asks a node to retire an expectation. */
export function retirementKey(node: string, id: string): string {
  return createHash('sha256').update(`${node} ${id}`).digest('base64url').slice(0, 22);
}

export function expectationHandlers(context: FeatureContext, retirements: Replica): Partial<RouteHandlers> {
  const { network, self, clock, log } = context;
  return {
    listExpectations: ({ query }) => {
      const nodes = query.node === undefined ? network.statuses() : [findNode(network.statuses(), query.node)];
      const described = nodes.flatMap((node) => {
        const list = network.record(expectationsKind, node.id);
        return list === undefined ? [] : describeNode(node, list.expectations, list.omitted);
      });
      return { asOf: network.asOf(), nodes: described };
    },
    retireExpectation: async ({ query: { node: wanted = '', what = '' } }) => {
      if (wanted === '' || what === '')
        throw new ProblemError('malformed-request', 'Name a node and what to retire, such as a port or a mount point.');
      const node = findNode(network.statuses(), wanted);
      const chosen = choose(node.name, network.record(expectationsKind, node.id)?.expectations ?? [], what);
      const expiresAtMs =
        clock.now().wallMs + (node.state === 'alive' ? retirementOfAliveMs : maxRetirementMs - 60_000);
      for (const id of chosen.map(expectationId)) {
        const rejection = await retirements.put(
          { key: retirementKey(node.id, id), expiresAtMs, value: new Uint8Array() },
          self,
        );
        if (rejection !== null) {
          const advice =
            rejection === 'full'
              ? 'Too many requests are under way. Try again in 15 minutes'
              : `Check the clock of ${self.name}`;
          throw new ProblemError(
            'retirement-rejected',
            `${id} of ${node.name} is not retired (${rejection}). ${advice}.`,
          );
        }
        log.info({ node: node.id, expectation: id }, 'Asked a node to retire an expectation');
      }
      const retired = chosen.map((expectation): Expectation => ({ ...expectation, state: 'retired' }));
      return { asOf: network.asOf(), nodes: [describeNode(node, retired, 0)] };
    },
    getScope: () => {
      const alive = network.statuses().filter(({ state }) => state === 'alive');
      const scope = describeScope({
        lists: alive.map(({ id }) => network.record(expectationsKind, id)),
        checks: context.policy()?.checks.length ?? 0,
        senders: alive.filter(({ id }) => network.record(notificationsKind, id) !== undefined).length,
      });
      return { asOf: network.asOf(), ...scope };
    },
  };
}

/** `what` is an id, a name, the owner of ports, or a kind of which the machine has one expectation. @throws ProblemError */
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
  throw new ProblemError('unknown-expectation', `${nodeName} ${problem}. ${hint}.`);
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

/** Ports are ordered by their numbers. */
function compareNames(a: string, b: string): number {
  return Number.parseInt(a, 10) - Number.parseInt(b, 10) || (a < b ? -1 : 1);
}

/** @throws ProblemError */
function findNode(nodes: readonly NodeStatus[], wanted: string): NodeStatus {
  const [node, other] = findNodes(nodes, wanted);
  if (node === undefined) throw new ProblemError('unknown-node', `No node has the name or id ${wanted}.`);
  if (other !== undefined) throw new ProblemError('ambiguous-name', `Several nodes fit ${wanted}. Use an id.`);
  return node;
}
