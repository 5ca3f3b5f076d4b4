/** The documented alert names that differ from their cause. Users' routes match these names. */
const releasedNames: ReadonlyMap<string, string> = new Map([
  ['missing', 'StarlingMachineMissing'],
  ['filesystem-full', 'StarlingFileSystemFull'],
  ['memory-used', 'StarlingMemoryShort'],
  ['cut-off', 'StarlingNodeIsolated'],
  ['mount-unusable', 'StarlingSourceFailed'],
]);

/**
 * Returns the Prometheus alert name for a kind of finding, such as `StarlingRaidDegraded`. Each kind needs its own
 * name, because Alertmanager's usual inhibition rule lets a critical alert mute all warnings of the same name.
 */
export function alertNameOf(cause: string): string {
  const words = cause.split(/[^A-Za-z0-9]+/).map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  return releasedNames.get(cause) ?? `Starling${words.join('')}`;
}
