/** Applies the routes of the policy: which receivers get an incident, and how often a critical incident is repeated. */
import { type NodeStatus, printable } from '@starling/contract';
import {
  checkNamesOf,
  type Finding,
  groupByIncident,
  raisesAlert,
  type ReceiversResponse,
} from '@starling/monitor/api';
import { isOwnerSelected, selectsOwners } from '../../core/policy/owner-selector.ts';
import { describeRoute, type Route } from '../../core/policy/sections/routes.ts';
import { isSelected } from '../../core/policy/selector.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { receiversKind } from '../../records/notification-records.ts';
import type { MessageItem, Notification } from './message.ts';

type NodeOf = (id: string) => Pick<NodeStatus, 'name' | 'labels'> | undefined;

export class Routing {
  /** The names of the senders' receivers, and of all receivers that have a route. */
  readonly receivers: readonly string[];
  readonly #routes: readonly Route[];
  readonly #nodeOf: NodeOf;

  constructor(receivers: readonly string[], routes: readonly Route[], nodeOf: NodeOf) {
    this.receivers = [...new Set([...receivers, ...routes.map(({ receiver }) => receiver)])];
    this.#routes = routes;
    this.#nodeOf = nodeOf;
  }

  /**
   * Returns the receivers that get an incident with these findings. Each has the time between its reminders, which is
   * infinite if it gets none.
   */
  select(findings: readonly Finding[], severity: Finding['severity']): ReadonlyMap<string, number> {
    const selected = new Map<string, number>();
    // A stolen key may have signed the routes, so every receiver gets the warning about that key.
    const trustedRoutes = findings.some(({ cause }) => cause === 'policy-lapsed') ? [] : this.#routes;
    for (const receiver of this.receivers) {
      const routes = trustedRoutes.filter((route) => route.receiver === receiver);
      const matching = routes.filter(
        (route) =>
          (severity === 'critical' || route.severity === 'warning') &&
          findings.some((finding) => this.#matches(route, finding)),
      );
      const repeats = severity === 'critical' ? matching.flatMap(({ repeatMs }) => repeatMs ?? []) : [];
      if (routes.length === 0 || matching.length > 0) selected.set(receiver, Math.min(...repeats));
    }
    return selected;
  }

  /** Tells a team whose routes select only its namespaces that it gets an incident merely as a victim. */
  withCauseElsewhere(message: Notification, receiver: string): Notification {
    const routes = this.#routes.filter((route) => route.receiver === receiver);
    if (routes.length === 0 || !routes.every(({ on }) => selectsOwners(on))) return message;
    const withRemark = (item: MessageItem): MessageItem => {
      const { finding, status, incident } = item;
      const isOwn = routes.some((route) => this.#matches({ ...route, checks: [], classes: [] }, finding));
      if (status !== 'begun' || incident === undefined || isOwn) return item;
      if (incident.affected === undefined && finding.harm === undefined) return item;
      const namespace = finding.owners?.[0]?.namespace;
      const place = namespace === undefined ? '' : `, in the namespace ${namespace}`;
      const remark = `${finding.harm?.link === 'lead' ? finding.name : 'The cause'} lies outside your workloads${place}`;
      const affected = incident.affected === undefined ? remark : `${incident.affected}. ${remark}`;
      return { ...item, incident: { ...incident, affected, alsoAffected: undefined } };
    };
    const [first, ...others] = message.items;
    return { ...message, items: [withRemark(first), ...others.map(withRemark)] };
  }

  #matches({ on, checks, classes }: Route, finding: Finding): boolean {
    const { cause, subject, owners = [] } = finding;
    if (checks.length > 0 && !checkNamesOf(finding).some((name) => checks.includes(name))) return false;
    if (classes.length > 0 && !classes.includes(kindOf(cause).class)) return false;
    const machines = subject.nodes.flatMap((id) => this.#nodeOf(id) ?? []);
    return (
      Object.keys(on).length === 0 ||
      machines.some((machine) => isSelected(on, machine)) ||
      owners.some((owner) => isOwnerSelected(on, owner, machines))
    );
  }
}

export function listReceivers({
  network,
  policy,
  findings,
}: Needs<'network' | 'policy' | 'findings'>): ReceiversResponse {
  const nodes = new Map(network.statuses().map((node) => [node.id, node]));
  const senders = [...nodes.values()].map(({ id, name }) => ({
    name,
    receivers: network.record(receiversKind, id) ?? [],
  }));
  const routes = policy()?.routes ?? [];
  const routing = new Routing(
    senders.flatMap(({ receivers }) => receivers),
    routes,
    (id) => nodes.get(id),
  );
  const incidents = groupByIncident(findings())
    .filter(({ cause, affected }) => [cause, ...affected].some(raisesAlert))
    .map(({ cause, affected, severity }) => ({
      cause,
      selected: routing.select([cause, ...affected.filter(raisesAlert)], severity),
    }));
  return {
    asOf: network.asOf(),
    receivers: routing.receivers.map((name) => ({
      name: printable(name),
      senders: senders.filter(({ receivers }) => receivers.includes(name)).map((sender) => printable(sender.name)),
      routes: routes.filter(({ receiver }) => receiver === name).map(describeRoute),
      incidents: incidents.filter(({ selected }) => selected.has(name)).map(({ cause }) => cause.sentence),
    })),
  };
}
