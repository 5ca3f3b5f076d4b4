/** The mesh of the network. The gateway is asked for connections only while a graph shows them. */
import { computed, type ComputedRef } from 'vue';
import { fetchConnections } from '../api/rest.ts';
import { type Mesh, meshOf } from '../domain/mesh.ts';
import { usePlugIn } from '../plug-in.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

export interface ShownMesh {
  readonly mesh: ComputedRef<Mesh | null>;
  /** How many running members have not told their connections; 0 until the gateway has answered. */
  readonly unaskedCount: ComputedRef<number>;
}

const intervalMs = 5_000;
/** Nodes judge their links over a minute. */
const linksIntervalMs = 10_000;
const nothingGossiped = { nodes: [], zones: [], badLinks: [] };

/** @param isShown returns false while no graph is drawn */
export function useMesh(isShown: () => boolean): ShownMesh {
  const network = useNetwork();
  const page = usePage();
  const wanted = (): string | null => (page.pastMs === null && isShown() ? 'live' : null);
  const connections = usePoll({ wanted, intervalMs: () => intervalMs, request: fetchConnections });
  const { fetchLinks } = usePlugIn();
  const links =
    fetchLinks && usePoll({ wanted, intervalMs: () => linksIntervalMs, request: () => fetchLinks(page.from) });
  const reports = computed(() => {
    const { value: view } = network.view;
    const asked = connections.error.value === null ? connections.answer.value?.nodes : [];
    // Until the gateway has answered, the connections of the shown node would look like a star, which the network is not.
    return view === null || asked === undefined ? [] : [...asked, { id: view.asOf.node, peers: view.peers }];
  });
  const mesh = computed<Mesh | null>((before) => {
    const { value: view } = network.view;
    if (view === null || !isShown()) return null;
    // Until the first answer, no link is bad. A node with telemetry only judges no links, and answers with an error.
    const gossiped = links?.error.value === null ? (links.answer.value ?? nothingGossiped) : null;
    const sides = (page.pastMs === null ? network.disagreement.value?.sides : null) ?? [];
    return meshOf({ view, reports: reports.value, gossiped, sides, formerPlaces: before?.places });
  });
  const unaskedCount = computed(() => {
    const asked = new Set(reports.value.map(({ id }) => id));
    const members = asked.size === 0 ? [] : [...(network.view.value?.nodes.values() ?? [])];
    return members.filter(({ node }) => node.state === 'alive' && !asked.has(node.id)).length;
  });
  return { mesh, unaskedCount };
}
