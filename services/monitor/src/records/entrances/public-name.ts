/** Decides which sites have a name that a node outside their cluster may request. */
import type { Entrance } from './record.ts';

const domainName = /^(?:[a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]*$/;
const privateDomain = /\.(?:arpa|home|internal|lan|local|localdomain|localhost|svc)$/;
/** A name with "~" or "@" may end in a hash or a label, and then does not show the whole path (entrances/names.ts). */
const wholePath = /^(?:\/[\w.:,=+&!'()%-]*)+$/;

export function isDomainName(host: string): boolean {
  return domainName.test(host);
}

export function isPublicDomainName(host: string): boolean {
  return isDomainName(host) && !privateDomain.test(host);
}

/** Returns the host and the path in the name of an entrance. Returns null for a pattern, a port or a private domain. */
export function publicNameOf({ name }: Pick<Entrance, 'name'>): { host: string; path: string } | null {
  const host = name.replace(/\/.*/s, '');
  const path = name.slice(host.length) || '/';
  return isPublicDomainName(host) && wholePath.test(path) ? { host, path } : null;
}
