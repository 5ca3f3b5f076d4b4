/** Starts the processes of the shop in a local cluster, with the policy that checks the shop, and the policy's editor. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LocalCluster } from '../../cluster/local-cluster.ts';
import { fileEditor, serveEditor } from '../policy/editor.ts';
import {
  environmentOf,
  planShop,
  policyOf,
  type ShopPaths,
  shopPaths,
  type ShopService,
  waitUntilListening,
} from './demo-shop.ts';

/** The name of the reverse proxy as a member. As `shop`, the member would be green beside a service `shop` that is down. */
const programName = 'proxy';

export class RunningShop {
  readonly paths: ShopPaths;
  services: readonly ShopService[] = [];
  readonly #cluster: LocalCluster;
  /** The policy editor, through which the buttons of the web UI change the policy of the demo. */
  #editor: { readonly path: string; readonly close: () => Promise<void> } | undefined;

  constructor(cluster: LocalCluster) {
    this.#cluster = cluster;
    this.paths = shopPaths(cluster.paths);
  }

  get editorSocket(): string | undefined {
    return this.#editor?.path;
  }

  async start(): Promise<void> {
    const { nodes, port } = this.#cluster.options;
    this.services = await planShop(nodes, port);
    writeFileSync(this.paths.policy, policyOf(this.services));
    await this.#startEditor();
    const networkDir = this.#cluster.paths.dataOf(programName);
    await this.#cluster.writeProgramFolder(programName, networkDir);
    await Promise.all(
      this.services.map(async (service) => {
        rmSync(this.paths.faultOf(service.name), { force: true });
        const environment = {
          ...environmentOf(service, this.services),
          FAULT_FILE: this.paths.faultOf(service.name),
          ...(service.name === 'shop' && { NETWORK_DIR: networkDir }),
          ...(service.name === 'shop' && service.node !== null && { ACCESS_LOG: this.paths.accessLog }),
        };
        const member = this.#cluster.createProcess(service.name, this.paths.program, environment);
        await member.start();
        await waitUntilListening(service, member);
      }),
    );
  }

  async closeEditor(): Promise<void> {
    await this.#editor?.close();
  }

  /** Returns the variables with which a node watches its service, or undefined if the node has no service. */
  variablesOf(node: string): Record<string, string> | undefined {
    const service = this.services.find((candidate) => candidate.node === node);
    if (service === undefined) return undefined;
    return {
      STARLING_OWN_ADDRESS: service.address,
      STARLING_DEPENDENCIES: 'true',
      STARLING_CONSUMERS: 'true',
      STARLING_LOGS: 'true',
      // A node follows no link on the way to a log.
      ...(service.name === 'shop' && { STARLING_REQUESTS_FROM: `shop=${realpathSync(this.paths.accessLog)}` }),
    };
  }

  /** The socket lies in a temporary folder, since the path of a socket may have only about 100 characters. */
  async #startEditor(): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), 'starling-'));
    const path = join(folder, 'editor.sock');
    const close = await serveEditor(path, null, fileEditor(this.paths.policy));
    this.#editor = { path, close: () => close().finally(() => rmSync(folder, { recursive: true, force: true })) };
  }
}
