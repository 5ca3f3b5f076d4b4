/** An installation whose certificates have a chosen lifetime, and its web UI. */
import { type Forward, portForward } from './port-forward.ts';
import { createNamespace, install, release, waitForNetwork, waitForRollout } from './release.ts';
import { aliveNodes } from './visualizer.ts';
import { waitUntil } from './wait-until.ts';

export class Installation {
  readonly #namespace: string;
  readonly #nodes: number;

  constructor(namespace: string, nodes: number) {
    this.#namespace = namespace;
    this.#nodes = nodes;
  }

  /** Resolves when all pods run. */
  async install(certificateDuration: string): Promise<void> {
    await createNamespace(this.#namespace);
    await install(this.#namespace, [`node.replicas=${this.#nodes}`, `certificates.duration=${certificateDuration}`]);
    await waitForNetwork(this.#namespace, this.#nodes);
    await waitForRollout(this.#namespace, `deployment/${release}-ui`);
  }

  /** Asks the web UI once it reaches its node, since the name of a new pod may take a while to be known. */
  async withWebUi<T>(ask: (forward: Forward) => Promise<T>): Promise<T> {
    const forward = await portForward(this.#namespace, `svc/${release}-ui`, 8080);
    try {
      await waitUntil('the web UI shows all nodes', async () => {
        const { length } = await aliveNodes(forward);
        return length === this.#nodes ? null : `${length} nodes`;
      });
      return await ask(forward);
    } finally {
      forward.close();
    }
  }
}
