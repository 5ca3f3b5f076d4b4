/**
 * Finds the items of a valid policy that would silently do nothing, such as a name that refers to nothing.
 * `starling apply` prints these doubts, and the nodes show them as the finding `policy-doubtful`.
 */
import { isIP } from 'node:net';
import type { NodeStatus } from '@starling/contract';
import { suggestName } from '@starling/runtime';
import { findingKinds } from '../findings/finding-kinds.ts';
import { maxReceivers } from '../../records/notification-records.ts';
import type { ServiceCheck } from './check-definition.ts';
import { selectsOwners } from './owner-selector.ts';
import type { Policy } from './policy.ts';
import { isCatchAll, type Route } from './sections/routes.ts';
import { describeSelector, isSelected, type NodeSelector } from './selector.ts';

export interface Doubt {
  readonly text: string;
  /** True if a receiver misses incidents that the author of the policy meant it to get. */
  readonly losesAlerts: boolean;
}

type NamedNode = Pick<NodeStatus, 'name' | 'labels'>;

/** What is known of the network. Names are not compared with a list that is absent. */
export interface KnownNetwork {
  readonly nodes?: readonly NamedNode[];
  /** The names of the receivers that any sender has. */
  readonly receivers?: readonly string[] | undefined;
  /** The names of the rules in the nodes' own rules files. */
  readonly rules?: readonly string[];
}

/** Returns the doubts that lose alerts first. */
export function findDoubts(policy: Policy, { nodes, receivers: listed, rules = [] }: KnownNetwork = {}): Doubt[] {
  // A sender publishes only its first receivers, so a full list may lack some names.
  const receivers = new Set(listed).size < maxReceivers ? listed : undefined;
  const losing = [
    ...policy.routes.flatMap((route) => unknownChecksOf(route, policy.checks)),
    ...(nodes
      ? ofMachines(policy.routes).flatMap(({ receiver, on }) => unselected(`route ${receiver}`, on, nodes))
      : []),
    ...(receivers ? unknownReceivers(policy.routes, receivers) : []),
  ];
  const others = [
    ...policy.doubts,
    ...unknownMutedRules(policy, rules),
    ...(nodes ? unknownMachines(policy, nodes) : []),
    ...(nodes && receivers ? unroutedIncidents(policy, receivers, nodes) : []),
  ];
  return [...new Set([...losing, ...others])].map((text) => ({ text, losesAlerts: losing.includes(text) }));
}

function unknownChecksOf(route: Route, checks: readonly ServiceCheck[]): string[] {
  const names = checks.map(({ name }) => name);
  // A name with a dot, a colon or a slash may be an entrance, which the policy does not list.
  return route.checks
    .filter((name) => !names.includes(name) && !/[.:/]/.test(name))
    .map((name) => `route ${route.receiver}: the policy has no check ${name}${suggestName(name, names)}`);
}

function unknownReceivers(routes: readonly Route[], receivers: readonly string[]): string[] {
  return routes
    .filter(({ receiver }) => !receivers.includes(receiver))
    .map(({ receiver }) => {
      const advice = suggestName(receiver, receivers) || `. Write ${receiver}= before its address`;
      return `route ${receiver}: no sender has a receiver of this name${advice}`;
    });
}

function unknownMutedRules({ windows, mutes, rules, checks }: Policy, rulesOfNodes: readonly string[]): string[] {
  const known = new Set([
    ...findingKinds.keys(),
    // A mute of this gap accepts the gap.
    'no-sender-outside',
    ...rulesOfNodes,
    ...rules.map(({ name }) => name),
    ...checks.map(({ name }) => `check:${name}`),
  ]);
  const items = [
    ...windows.map(({ name, rules: muted }) => ({ item: `window ${name}`, muted })),
    ...mutes.map(({ name, rule: muted }) => ({ item: `mute ${name}`, muted })),
  ];
  return items.flatMap(({ item, muted }) =>
    muted
      // The first part of a finding id such as `filesystem-full:/data` is the name of the rule.
      .filter((rule) => !known.has(rule) && !known.has(rule.split(':')[0] ?? ''))
      .map((rule) => `${item}: no rule or check is named ${rule}${suggestName(rule, known)}`),
  );
}

