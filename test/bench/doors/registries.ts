/** A scrape of a real node, while the played members publish the registry of a web service with about 1,200 series. */
import { setTimeout as sleep } from 'node:timers/promises';
import { timeDoor } from '../doors.mjs';
import { inPlayedNetwork, waitFor, waitForJoin } from '../scale/network.mjs';
import type { RealNode } from '../scale/real-node.mjs';

interface PlayedNetwork {
  readonly startNode: () => RealNode;
  readonly askFeeder: (command: string) => Promise<{ programs: number; intervalMs: number }>;
}

/** @param machines includes the node and its few peers, which publish no registry */
export function timeRegistryScrapes(machines: number): Promise<object[]> {
  return inPlayedNetwork(
    { quick: false, machines, playsPrograms: true },
    async ({ startNode, askFeeder }: PlayedNetwork) => {
      const node = startNode();
      await waitForJoin(node, machines);
      await askFeeder('relay');
      await askFeeder('scrape');
      const { programs, intervalMs } = await askFeeder('snapshots');
      const countRegistries = async (): Promise<number> =>
        String(await node.get('/metrics/network')).match(/^process_cpu_seconds_total\{/gm)?.length ?? 0;
      const hasAll = async (): Promise<true | null> => (await countRegistries()) === programs || null;
      await waitFor(node, `it served ${programs} registries`, hasAll, 4 * intervalMs);
      // As between two real scrapes, every member publishes a new snapshot.
      await sleep(intervalMs);
      const open = async (): Promise<void> => {
        const count = await countRegistries();
        if (count !== programs) throw new Error(`the page has ${count} of ${programs} registries`);
      };
      return [await timeDoor({ name: `GET /metrics/network with ${programs} registries`, open }, { node })];
    },
  );
}
