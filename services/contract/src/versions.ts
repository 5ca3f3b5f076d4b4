/** Which versions of Starling the nodes run, so that an operator sees which nodes still need an upgrade. */
import { compareNumerically, groupBy, listOf, printable } from '@starling/runtime/basics';
import { type Labelled, nounOfMembers } from './replicas.ts';
import type { NodeSummary } from './types.ts';

export interface VersionGroup {
  readonly version: string;
  /** The names of the nodes that run the version. */
  readonly names: readonly string[];
}

/** The number of versions that a sentence names. Each node states its own version, so there could be thousands. */
const maxNamedVersions = 4;

/**
 * Groups the running nodes by version, newest version first. Absent nodes do not count, since nobody knows with which
 * version they will return. Neither do nodes whose version has not arrived yet.
 */
export function groupByVersion(nodes: readonly Pick<NodeSummary, 'name' | 'state' | 'version'>[]): VersionGroup[] {
  const running = nodes.filter(({ state, version }) => version !== '' && state !== 'failed' && state !== 'left');
  return [...groupBy(running, ({ version }) => version)]
    .map(([version, group]) => ({ version, names: group.map(({ name }) => name) }))
    .sort((a, b) => compareNumerically(b.version, a.version));
}

/** Returns `Versions are mixed: 0.11.0 on 8 machines; 0.10.0 on web-1 and web-2.`, or null unless the versions differ. */
export function describeMixedVersions(
  groups: readonly VersionGroup[],
  members: readonly Labelled[] = [],
): string | null {
  if (groups.length < 2) return null;
  const parts = groups.slice(0, maxNamedVersions).map(({ version, names }, position) => {
    // The nodes with an older version are named, since they need the upgrade.
    const isCounted = position === 0 && names.length > 1;
    return `${version} on ${isCounted ? `${names.length.toLocaleString('en')} ${nounOfMembers(members)}s` : listOf([...names].sort(compareNumerically))}`;
  });
  const omitted = groups.length - parts.length;
  if (omitted > 0) parts.push(`and ${omitted} more`);
  return printable(`Versions are mixed: ${parts.join('; ')}.`);
}
