/** The labels by which a member says what kind of member it is (PROTOCOL 4.29). Only Starling sets these labels. */

interface Labelled {
  readonly labels: Readonly<Record<string, string>>;
}

/** The value `telemetry` marks a node that only measures its machine, and `library` a program that embeds the network. */
export const modeLabel = 'starling.mode';

/** The value `true` marks a replica. */
export const replicaLabel = 'starling.replica';

/** Returns false for a member that applies no policy, evaluates no rule, and answers no question of the monitor. */
export function runsMonitor(member: Labelled): boolean {
  return member.labels[modeLabel] !== 'telemetry' && !isProgram(member);
}

/** Returns true for a program that embeds the network, and false for a node. */
export function isProgram({ labels }: Labelled): boolean {
  return labels[modeLabel] === 'library';
}

/** Returns true for one of several equal pods or processes. Unlike a machine, a replica is not expected back. */
export function isReplica({ labels }: Labelled): boolean {
  return labels[replicaLabel] === 'true';
}
