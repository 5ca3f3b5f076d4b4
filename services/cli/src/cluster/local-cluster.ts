/** A cluster on this machine: the processes of the nodes and the gateway, with a certificate for each. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@starling/gossip';
import { type CertificateAuthority, openAuthority } from '../authority/authority.ts';
import { writeFileAtomically } from '../files.ts';
import { commandName } from '../installation.ts';
import { fileEditor, serveEditor } from '../monitor/policy/editor.ts';
import { CommandError } from '../usage.ts';
import { countFirstNodes, isLargeCluster } from './capacity.ts';
import {
  environmentOf,
  planShop,
  policyOf,
  type ShopFault,
  type ShopService,
  waitUntilListening,
} from '../monitor/demo/demo-shop.ts';
import { freePorts, portErrorCode } from './free-ports.ts';
import { faultOfShop } from './screens.ts';
import { ServiceProcess } from './service-process.ts';
import { waitForSpareCpu } from './spare-cpu.ts';
import type { ClusterPaths } from './cluster-paths.ts';

export interface ClusterOptions {
  readonly nodes: number;
  readonly ratio: number;
  /** Port of the page. */
  readonly port: number;
  /** Determines which nodes are the seeds of which. */
  readonly seed: number;
  /** Null for idle mode. */
  readonly sampleInterval: string | null;
  /** Path of the file with the rules of all nodes (STARLING_RULES); null for the default ones. */
  readonly rules: string | null;
  /** Path of the policy of all nodes (STARLING_POLICY). */
  readonly policy?: string | undefined;
  /** Whether the cluster has a small shop, and a policy that checks the shop. */
  readonly isDemo?: boolean;
  /** Where people are notified (STARLING_NOTIFY); may be empty. */
  readonly notify: string;
  /** The address of the receiver that prints the messages in the terminal of the cluster. */
  readonly terminalAddress?: string;
}

interface Ports {
  readonly gossip: number;
  readonly api: number;
  readonly metrics: number;
}

/** The default of STARLING_CLUSTER. */
export const localClusterName = 'starling';
/** Validity of the certificates, which are issued anew at each start. */
const leafDays = 30;
const seedsPerNode = 3;
const stopTimeoutMs = 5_000;
/** Maximum number of nodes: the gateway has no more targets. */
export const maxMembers = 128;
/** A node would otherwise report the nodes and ports of an earlier cluster as missing. */
const filesOfOneRun = ['nodes.json', 'expectations.json', 'dependencies.json', 'changes.json'];
export const gatewayName = 'gateway';

export class LocalCluster {
  readonly options: ClusterOptions;
  /** Empty unless the cluster is a demo. */
  shop: readonly ShopService[] = [];
  readonly #paths: ClusterPaths;
  readonly #authority: CertificateAuthority;
  readonly #members = new Map<string, ServiceProcess>();
  readonly #ports = new Map<string, Ports>();
  readonly #onEnd: (member: ServiceProcess) => void;
  /** Nodes are added one after the other. */
  #adding: Promise<unknown> = Promise.resolve();
  #isStopping = false;
  /** The policy editor, through which the buttons of the web UI change the policy of the demo. */
  #editor: { readonly path: string; readonly close: () => Promise<void> } | undefined;

  private constructor(
    options: ClusterOptions,
    paths: ClusterPaths,
    authority: CertificateAuthority,
    onEnd: (member: ServiceProcess) => void,
  ) {
    this.options = options;
    this.#paths = paths;
    this.#authority = authority;
    this.#onEnd = onEnd;
  }

  /** @throws CommandError when the port of the page is not available */
  static async open(
    options: ClusterOptions,
    paths: ClusterPaths,
    onEnd: (member: ServiceProcess) => void,
  ): Promise<LocalCluster> {
    const errorCode = await portErrorCode(options.port);
    if (errorCode === 'EADDRINUSE')
      throw new CommandError(
        `Port ${options.port} is in use. Choose another with --port, or stop the process that uses it (ss -ltnp).`,
      );
    if (errorCode !== null)
      throw new CommandError(`Port ${options.port} is not available (${errorCode}). Choose another with --port.`);
    try {
      mkdirSync(paths.state, { recursive: true });
    } catch (error) {
      throw new CommandError(`${(error as Error).message}. Start the cluster in a folder that you can write to.`);
    }
    return new LocalCluster(options, paths, await openAuthority(paths.certs, localClusterName), onEnd);
  }

