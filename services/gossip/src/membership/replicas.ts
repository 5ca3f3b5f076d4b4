/** Decides when an absent replica is forgotten (PROTOCOL 8.23). Each member decides by itself, so a rollout costs no record. */
import { kinds } from '../format/bundle.ts';
import { readDescriptorLabels } from '../format/descriptor.ts';
import { isProgram, isReplica } from '../format/member-mode.ts';
import { limits } from '../limits.ts';
import type { Origin } from '../state/origin.ts';

/** Call this function when a new descriptor of the origin is current. */
export function noteReplica(origin: Origin): void {
  const payload = origin.currentBundle(kinds.descriptor)?.bundle.payload(kinds.descriptor);
  const member = { labels: (payload && readDescriptorLabels(payload)) ?? {} };
  origin.isProgram = isProgram(member);
  if (!isReplica(member)) origin.replica = null;
  else origin.replica = origin.isProgram ? 'program' : 'node';
}

/**
 * A node that has failed is kept, because nothing else would report that the node hangs. A member without peers considers
 * nobody failed, so a long suspicion is enough there.
 */
export function isGoneReplica({ replica, state, stateSinceMs }: Origin, nowMs: number, isAlone: boolean): boolean {
  if (replica === null) return false;
  if (state === 'left') return nowMs - stateSinceMs >= limits.leftReplicaMs;
  const isAbsent = state === 'failed' || (isAlone && state === 'suspect');
  return replica === 'program' && isAbsent && nowMs - stateSinceMs >= limits.failedReplicaMs;
}
