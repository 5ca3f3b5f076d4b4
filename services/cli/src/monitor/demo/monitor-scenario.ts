/** Makes a local cluster a monitor: its nodes get rules, a policy and receivers, and may watch a shop. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { countFirstNodes } from '../../cluster/capacity.ts';
import type { ControlRequest, ControlResponse } from '../../cluster/control.ts';
import type { LocalCluster, Scenario } from '../../cluster/local-cluster.ts';
import { describeWelcome, type SuggestedFault } from '../../cluster/screens.ts';
import { RunningShop } from './running-shop.ts';
import { executeFaultCommand, suggestFault } from './shop-faults.ts';
import { openTerminalReceiver, type TerminalReceiver } from './terminal-receiver.ts';

export interface MonitorOptions {
  /** Path of the file with the rules of all nodes (STARLING_RULES); null for the default ones. */
  readonly rules: string | null;
  /** Path of the policy of all nodes (STARLING_POLICY). */
  readonly policy?: string | undefined;
  /** Whether the cluster has a small shop, and a policy that checks the shop. */
  readonly hasShop?: boolean;
  /** Where people are notified (STARLING_NOTIFY); may be empty. */
  readonly notify: string;
  /** Gets the lines of each message that the nodes send. */
  readonly showMessage?: (lines: readonly string[]) => void;
}

/** A node would otherwise report the ports of an earlier cluster as missing. */
const filesOfOneRun = ['expectations.json', 'dependencies.json', 'changes.json'];

export class MonitorScenario implements Scenario {
  readonly #options: MonitorOptions;
  #terminal: TerminalReceiver | undefined;
  #shop: RunningShop | undefined;

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  async start(cluster: LocalCluster): Promise<void> {
    const { showMessage, hasShop } = this.#options;
    if (showMessage !== undefined) this.#terminal = await openTerminalReceiver(showMessage);
    if (hasShop === true) this.#shop = new RunningShop(cluster);
    await this.#shop?.start();
  }

  async stop(): Promise<void> {
    this.#terminal?.close();
    await this.#shop?.closeEditor();
  }

  /** A node of the shop begins with its servers, and so learns their addresses. */
  placeOf(node: string): { readonly address: string; readonly seeds: readonly string[] } | undefined {
    const services = this.#shop?.services ?? [];
    const own = services.find((service) => service.node === node);
    if (own === undefined) return undefined;
    const servers = services.filter(({ name }) => own.needs.includes(name));
    return { address: own.address, seeds: servers.flatMap((server) => server.node ?? []) };
  }

  prepareNode(cluster: LocalCluster, node: string, index: number): Record<string, string> {
    for (const file of filesOfOneRun) rmSync(join(cluster.paths.dataOf(node), file), { force: true });
    const { rules } = this.#options;
    const policy = this.#shop?.paths.policy ?? this.#options.policy;
    return {
      STARLING_PROBES: 'false',
      // Nodes without an address of their own would all report the same ports and changes of the developer's machine.
      ...(this.#shop?.variablesOf(node) ?? {
        STARLING_EXPECTATIONS: 'false',
        STARLING_DEPENDENCIES: 'false',
        STARLING_CHANGES: 'false',
      }),
      STARLING_INSTALLATION: 'demo',
      STARLING_CHECKS_TRIALS: String(this.#shop !== undefined),
      ...this.#notificationSettings(index < countFirstNodes(cluster.options.nodes)),
      STARLING_NOTIFY_PAGE_URL: `${cluster.url}/`,
      ...(policy !== undefined && { STARLING_POLICY: policy }),
      ...(rules !== null && { STARLING_RULES: rules }),
    };
  }

  gatewayVariables(): Record<string, string> {
    const socket = this.#shop?.editorSocket;
    return socket === undefined ? {} : { STARLING_GATEWAY_POLICY_EDITOR: socket };
  }

  describeWelcome(url: string): string {
    const services = this.#shop?.services.map(({ name, node }) => (node === null ? name : `${name} on ${node}`));
    const shop = services === undefined ? '' : `The shop runs as ${services.join(', ')}.\n`;
    const welcome = describeWelcome(url, `${shop}The messages of the nodes appear in this terminal. `);
    return `${welcome}\nThe nodes now learn what is usual. In less than a minute, you can break something.`;
  }

  suggestFaults(): SuggestedFault[] {
    return this.#shop === undefined ? [] : [suggestFault(this.#shop.services)];
  }

  execute(cluster: LocalCluster, request: ControlRequest): ControlResponse | null {
    if (request.command === 'policy-file') return { ok: true, text: this.#shop?.paths.policy ?? '', url: cluster.url };
    return executeFaultCommand(cluster, request);
  }

  /** All senders get the same receivers. The first nodes of a large cluster are enough to reach the terminal. */
  #notificationSettings(isAmongFirstNodes: boolean): Record<string, string> {
    const { notify } = this.#options;
    if (this.#terminal === undefined || (notify === '' && !isAmongFirstNodes)) return { STARLING_NOTIFY: notify };
    const withoutProxy = process.env['no_proxy'] ?? process.env['NO_PROXY'] ?? '';
    return {
      STARLING_NOTIFY: `${notify}\n${this.#terminal.address}`,
      // A proxy cannot reach the terminal.
      no_proxy: withoutProxy === '*' ? withoutProxy : `${withoutProxy},127.0.0.1`,
    };
  }
}
