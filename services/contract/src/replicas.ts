/**
 * Tells replicas from machines in the answers of the API, and counts both. A replica is one of several equal pods or
 * processes. PROTOCOL 4.29 defines the labels.
 */
import { formatCount } from './quantities.js';

export interface Labelled {
  readonly labels?: Readonly<Record<string, string>>;
}

export function isReplica({ labels = {} }: Labelled): boolean {
  return labels['starling.replica'] === 'true';
}

export function isProgram({ labels = {} }: Labelled): boolean {
  return labels['starling.mode'] === 'library';
}

/** Returns `machine`, `pod` or `replica` if that noun fits all members, and otherwise `member`. */
export function nounOfMembers(members: readonly Labelled[]): string {
  if (!members.some(isReplica)) return 'machine';
  if (!members.every(isReplica)) return 'member';
  // A node is a replica only in a pod, whereas a program can run anywhere.
  return members.some(isProgram) ? 'replica' : 'pod';
}

/** Returns a text such as `3 machines`, `3 machines and 2 replicas` or `10 pods on 1 machine`. */
export function countMembers(members: readonly Labelled[]): string {
  const count = (number: number, noun: string): string => `${formatCount(number)} ${noun}${number === 1 ? '' : 's'}`;
  const replicas = members.filter(isReplica);
  const machines = count(members.length - replicas.length, 'machine');
  if (replicas.length === 0) return machines;
  const counted = count(replicas.length, nounOfMembers(replicas));
  if (replicas.length < members.length) return `${machines} and ${counted}`;
  const hosts = new Set(replicas.map(({ labels = {} }) => labels['machine']));
  return hosts.has(undefined) ? counted : `${counted} on ${count(hosts.size, 'machine')}`;
}
