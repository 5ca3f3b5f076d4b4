import type { Address } from '@starling/gossip';
import type { Plan } from '../plan.ts';
import type { SimulatedNode } from '../simulated-node.ts';

/** Time until the connections have settled, seconds. */
const settlingSeconds = 300;
/** Of one node. 500 nodes then send fewer than 10 DNS queries per second, if each takes four: A and AAAA, over UDP and again over TCP. */
const maxHourlyQueries = 18;
/** Addresses in the answer of a name service that chooses some at random. */
const chosenAddresses = 8;
/** Of the nodes in turn; null is none. */
const zones = ['a', 'a', 'a', 'b', 'b', 'c', null] as const;

export const atRest: Plan = {
  name: 'at-rest',
  about:
    'a healthy network opens and closes no connection and rarely queries discovery, also after as many nodes joined and left again',
  nodes: 10,
  seconds: 2_400,
  sampleIntervalMs: 5_000,
  metrics: 4,
  nightly: { nodes: 40, seeds: 4 },
  run(run) {
    const { nodes, seconds } = run.options;
    const observedSeconds = seconds / 2 - settlingSeconds;
    const staying = run.populate(nodes, 2);
    const addresses = staying.map(({ address }) => address);
    /** By IPv6, which discovery also returns to some nodes. */
    const secondAddressOf = (address: Address) => address.replace(/^10\./, '11.');
    for (const node of staying) {
      run.world.byAddress.set(secondAddressOf(node.address), node);
      const zone = zones[node.index % zones.length] ?? null;
      if (zone !== null) node.labels = { zone };
    }
    let queries = 0;
    run.world.discovery = (node): readonly Address[] => {
      queries += 1;
      const others = addresses.filter((address) => address !== node.address);
      if (node.index % 3 === 0) return others;
      const chosen = run.some(others, chosenAddresses);
      return node.index % 3 === 1 ? chosen : chosen.flatMap((address) => [address, secondAddressOf(address)]);
    };
    const changes = { connections: 0, dials: 0, limits: 0 };
    run.world.watch({
      onEvent(_: SimulatedNode, { type }): void {
        if (type === 'peer-up' || type === 'peer-down') changes.connections += 1;
        if (type === 'dial-failed') changes.dials += 1;
        if (type === 'limit-reached') changes.limits += 1;
      },
    });
    const observe = (when: string) => {
      run.advance(settlingSeconds);
      Object.assign(changes, { connections: 0, dials: 0, limits: 0 });
      queries = 0;
      run.advance(observedSeconds);
      const hourlyQueries = (queries * 3_600) / observedSeconds / nodes;
      run.figures[`discovery queries per node and hour ${when}`] = hourlyQueries;
      if (hourlyQueries > maxHourlyQueries) run.invariants.fail(`${when}: ${hourlyQueries} discovery queries per hour`);
      run.figures[`connections opened or closed ${when}`] = changes.connections;
      run.figures[`failed dials ${when}`] = changes.dials;
      run.figures[`limits reached ${when}`] = changes.limits;
      if (changes.connections + changes.dials + changes.limits > 0)
        run.invariants.fail(`${when}: ${JSON.stringify(changes)}`);
    };
    observe('at rest');
    const guests = run.populate(nodes, 2);
    run.advance(60);
    // One after the other: a node loses its farewell if all its peers leave in the same millisecond.
    for (const guest of guests) {
      run.world.leave(guest);
      run.advance(0.1);
    }
    observe('after a scale-down');
  },
};
