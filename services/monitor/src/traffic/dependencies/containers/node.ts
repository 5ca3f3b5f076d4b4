/**
 * Learns what the containers of Docker and Podman use, without any right.
 *
 * An edge to a port of a machine joins the machine's own edges, with the container as its unit. An edge to another container
 * of the same machine is a link (links.ts). With `STARLING_DOCKER`, a container keeps its edges through a deployment:
 *
 *     shop/proxy → shop/web → shop/db
 */
import type { Feature, FeatureContext } from '../../../core/feature/feature.ts';
import { NamespaceOwners } from '../namespaces.ts';
import { namespaceEdgesFile } from '../stored.ts';
import type { Watcher } from '../watcher.ts';
import { containerLinkGraph, goneContainers } from './links.ts';
import type { ContainerSource } from './source.ts';
import { derived } from '../../../platform/derived.ts';

/** Every node reads the links, also a node that learns nothing itself. */
export const containerLinksFeature: Feature = {
  start: () => ({ findings: derived(goneContainers), graph: containerLinkGraph }),
};

/** Returns null on a machine whose containers are pods, or belong to none of the nodes that share the machine. */
export async function learnAboutContainers(
  context: FeatureContext,
  source: ContainerSource,
  watcher: Watcher,
): Promise<NamespaceOwners | null> {
  const { container, ownAddress } = context.machine.host.system;
  if (container === 'pod' || ownAddress !== undefined) return null;
  const saved = await context.state(namespaceEdgesFile);
  const owners: NamespaceOwners = new NamespaceOwners(context, source, saved.loaded?.owners ?? [], () =>
    watcher.publishContainers(owners.edges()),
  );
  saved.track(() => ({ owners: owners.save() }));
  return owners;
}