function unknownMachines({ rules, checks, windows, mutes, jobs }: Policy, nodes: readonly NamedNode[]): string[] {
  const machinesOf = (noun: string, { name, needs }: Policy['jobs'][number], machine: string | null): string[] =>
    [machine, ...needs.map((need) => (need.type === 'machine' || need.type === 'port' ? need.name : null))]
      .filter((wanted) => wanted !== null && !hasMachine(nodes, wanted))
      .map((wanted) => `${noun} ${name}: no node has name=${wanted}`);
  return [
    ...rules.flatMap(({ name, on }) => unselected(`rule ${name}`, on, nodes)),
    ...checks.flatMap(({ name, on }) => unselected(`check ${name}`, on, nodes)),
    ...ofMachines(windows).flatMap(({ name, on }) => unselected(`window ${name}`, on, nodes)),
    ...ofMachines(mutes.map(({ on = {}, ...mute }) => ({ ...mute, on }))).flatMap(({ name, on, machine }) => [
      ...unselected(`mute ${name}`, on, nodes),
      ...(machine === undefined || nodes.some((node) => node.name === machine)
        ? []
        : [`mute ${name}: no node has name=${machine}`]),
    ]),
    ...checks.flatMap((check) => machinesOf('check', check, check.machine)),
    ...jobs.flatMap((job) => machinesOf('job', job, null)),
  ];
}

/** Namespaces come and go, and only the watchers of a cluster know them, so a selector of namespaces raises no doubt. */
function ofMachines<Item extends { readonly on: NodeSelector }>(items: readonly Item[]): Item[] {
  return items.filter(({ on }) => !selectsOwners(on));
}

function unselected(item: string, on: NodeSelector, nodes: readonly NamedNode[]): string[] {
  return nodes.some((node) => isSelected(on, node)) ? [] : [`${item}: no node has ${describeSelector(on)}`];
}

/** A machine is known by its node's name or by the label `machine`, each with or without a domain. */
function hasMachine(nodes: readonly NamedNode[], wanted: string): boolean {
  const host = `${wanted.toLowerCase()}.`;
  return nodes
    .flatMap(({ name, labels }) => [name, labels['machine'] ?? name])
    .map((name) => `${name.toLowerCase()}.`)
    .some((name) => name.startsWith(host) || host.startsWith(name));
}

function unroutedIncidents(
  { routes, checks }: Policy,
  receivers: readonly string[],
  nodes: readonly NamedNode[],
): string[] {
  const working = routes.filter(({ receiver }) => receivers.includes(receiver));
  const hasNoRoute = (name: string): boolean => !working.some(({ receiver }) => receiver === name);
  if (receivers.length === 0 || receivers.some(hasNoRoute) || working.some(isCatchAll)) return [];
  const mayBeRouted = ({ name, machine, target, isOnEachNode }: ServiceCheck): boolean => {
    const mayHaveMachine = machine !== null || isOnEachNode || isIP(target.host) > 0 || hasMachine(nodes, target.host);
    return working.some(
      (route) =>
        (route.checks.length === 0 || route.checks.includes(name)) &&
        (route.classes.length === 0 || route.classes.includes('service')) &&
        (Object.keys(route.on).length === 0 || mayHaveMachine || selectsOwners(route.on)),
    );
  };
  return [
    ...checks
      .filter((check) => !mayBeRouted(check))
      .map(({ name }) => `check ${name}: its outage reaches nobody. Name the check in a route, or give it a "machine"`),
    'routes: nobody gets a critical incident that matches no route. Give one receiver the route { "severity": "critical" }',
  ];
}
