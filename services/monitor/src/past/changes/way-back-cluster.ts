/** The ways back from the changes of Kubernetes objects. */
import type { ChangeFacts } from '../../records/kubernetes/declared-change.ts';
import type { PlacedChange } from './change-types.ts';
import type { GoodProbes } from './good-probes.ts';
import { shell } from './shell-command.ts';
import { historyOf, returnOf, type WayBack } from './way-back-words.ts';

/** The watchers date the end of a revision and the rollout that has ended it at most this far apart. */
const toleranceMs = 5_000;
const unknownAuthor = 'The author of the change is unknown. A controller would repeat its change.';
const stuckPods = 'A StatefulSet does not replace a pod that is not ready, so delete such a pod.';

/** @param changes the changes of the objects with the same name, oldest first */
export function wayBackInCluster(
  change: PlacedChange,
  changes: readonly PlacedChange[],
  probes: GoodProbes,
): WayBack | undefined {
  const { type, subject, atMs, declared, revisions = [] } = change;
  // An earlier rollout may have lost its details, and so its kind.
  const steps = changes.filter(
    (other) => other.type === type && (type === 'rollout' || other.declared?.kind === declared?.kind),
  );
  if (type === 'stopped' && changes.some((other) => other.type === 'scaled' && other.atMs > atMs)) return undefined;
  const earlier = type === 'rollout' ? revisions.filter(({ untilMs }) => untilMs <= atMs + toleranceMs) : [];
  const good = earlier.filter(({ sinceMs, untilMs }) => probes.passedBetween(sinceMs, untilMs)).at(-1);
  const exact = good && returnToRevision(subject, good.difference);
  if (exact !== undefined) return exact;
  // A revision's diff also shows whether that revision is active again, and which manager replaced it.
  const facts = (good ?? earlier.at(-1))?.difference ?? declared;
  if (facts === undefined || (earlier.length === 0 && steps.some((other) => undoes(other, change)))) return undefined;
  return facts.undo === 'scale' ? returnToReplicas(subject, facts) : historyOfObject(subject, facts, steps, probes);
}

function returnToRevision(object: string, { undo, kind, argument, manager, fields }: ChangeFacts): WayBack | undefined {
  if (undo !== 'rollout') return undefined;
  const [namespace = '', target] = wordsOf(object, kind);
  const notes = [manager === '' ? unknownAuthor : '', kind === 'StatefulSet' ? stuckPods : ''];
  if (/^[1-9]\d*$/.test(argument)) {
    const command = shell`kubectl -n ${namespace} rollout undo ${target} --to-revision ${argument}`;
    return returnOf(`bring ${object} back to revision ${argument}`, command, notes);
  }
  const isWhole = fields.every(({ container, edit, isMasked }) => container !== '' && edit === 'replaced' && !isMasked);
  if (fields.length === 0 || !isWhole) return undefined;
  const images = fields.map(({ container, from }) => `${container}=${from}`);
  const text = `run ${object} with ${fields.map(({ from }) => from).join(' and ')} again`;
  return returnOf(text, shell`kubectl -n ${namespace} set image ${target} ${images}`, notes);
}

/** The precondition keeps a late command from scaling down what somebody has scaled up since. */
function returnToReplicas(object: string, { kind, argument, manager }: ChangeFacts): WayBack | undefined {
  const [namespace = '', target] = wordsOf(object, kind);
  const command = shell`kubectl -n ${namespace} scale ${target} --replicas ${argument} --current-replicas 0`;
  return returnOf(`scale ${object} to ${argument} again`, command, [manager === '' ? unknownAuthor : '']);
}

/** Only Helm's Secret has the revisions of a release, and `helm rollback` without a revision may restore a failed upgrade. */
function historyOfObject(
  object: string,
  { undo, kind, argument, manager }: ChangeFacts,
  steps: readonly PlacedChange[],
  probes: GoodProbes,
): WayBack | undefined {
  const [namespace = '', target] = wordsOf(object, kind);
  const remark = manager === '' ? unknownAuthor : '';
  if (undo === 'helm') {
    const [release = '', releaseNamespace = namespace] = argument.split('/').reverse();
    const command = shell`helm -n ${releaseNamespace} history ${release}`;
    return historyOf(`list the revisions of the Helm release ${release}`, command, steps, probes, remark);
  }
  if (undo !== 'rollout') return undefined;
  const command = shell`kubectl -n ${namespace} rollout history ${target}`;
  return historyOf(`list the revisions of ${object}`, command, steps, probes, remark);
}

/** Returns true if a later change has restored every field of a change. */
function undoes(later: PlacedChange, { atMs, declared }: PlacedChange): boolean {
  const { fields = [], others = 0 } = declared ?? {};
  const isRestored = ({ field, edit, from }: (typeof fields)[number]): boolean =>
    edit === 'replaced' && later.declared?.fields.some((other) => other.field === field && other.to === from) === true;
  return later.atMs > atMs && fields.length > 0 && others === 0 && fields.every(isRestored);
}

/** @param object the object as `namespace/name` */
function wordsOf(object: string, kind: string): [namespace: string, target: string] {
  const [namespace = '', name = ''] = object.split('/');
  return [namespace, `${kind.toLowerCase()}/${name}`];
}
