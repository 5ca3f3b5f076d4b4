/** The place of the real node in the broadcast tree of each machine. */

/**
 * The shares of the trees in which a node has 0, 1, 2, ... children, as the simulator shows them
 * (`npm run sim -- --nodes 1000 --plan cost`). The mean is about 1, since every node receives each bundle once.
 */
const childrenShares = [0.5, 0.26, 0.11, 0.05, 0.03, 0.02, 0.01, 0.02];

/** Returns the peer that delivers the bundles of the machine with this index, and the peers that get them from the node. */
export function routeOf(index, peers) {
  // Multiples of the golden ratio spread evenly, so that even a small network has the right shares.
  let rest = (index * 0.618034) % 1;
  const count = childrenShares.findIndex((share) => (rest -= share) < 0);
  const [parent, ...others] = peers
    .map((peer) => ({ peer, order: Math.random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ peer }) => peer);
  return { parent, children: others.slice(0, count) };
}
