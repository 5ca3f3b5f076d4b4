/**
 * Writes the `reason` of a report from its facts (PROTOCOL 4.17). Nodes of release 0.10.0 read some facts only from these
 * words, and all watchers must agree on the words, so a `reason` must not be reworded.
 */
import { formatCount, listOf } from '@starling/contract';
import { truncateText } from '@starling/gossip/format';
import { type ChangeFacts, declaredTypes, type FieldChange, undos } from './declared-change.ts';
import type { ReportedObstacle, ReportFacts } from './report-facts.ts';

export const maxReasonBytes = 120;
const maxManagerLength = 26;
const maxNamedFields = 3;

/** While the Kubernetes API is down, this suffix marks the description of a problem as possibly outdated. */
export const lastKnownMark = ' (last known)';
export const keepsFailing = 'its pods keep failing';
export const onlyPodIsNotReady = 'its only pod is not ready';
export const scaledToZero = 'was scaled to zero';
export const unreachablePods = 'up according to Kubernetes, but its pods are unreachable';
export const unendingRun = 'a run does not end';
export const firstBackendField = 'its first backend';
export const deletedText = 'it was deleted';

export const obstacleTexts: Readonly<Record<ReportedObstacle, string>> = {
  webhook: 'an admission webhook does not answer',
  quota: 'a quota forbids more pods',
  rejected: 'the API server rejects the pods',
  'image-absent': 'the image cannot be pulled',
  image: 'the image cannot be pulled',
  configuration: 'a Secret or ConfigMap is missing, or the container cannot be created',
  'no-address': 'no pod address is left',
  sandbox: 'the network or sandbox of the pod cannot be set up',
  volume: 'a volume cannot be mounted',
  'out-of-memory': 'the containers are killed for lack of memory',
  liveness: 'the liveness probe fails',
  crash: 'the containers crash',
  'machine-lost': 'the machine of the pods is not ready',
  unschedulable: 'no machine can take the pods',
  startup: 'the startup probe fails',
  readiness: 'the readiness probe fails',
};

/**
 * Describes a dead workload or a stuck rollout, such as `0 of 2 pods are ready: the containers crash`.
 * @param why other words for the obstacle
 */
export function describeProblem(
  isStuck: boolean,
  { obstacle, desiredPods = 0, isRecurring }: ReportFacts,
  why: string | undefined = obstacle && obstacleTexts[obstacle],
): string {
  let problem = desiredPods === 1 ? onlyPodIsNotReady : `0 of ${formatCount(desiredPods)} pods are ready`;
  if (isRecurring === true) problem = keepsFailing;
  if (isStuck) problem = 'the rollout has passed its deadline';
  return why === undefined ? problem : `${problem}: ${why}`;
}

/** Returns the `reason` of a report in the state `changed`. Unlike the facts, this text may be cut. */
export function reasonOfChange(change: ChangeFacts): string {
  const reason = headOf(change) + describeChange(change);
  return new TextEncoder().encode(reason).length <= maxReasonBytes
    ? reason
    : `${truncateText(reason, maxReasonBytes - 3)}...`;
}

function headOf({ type, kind, undo, argument, manager }: ChangeFacts): string {
  const parts = [declaredTypes.indexOf(type), kind, undos.indexOf(undo), argument, manager.slice(0, maxManagerLength)];
  return `${parts.join('|')}|`;
}

/** The fields of a NetworkPolicy always have a value, so only a new policy adds any. Only a new Ingress names its first backend. */
export function isCreation({ kind, fields }: ChangeFacts): boolean {
  return (kind === 'NetworkPolicy' && fields[0]?.edit === 'added') || fields[0]?.field === firstBackendField;
}

/** Returns the details of a change, such as `the image of php went from blog:1 to blog:2`. */
export function describeChange(change: ChangeFacts): string {
  const { type, kind, deleted, fields, reads, others } = change;
  if (deleted !== '') return kind === 'ConfigMap' ? `the ConfigMap ${deleted} was deleted` : deletedText;
  if (isCreation(change)) return fields.map(({ field, to }) => `${field} is ${to}`).join(', ');
  if (type === 'stopped') return fields.map(({ from, to }) => `from ${from} to ${to}`).join();
  if (type !== 'restarted') return describeFields(change);
  const names = reads.map((source) => `the ${source}`);
  return others === 0 ? listOf(names) : `${names.join(', ')} and ${others} more`;
}

/** Names the first field, and as many further fields as fit into a `reason`. The other fields are counted. */
function describeFields(change: ChangeFacts): string {
  // An image that has only moved to another repository keeps its short name. Another field tells of that move.
  const telling = change.fields.filter(
    ({ container, edit, from, to }) => container === '' || edit !== 'replaced' || imageNameOf(from) !== imageNameOf(to),
  );
  const texts = (telling.length > 0 ? telling : change.fields).map(describeField);
  const room = maxReasonBytes - headOf(change).length;
  for (let count = Math.min(maxNamedFields, texts.length); ; count--) {
    const others = texts.length - count + change.others;
    const text = `${texts.slice(0, count).join(', ')}${others === 0 ? '' : `, and ${others} more`}`;
    if (count <= 1 || text.length <= room) return text;
  }
}

function describeField({ field, container, edit, from, to }: FieldChange): string {
  if (edit === 'hidden') return `${field} changed`;
  const show = container === '' ? String : imageNameOf;
  if (edit !== 'replaced') return `${field} was ${edit}${to === '' ? '' : ` (${show(to)})`}`;
  return `${field} went from ${show(from)} to ${show(to)}`;
}

/** Returns the name of an image for people, such as `blog:2`. A commit or a digest is cut to 12 digits. */
export function imageNameOf(reference: string): string {
  return reference.slice(reference.lastIndexOf('/') + 1).replace(/(?:sha256:)?([\da-f]{12})[\da-f]{20,}/g, '$1');
}