  /** Starts the first nodes and the gateway, whose designated node is the first one. */
  async start(): Promise<void> {
    const nodes = countFirstNodes(this.options.nodes);
    const names = Array.from({ length: nodes }, (_, i) => `node-${i + 1}`);
    const [gatewayMetrics = 0, shopGossip = 0, ...ports] = await freePorts(2 + 3 * nodes);
    for (const name of names) {
      const [gossip = 0, api = 0, metrics = 0] = ports.splice(0, 3);
      this.#ports.set(name, { gossip, api, metrics });
    }
    if (this.options.isDemo === true) await this.#startShop(shopGossip);
    for (const [index, name] of names.entries()) await (await this.#node(name, index)).start();
    this.#writeTargetsFile();
    await (await this.#gateway(gatewayMetrics)).start();
  }

  /** Starts the other nodes of a large cluster one by one, until `signal` aborts. @throws CommandError */
  async startRemainingNodes(signal: AbortSignal, onStarted: (nodes: number) => void): Promise<void> {
    while (this.nodes().length < this.options.nodes) {
      await waitForSpareCpu(this.nodes().length, signal);
      if (signal.aborted) return;
      await this.add();
      onStarted(this.nodes().length);
    }
  }

  get url(): string {
    return `http://127.0.0.1:${this.options.port}`;
  }

  /** The policy file that commands may edit; null if the cluster has no policy of its own. */
  get policyFile(): string | null {
    return this.shop.length === 0 ? null : this.#paths.demoPolicy;
  }

  /** The nodes in the order of their start, without the gateway and the shop. */
  nodes(): ServiceProcess[] {
    return [...this.#members.values()].filter((member) => this.#ports.has(member.name));
  }

  member(name: string): ServiceProcess | undefined {
    return this.#members.get(name);
  }

  /** Makes a service of the shop misbehave until the fault is set to null. */
  setFault(service: string, fault: ShopFault | null): void {
    if (fault === null) rmSync(this.#paths.faultOf(service), { force: true });
    else writeFileSync(this.#paths.faultOf(service), fault);
  }

  /** Starts another node, adds it to the targets of the gateway, and returns its name. @throws CommandError */
  add(): Promise<string> {
    const added = this.#adding.then(() => this.#addOne());
    this.#adding = added.catch(() => undefined);
    return added;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    const stopAll = () => Promise.all([...this.#members.values()].map((member) => member.stop(stopTimeoutMs)));
    await stopAll();
    // Repeated for a process that was waiting to start again.
    await stopAll();
    await this.#editor?.close();
  }

  kill(): void {
    for (const member of this.#members.values()) member.kill();
  }

  async #startShop(gossipPort: number): Promise<void> {
    this.shop = await planShop(this.options.nodes, this.options.port);
    writeFileSync(this.#paths.demoPolicy, policyOf(this.shop));
    await this.#startEditor();
    const networkDir = await this.#writeShopFolder(gossipPort);
    await Promise.all(
      this.shop.map(async (service) => {
        this.setFault(service.name, null);
        const environment = {
          ...environmentOf(service, this.shop),
          FAULT_FILE: this.#paths.faultOf(service.name),
          ...(service.name === 'shop' && { NETWORK_DIR: networkDir }),
          ...(service.name === 'shop' && service.node !== null && { ACCESS_LOG: this.#paths.accessLog }),
        };
        const member = this.#createProcess(service.name, this.#paths.shopProgram, environment);
        await member.start();
        await waitUntilListening(service, member);
      }),
    );
  }

  /** Returns the folder with which the shop's proxy joins the network through the library. */
  async #writeShopFolder(gossipPort: number): Promise<string> {
    const uri = `spiffe://${localClusterName}/leaf/shop`;
    const { directory } = await this.#authority.issueLeaf({ name: 'shop', uri, days: leafDays });
    const folder = this.#paths.dataOf('shop');
    const settings = {
      CLUSTER: localClusterName,
      NAME: 'shop',
      LABELS: 'zone=zone-b',
      LISTEN: `127.0.0.1:${gossipPort}`,
      ADVERTISE: `127.0.0.1:${gossipPort}`,
      SEEDS: [...this.#ports.keys()]
        .slice(0, seedsPerNode)
        .map((name) => this.#gossipAddressOf(name))
        .join(','),
      CERTIFICATE_DIR: directory,
      TRUST_DIR: join(this.#paths.certs, 'trust'),
      ...(this.options.sampleInterval !== null && { SAMPLE_INTERVAL: this.options.sampleInterval }),
    };
    // The shop would otherwise remember the nodes of an earlier cluster.
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const lines = Object.entries(settings).map(([name, value]) => `STARLING_${name}="${value}"\n`);
    writeFileSync(join(folder, 'node.env'), lines.join(''));
    return folder;
  }

  /** The socket lies in a temporary folder, since the path of a socket may have only about 100 characters. */
  async #startEditor(): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), 'starling-'));
    const path = join(folder, 'editor.sock');
    const close = await serveEditor(path, null, fileEditor(this.#paths.demoPolicy));
    this.#editor = { path, close: () => close().finally(() => rmSync(folder, { recursive: true, force: true })) };
  }

  async #addOne(): Promise<string> {
    const index = this.nodes().length;
    if (index >= maxMembers)
      throw new CommandError(
        `This cluster already has ${maxMembers} nodes, the maximum. Start a stopped node, or a new cluster.`,
      );
    const name = `node-${index + 1}`;
    const [gossip = 0, api = 0, metrics = 0] = await freePorts(3);
    this.#ports.set(name, { gossip, api, metrics });
    try {
      const node = await this.#node(name, index);
      if (this.#isStopping) throw new CommandError('The cluster is stopping.');
      await node.start();
    } catch (error) {
      this.#ports.delete(name);
      this.#members.delete(name);
      throw error;
    }
    this.#writeTargetsFile();
    return name;
  }

  async #node(name: string, index: number): Promise<ServiceProcess> {
    const ports = this.#ports.get(name) as Ports;
    const { directory } = await this.#authority.issueLeaf({
      name,
      uri: `spiffe://${localClusterName}/leaf/${name}`,
      days: leafDays,
    });
    mkdirSync(this.#paths.metricsOf(name), { recursive: true });
    for (const file of filesOfOneRun) rmSync(join(this.#paths.dataOf(name), file), { force: true });
    const service = this.#serviceOf(name);
    const policy = this.policyFile ?? this.options.policy;
    return this.#createProcess(name, this.#paths.nodeProgram, {
      STARLING_CLUSTER: localClusterName,
      STARLING_NAME: name,
      STARLING_LABELS: `zone=${index % 2 === 0 ? 'zone-a' : 'zone-b'}`,
      STARLING_LISTEN: this.#gossipAddressOf(name),
      STARLING_API_LISTEN: `127.0.0.1:${ports.api}`,
      STARLING_METRICS_LISTEN: `127.0.0.1:${ports.metrics}`,
      STARLING_DATA_DIR: this.#paths.dataOf(name),
      STARLING_TEXTFILES: this.#paths.metricsOf(name),
      STARLING_CERTIFICATE_DIR: directory,
      STARLING_TRUST_DIR: join(this.#paths.certs, 'trust'),
      STARLING_SEEDS: this.#seedsFor(name, index),
      STARLING_CONNECTION_RATIO: String(this.options.ratio),
      ...(this.options.sampleInterval !== null && { STARLING_SAMPLE_INTERVAL: this.options.sampleInterval }),
      STARLING_PROBES: 'false',
      // Nodes without an address of their own would all report the same ports and changes of the developer's machine.
      ...(service === undefined
        ? { STARLING_EXPECTATIONS: 'false', STARLING_DEPENDENCIES: 'false', STARLING_CHANGES: 'false' }
        : {
            STARLING_OWN_ADDRESS: service.address,
            STARLING_DEPENDENCIES: 'true',
            STARLING_CONSUMERS: 'true',
            STARLING_LOGS: 'true',
            // A node follows no link on the way to a log.
            ...(service.name === 'shop' && { STARLING_REQUESTS_FROM: `shop=${realpathSync(this.#paths.accessLog)}` }),
          }),
      STARLING_INSTALLATION: 'demo',
      STARLING_CHECKS_TRIALS: String(this.options.isDemo === true),
      ...this.#notificationSettingsOf(index),
      STARLING_NOTIFY_PAGE_URL: `http://127.0.0.1:${this.options.port}/`,
      ...(policy !== undefined && { STARLING_POLICY: policy }),
      ...(this.options.rules !== null && { STARLING_RULES: this.options.rules }),
    });
  }

  /** All senders get the same receivers. The first nodes of a large cluster are enough to reach the terminal. */
  #notificationSettingsOf(index: number): Record<string, string> {
    const { notify, terminalAddress, nodes } = this.options;
    if (terminalAddress === undefined || (notify === '' && index >= countFirstNodes(nodes)))
      return { STARLING_NOTIFY: notify };
    const withoutProxy = process.env['no_proxy'] ?? process.env['NO_PROXY'] ?? '';
    return {
      STARLING_NOTIFY: `${notify}\n${terminalAddress}`,
      // A proxy cannot reach the terminal.
      no_proxy: withoutProxy === '*' ? withoutProxy : `${withoutProxy},127.0.0.1`,
    };
  }

  async #gateway(metricsPort: number): Promise<ServiceProcess> {
    const { directory } = await this.#authority.issueLeaf({
      name: gatewayName,
      uri: `spiffe://${localClusterName}/gateway/local`,
      days: leafDays,
    });
    const faults = [faultOfShop(this.shop) ?? [], `demo kill node-${this.options.nodes}`].flat();
    const commands = faults.map((fault) => `\`${commandName()} ${fault}\``).join(' or ');
    return this.#createProcess(gatewayName, this.#paths.gatewayProgram, {
      STARLING_CLUSTER: localClusterName,
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${this.options.port}`,
      STARLING_GATEWAY_TARGETS: this.nodes()
        .map(({ name }) => this.#targetOf(name))
        .join(','),
      STARLING_GATEWAY_HINT: `Try it: run ${commands} in a second terminal, and watch this page.`,
      ...(this.#editor && { STARLING_GATEWAY_POLICY_EDITOR: this.#editor.path }),
      STARLING_GATEWAY_TARGETS_FILE: this.#paths.targets,
      STARLING_CERTIFICATE_DIR: directory,
      STARLING_TRUST_DIR: join(this.#paths.certs, 'trust'),
      STARLING_METRICS_LISTEN: `127.0.0.1:${metricsPort}`,
    });
  }

  #targetOf(name: string): string {
    return `${name}=https://127.0.0.1:${(this.#ports.get(name) as Ports).api}`;
  }

  /** Writes the nodes that were added after the start. The gateway polls the file, and must never read half of it. */
  #writeTargetsFile(): void {
    const added = this.nodes().slice(countFirstNodes(this.options.nodes));
    writeFileAtomically(this.#paths.targets, added.map(({ name }) => `${this.#targetOf(name)}\n`).join(''), 0o600);
  }

  #createProcess(name: string, script: string, environment: Readonly<Record<string, string>>): ServiceProcess {
    // The web UI shows the first node, so only the further nodes yield the CPU.
    const isFurtherNode = this.#ports.has(name) && this.nodes().length > 0;
    const hasLowPriority = isFurtherNode && isLargeCluster(this.options.nodes);
    const member = new ServiceProcess(
      { name, script, environment, log: this.#paths.logOf(name), hasLowPriority },
      this.#onEnd,
    );
    this.#members.set(name, member);
    return member;
  }

  #serviceOf(name: string): ShopService | undefined {
    return this.shop.find(({ node }) => node === name);
  }

  #gossipAddressOf(name: string): string {
    return `${this.#serviceOf(name)?.address ?? '127.0.0.1'}:${(this.#ports.get(name) as Ports).gossip}`;
  }

  /** Random nodes, the same for the same seed. A node of the shop begins with its servers, and so learns their addresses. */
  #seedsFor(name: string, index: number): string {
    const random = seededRandom(this.options.seed * 1_000 + index);
    const needs = this.#serviceOf(name)?.needs ?? [];
    const chosen = this.shop.flatMap((service) => (needs.includes(service.name) ? (service.node ?? []) : []));
    const others = [...this.#ports.keys()].filter((other) => other !== name && !chosen.includes(other));
    while (chosen.length < seedsPerNode && others.length > 0)
      chosen.push(...others.splice(Math.floor(random() * others.length), 1));
    return chosen.map((seed) => this.#gossipAddressOf(seed)).join(',');
  }
}
