/**
 * Runs on the elected watchers: reports each NetworkPolicy that was created, edited or deleted. A report has no way back.
 * Policies add up, so deleting a policy may open a whole namespace, or may cut off the pods that the policy admits.
 */
import { withoutAddresses } from '@starling/runtime/masking';
import type { ClusterWorkload, WorkloadSnapshot } from '../../platform/kubernetes/cluster.ts';
import {
  type ClusterNetworkPolicy,
  type LabelRequirement,
  selectsLabels,
  type TrafficRules,
} from '../../platform/kubernetes/network-policies.ts';
import { type ChangeFacts, type FieldChange, noDetails } from '../../records/kubernetes/declared-change.ts';
import { reasonOfChange } from '../../records/kubernetes/report-texts.ts';
import { reportOf, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import { fieldChangeOf } from './declared-changes.ts';

/** An older policy that appears has only become visible, as when a right returns. The clocks of the machines differ. */
const maxNewAgeMs = 10 * 60_000;
/** A change lists at most this many workloads. Otherwise the change concerns the whole namespace. */
const maxListedWorkloads = 3;
const maxScopeLength = 200;

export class NetworkPolicyChanges {
  /** The policies of the previous round by name; null until the first listing. */
  #policies: ReadonlyMap<string, ClusterNetworkPolicy> | null = null;

  report(
    policies: WorkloadSnapshot['networkPolicies'],
    workloads: readonly ClusterWorkload[],
    atMs: number,
  ): WorkloadReport[] {
    if (policies === undefined || policies === 'forbidden') return [];
    const previous = this.#policies;
    const present = new Map(policies.map((policy) => [policy.name, policy]));
    this.#policies = present;
    if (previous === null) return [];
    const created = policies.filter(({ name, createdAtMs }) => !previous.has(name) && atMs - createdAtMs < maxNewAgeMs);
    return [...previous.keys(), ...created.map(({ name }) => name)].flatMap((name) => {
      const before = previous.get(name);
      const after = present.get(name);
      const shownName = withoutAddresses(name);
      const details = before === after ? null : compare(shownName, before, after);
      if (details === null) return [];
      const reads = selectedWorkloads(name, [before ?? [], after ?? []].flat(), workloads);
      const change: ChangeFacts = {
        ...noDetails,
        type: 'reconfigured',
        kind: 'NetworkPolicy',
        undo: '',
        argument: '',
        ...details,
        reads,
      };
      return reportOf.change(shownName, change, reasonOfChange(change), atMs);
    });
  }
}

/** Kubernetes records no program for a deletion, or for the removal of a field. */
function compare(
  name: string,
  before: ClusterNetworkPolicy | undefined,
  after: ClusterNetworkPolicy | undefined,
): Pick<ChangeFacts, 'manager' | 'deleted' | 'fields'> | null {
  if (after === undefined) return { manager: '', deleted: name.slice(name.indexOf('/') + 1), fields: [] };
  const fields = [
    differenceOf('its scope', before && describeScope(before.selector), describeScope(after.selector)),
    differenceOfTraffic('incoming traffic', before?.incoming, after.incoming),
    differenceOfTraffic('outgoing traffic', before?.outgoing, after.outgoing),
  ].flat();
  const manager = before === undefined || after.managedAtMs > before.managedAtMs ? after.manager : '';
  return fields.length === 0 ? null : { manager, deleted: '', fields };
}

function differenceOf(field: string, from: string | undefined, to: string): FieldChange[] {
  return from === to ? [] : [fieldChangeOf(field, '', from, to)];
}

function differenceOfTraffic(field: string, before: TrafficRules | undefined, after: TrafficRules): FieldChange[] {
  if (before === undefined && after.effect === 'unregulated') return [];
  if (before?.effect !== after.effect || before.hash === after.hash)
    return differenceOf(field, before?.effect, after.effect);
  return [{ field: `the rules for ${field}`, container: '', edit: 'hidden', from: '', to: '', isMasked: false }];
}

/** Returns words such as `the pods with app=db`, in the syntax of kubectl's selectors. */
function describeScope(selector: readonly LabelRequirement[]): string {
  const terms = selector.map(({ key, operator, values = [] }) => {
    if (values.length === 0) return operator === 'Exists' ? key : `!${key}`;
    return operator === 'In' && values.length === 1
      ? `${key}=${values.join()}`
      : `${key} ${operator.toLowerCase()} (${values.join()})`;
  });
  return terms.length === 0 ? 'all pods' : withoutAddresses(`the pods with ${terms.join()}`).slice(0, maxScopeLength);
}

/** Returns the workloads that any version of a policy selects, or an empty list for the whole namespace. */
function selectedWorkloads(
  policyName: string,
  versions: readonly ClusterNetworkPolicy[],
  workloads: readonly ClusterWorkload[],
): string[] {
  if (versions.some(({ selector }) => selector.length === 0)) return [];
  const prefix = policyName.slice(0, policyName.indexOf('/') + 1);
  const selected = workloads.flatMap(({ name, labels = {} }) =>
    name.startsWith(prefix) && versions.some(({ selector }) => selectsLabels(selector, labels)) ? name : [],
  );
  return selected.length > maxListedWorkloads ? [] : selected.sort();
}
