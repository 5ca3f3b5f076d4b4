/**
 * The only decoder of the names that nodes publish for units and for the owners of ports. Nodes of 0.10.0 compare these
 * names byte by byte, so the names stay the identity in records and in the API, and logic asks this file for their parts.
 */

const prefixedTypes = ['container', 'pod', 'guest', 'workload'] as const;

export interface Unit {
  /** A `plain` name has no prefix: a systemd unit such as `redis.service`, or a pod whose name is known. */
  readonly type: (typeof prefixedTypes)[number] | 'plain';
  /** The name without its prefix, such as `shop/db` for `container shop/db`. */
  readonly name: string;
}

export function decodeUnit(unit: string): Unit {
  const type = prefixedTypes.find((prefix) => unit[prefix.length] === ' ' && unit.startsWith(prefix));
  return type === undefined ? { type: 'plain', name: unit } : { type, name: unit.slice(type.length + 1) };
}

export interface ContainerUnit {
  /** The Compose project. A container outside Compose has its own name or its id here. */
  readonly project: string;
  /** The Compose service, with the number of its replica. */
  readonly service: string | undefined;
  /** The start of `project`, if a long name has lost its middle there. */
  readonly cutProject: string | undefined;
  /** The short id with which the name begins. Compose also puts the id before the name of a container that it replaces. */
  readonly id: string | undefined;
  /** True if only the id is known, and perhaps the program, as in `container 5d5d5d5d5d5d (postgres)`. */
  readonly isUnnamed: boolean;
}

/** Returns undefined if the unit is no container. */
export function decodeContainer(unit: string): ContainerUnit | undefined {
  const { type, name } = decodeUnit(unit);
  if (type !== 'container') return undefined;
  const [, project = '', service] = /^([^\s/]*)(?:\/(\S+))?/.exec(name) ?? [];
  const [, id, idEnd] = /^([0-9a-f]{12})(\w?)/.exec(name) ?? [];
  return { project, service, cutProject: /^([^~]+)~/.exec(project)?.[1], id, isUnnamed: idEnd === '' };
}

/** Turns `container 5d5d5d5d5d5d (postgres)` into `postgres in container 5d5d5d5d5d5d`, and keeps any other name. */
export function withProgramFirst(container: string): string {
  return container.replace(/^(.+) \((.+)\)$/, '$2 in $1');
}

/** The parts of a port's owner, such as `nginx`, `shop/db`, `user 999` or `postgres in container 5d5d5d5d5d5d`. */
export interface DecodedOwner {
  /** The name or number of the user, if nothing else is known about the owner. */
  readonly user: string | undefined;
  readonly isContainer: boolean;
  readonly containerId: string | undefined;
  /** The owner without a user and without the id of a container. */
  readonly rest: string;
  /** The first word, if that word is long enough to identify a program in a line of a log. */
  readonly programWord: string | undefined;
}

export function decodeOwner(owner: string): DecodedOwner {
  const [known = '', user, containerId] = /^user (.*)|container ([0-9a-f]{12})/.exec(owner) ?? [];
  const isContainer = /\bcontainer\b|\//.test(owner);
  const programWord = /^(?!user\b|container\b)[a-z]{4,}/i.exec(owner)?.[0];
  return { user, isContainer, containerId, rest: owner.replace(known, ''), programWord };
}
