/**
 * Decides whether a change belongs to another application than a given service. Messages, pages and the markers of charts
 * share this rule. Owners and paths are the ids of subjects of the graph, such as `unit/NODE/container shop/web`.
 */
import type { Change } from './routes/changes.ts';
import { decodeContainer } from './units.ts';

/** The types of changes whose subject is a path. */
export const fileChangeTypes: readonly string[] = ['edited', 'touched', 'folder-changed', 'linked'];

/** A long name of a container has lost its middle, and so keeps only this many characters of its project. */
const keptProjectLength = 15;

/** Returns true if an owner is on the path, or is in the Compose project of a container on the path, or is the namespace of a subject. */
export function isOwnerOnPath(owner: string, path: ReadonlySet<string>): boolean {
  if (path.has(owner)) return true;
  const [, namespace] = /^namespace\/\/(.+)/.exec(owner) ?? [];
  if (namespace !== undefined)
    return [...path].some((id) => id.startsWith(`workload//${namespace}/`) || id.startsWith(`service//${namespace}/`));
  return isContainer(owner) && [...path].some((id) => isSameProject(owner, id));
}

/**
 * @param path the service, and all that it needs
 * @param servesSite returns true if some site needs the subject
 */
export function isOfOtherApplication(
  { type, owners = [] }: Pick<Change, 'type' | 'owners'>,
  path: ReadonlySet<string>,
  servesSite: (id: string) => boolean,
): boolean {
  if (owners.length === 0 || owners.some((owner) => isOwnerOnPath(owner, path))) return false;
  // A systemd unit can be a firewall, or a worker that shares its release with a web server.
  const hasUnit = owners.some((owner) => owner.startsWith('unit/') && !isContainer(owner));
  // A container can mount the files of a site that runs without containers, in order to make backups.
  const hasService = [...path].some((id) => /^(?:check|port|unit)\//.test(id));
  const mayBeBorrowed = fileChangeTypes.includes(type) && hasService && ![...path].some(isContainer);
  return hasUnit || mayBeBorrowed ? owners.some(servesSite) : true;
}

/** Returns the machine of a subject that is a container, and the container's Compose project if it may have a project. */
function containerOf(id: string): { node: string; project: string | undefined; isCut: boolean } | undefined {
  const [, node = '', unit = ''] = /^unit\/([^/]*)\/(.*)/.exec(id) ?? [];
  const container = decodeContainer(unit);
  if (container === undefined) return undefined;
  const { project, service, cutProject } = container;
  return { node, project: cutProject ?? (service && project), isCut: cutProject !== undefined };
}

function isContainer(id: string): boolean {
  return containerOf(id) !== undefined;
}

function isSameProject(firstId: string, secondId: string): boolean {
  const first = containerOf(firstId);
  const second = containerOf(secondId);
  if (first?.project === undefined || second?.project === undefined || first.node !== second.node) return false;
  const length = first.isCut || second.isCut ? keptProjectLength : Infinity;
  return first.project.slice(0, length) === second.project.slice(0, length);
}
