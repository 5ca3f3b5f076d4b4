/** The label by which a member without the monitor makes itself known (PROTOCOL 4.29). */

/** The value `telemetry` marks a node that only measures its machine, and `library` a program that embeds the network. */
export const modeLabel = 'starling.mode';

/** Returns false for a member that applies no policy, evaluates no rule, and answers no question of the monitor. */
export function runsMonitor({ labels }: { readonly labels: Readonly<Record<string, string>> }): boolean {
  return labels[modeLabel] !== 'telemetry' && labels[modeLabel] !== 'library';
}
