/** The nodes whose view the gateway can show (its targets), with their last known state. */
import type { NetworkView } from './network-view.ts';
import { isDown, nodeStates, type NodeState } from './node-state.ts';

export interface TargetOption {
  readonly name: string;
  /** Null for a name that the last view does not have. */
  readonly state: NodeState | null;
}

const maxAlternatives = 4;

export function listTargets(names: readonly string[], view: NetworkView | null): TargetOption[] {
  const states = new Map<string, NodeState | null>(names.map((name) => [name, null]));
  for (const { node } of view?.nodes.values() ?? []) {
    const other = states.get(node.name);
    // A name can belong to a node that is gone and to its replacement: the one in the better state will answer.
    if (other === null || (other !== undefined && nodeStates.indexOf(node.state) < nodeStates.indexOf(other)))
      states.set(node.name, node.state);
  }
  return [...states].map(([name, state]) => ({ name, state }));
}

/** Targets to offer in place of `current`; nodes that are down only when there are no others. */
export function alternatives(targets: readonly TargetOption[], current: string): TargetOption[] {
  const others = targets.filter(({ name }) => name !== current);
  const reachable = others.filter(({ state }) => state === null || !isDown(state));
  return (reachable.length > 0 ? reachable : others).slice(0, maxAlternatives);
}
