/** Decides which conditions of a Kubernetes Node are faults. Kubernetes does not say whether `True` is good or bad. */
import type { ClusterMachine } from '../../platform/kubernetes/cluster.ts';

/** What each standard Kubernetes Node condition means for the machine's pods. */
export const conditionEffects: ReadonlyMap<string, string> = new Map([
  ['DiskPressure', 'the kubelet evicts pods to free disk space'],
  ['MemoryPressure', 'the kubelet evicts pods to free memory'],
  ['PIDPressure', 'the kubelet evicts pods to free process ids'],
  ['NetworkUnavailable', 'the pod network of the machine is not set up'],
]);

/** Matches the Node condition types that are healthy when `True`, such as `KernelReady` of Amazon EKS. */
const goodWhenTrue = /(?<!Not|Un)(?:Ready|Healthy|Available)$/;
/** Matches the Node condition types that are never a fault: a role in K3s and RKE2, and notices of GKE and AKS. */
const informational = /^(?:EtcdIsVoter|.*Changed|Swap|VMEventScheduled|Deprecated.*)$/;
const namesFault =
  /Pressure|Un[Aa]vailable|Un[Hh]ealthy|Not(?:Ready|Healthy|Available)|Problem|Deadlock|Read[Oo]nly|Frequent|Corrupt|Fail|Error|XfsShutdown/;
const maxPerMachine = 4;

/**
 * Returns true if a Node condition's name clearly states a fault. Others, such as `RebootScheduled` or
 * `UpdateAvailable=False`, also occur on healthy machines.
 */
export function isCertainFault(condition: string): boolean {
  return namesFault.test(condition) || /(?:Ready|Healthy)=False$/.test(condition);
}

/** Returns the bad conditions, such as `DiskPressure` or `KernelReady=False`, by the name of the machine. */
export function badConditionsOf(machines: readonly ClusterMachine[]): ReadonlyMap<string, readonly string[]> {
  const counts = new Map<string, { isTrue: number; isFalse: number }>();
  for (const { type, isTrue } of machines.flatMap(({ conditions = [] }) => conditions)) {
    const count = counts.get(type) ?? { isTrue: 0, isFalse: 0 };
    count[isTrue ? 'isTrue' : 'isFalse'] += 1;
    counts.set(type, count);
  }
  const isBad = (type: string, isTrue: boolean): boolean => {
    if (informational.test(type)) return false;
    if (goodWhenTrue.test(type)) return !isTrue;
    // If an unfamiliar Kubernetes Node condition is true on several machines and false on none, it is probably normal
    // and not a fault.
    const { isTrue: trueCount = 0, isFalse: falseCount = 0 } = counts.get(type) ?? {};
    return isTrue && (namesFault.test(type) || trueCount === 1 || falseCount > 0);
  };
  return new Map(
    machines.map(({ name, conditions = [] }) => [
      name,
      conditions
        .flatMap(({ type, isTrue }) => (isBad(type, isTrue) ? `${type}${isTrue ? '' : '=False'}` : []))
        .sort((a, b) => Number(isCertainFault(b)) - Number(isCertainFault(a)))
        .slice(0, maxPerMachine),
    ]),
  );
}
