/**
 * Release 0.5.0 named an entrance of a machine after the machine and the port. Users have written these names into mutes,
 * silences, routes and programs, so the names keep matching:
 *
 *     shop.example/wiki/     web-1:443/wiki/
 *     shop-web:8080          nas:8080, or shop-web.nas:8080 for a port at one address
 */
import type { NodeId } from '@starling/gossip/format';
import { declarerOf } from '@starling/monitor/api';
import type { FinderView } from '../finder-view.ts';
import type { AgreedEntrance } from './agreed.ts';
import { type Entrance, entrancesKind } from './record.ts';

type View = Pick<FinderView, 'nameOf' | 'record'>;

/** Returns the former names of an entrance on all machines that have the entrance. */
export function allFormerNamesOf(entrance: AgreedEntrance, view: View): string[] {
  return [...entrance.probers.keys()].flatMap((node) => formerNamesOf(entrance, node, view));
}

/** Returns the former names of an entrance on one machine. A name that another entrance still has is left out. */
export function formerNamesOf({ isOfCluster, probers }: AgreedEntrance, node: NodeId, view: View): string[] {
  const entrance = isOfCluster ? undefined : probers.get(node);
  if (entrance === undefined) return [];
  const present = view.record(entrancesKind, node)?.entrances ?? [];
  return namesOfRelease(entrance, view.nameOf(node)).filter((former) => !present.some(({ name }) => name === former));
}

function namesOfRelease({ name, declaredBy, backend, port }: Entrance, machine: string): string[] {
  const [, site = '', path = ''] = /^([^:/]*)[^/]*(.*)$/s.exec(name) ?? [];
  // Only a web server declares with a single word, such as `nginx`.
  if (declarerOf({ declaredBy }).name === '') return port === 80 || port === 443 ? [`${machine}:${port}${path}`] : [];
  // A site of a router label has a backend, and has always had its host name.
  const isPublishedPort = declarerOf({ declaredBy }).kind === 'container' && backend === '';
  return isPublishedPort ? [`${machine}:${port}${path}`, `${site}.${machine}:${port}${path}`] : [];
}
