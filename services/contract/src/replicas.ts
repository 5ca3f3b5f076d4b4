/**
 * Tells replicas from machines in the answers of the API, and counts both. A replica is one of several equal pods or
 * processes. PROTOCOL 4.29 defines the labels.
 */
import { listOf } from '@starling/runtime/basics';
import { formatCount } from './quantities.ts';

export interface Labelled {
  readonly labels?: Readonly<Record<string, string>>;
}

export function isReplica({ labels = {} }: Labelled): boolean {
  return labels['starling.replica'] === 'true';
}

export function isProgram({ labels = {} }: Labelled): boolean {
  return labels['starling.mode'] === 'library';
}

const nouns = ['machine', 'pod', 'program'] as const;

/** A node is a replica only in a pod, whereas a program can run anywhere. */
function nounOf(member: Labelled): (typeof nouns)[number] {
  if (isProgram(member)) return 'program';
  return isReplica(member) ? 'pod' : 'machine';
}

/** Returns `machine`, `pod` or `program` if that noun fits all members, and otherwise `member`. */
export function nounOfMembers(members: readonly Labelled[]): string {
  return nouns.find((noun) => members.every((member) => nounOf(member) === noun)) ?? 'member';
}

/** Returns a text such as `3 machines`, `3 machines and 2 programs` or `10 pods on 1 machine`. */
export function countMembers(members: readonly Labelled[]): string {
  const count = (number: number, noun: string): string => `${formatCount(number)} ${noun}${number === 1 ? '' : 's'}`;
  const counts = nouns.flatMap((noun) => {
    const { length } = members.filter((member) => nounOf(member) === noun);
    return length === 0 ? [] : count(length, noun);
  });
  if (counts.length === 0) return count(0, 'machine');
  const hosts = new Set(members.map((member) => (isReplica(member) ? member.labels?.['machine'] : undefined)));
  return hosts.has(undefined) ? listOf(counts) : `${listOf(counts)} on ${count(hosts.size, 'machine')}`;
}
