/** Prometheus alert names that the Helm chart has already released for some kinds of findings. They must not change. */
const releasedNames: ReadonlyMap<string, string> = new Map([
  ['missing', 'StarlingMachineMissing'],
  ['filesystem-full', 'StarlingFileSystemFull'],
  ['memory-used', 'StarlingMemoryShort'],
  ['cut-off', 'StarlingNodeIsolated'],
]);

/**
 * Returns the alert name of a cause, such as `StarlingRaidDegraded`. Alertmanager's usual inhibition rules compare
 * alert names, so one name for all causes would let any critical finding mute every warning.
 */
export function alertNameOf(cause: string): string {
  const words = cause.split(/[^A-Za-z0-9]+/).map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  return releasedNames.get(cause) ?? `Starling${words.join('')}`;
}
