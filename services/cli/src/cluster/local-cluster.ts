/** A cluster on this machine: the processes of the nodes and the gateway, with a certificate for each. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '@starling/gossip';
import { type CertificateAuthority, openAuthority } from '../authority/authority.ts';
import { writeFileAtomically } from '../files.ts';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';
import { countFirstNodes, isLargeCluster } from './capacity.ts';
import type { ControlRequest, ControlResponse } from './control.ts';
import { freePorts, portErrorCode } from './free-ports.ts';
import type { SuggestedFault } from './screens.ts';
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
  readonly scenario: Scenario;
}

/** What a plug-in adds to a local cluster. A cluster of only nodes and a gateway has the scenario `{}`. */
export interface Scenario {
  /** Runs when the first nodes have their ports, and before any node starts. */
  start?(cluster: LocalCluster): Promise<void>;
  /** Runs after all processes have ended, also if `start` has failed. */
  stop?(): Promise<void>;
  /** Gives a node a loopback address of its own, and the nodes that it contacts first. */
  placeOf?(node: string): { readonly address: string; readonly seeds: readonly string[] } | undefined;
  /** Runs before the first start of a node, and returns further variables of that node. */
  prepareNode?(cluster: LocalCluster, node: string, index: number): Record<string, string>;
  gatewayVariables?(): Record<string, string>;
  /** Replaces the text that appears when all nodes have joined. */
  describeWelcome?(url: string): string;
  suggestFaults?(): SuggestedFault[];
  /** Answers a request from another terminal. Returns null for a command that the scenario does not know. */
  execute?(cluster: LocalCluster, request: ControlRequest): ControlResponse | null;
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
export const gatewayName = 'gateway';
/** The cluster writes a folder for a program of the user, such as the program in the README. */
const ownProgramName = 'worker';

export class LocalCluster {
  readonly options: ClusterOptions;
  readonly paths: ClusterPaths;
  readonly #authority: CertificateAuthority;
  readonly #members = new Map<string, ServiceProcess>();
  readonly #ports = new Map<string, Ports>();
  readonly #onEnd: (member: ServiceProcess) => void;
  /** Nodes are added one after the other. */
  #adding: Promise<unknown> = Promise.resolve();
  #isStopping = false;

  private constructor(
    options: ClusterOptions,
    paths: ClusterPaths,
    authority: CertificateAuthority,
    onEnd: (member: ServiceProcess) => void,
  ) {
    this.options = options;
    this.paths = paths;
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
    const [gatewayMetrics = 0, ...ports] = await freePorts(1 + 3 * nodes);
    for (const name of names) {
      const [gossip = 0, api = 0, metrics = 0] = ports.splice(0, 3);
      this.#ports.set(name, { gossip, api, metrics });
    }
    await this.writeProgramFolder(ownProgramName, join(this.paths.state, ownProgramName));
    await this.options.scenario.start?.(this);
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

  /** The nodes in the order of their start, without the gateway and the services. */
  nodes(): ServiceProcess[] {
    return [...this.#members.values()].filter((member) => this.#ports.has(member.name));
  }

  member(name: string): ServiceProcess | undefined {
    return this.#members.get(name);
  }

  /** Returns the names of the processes that the scenario has added. */
  serviceNames(): string[] {
    return [...this.#members.keys()].filter((name) => name !== gatewayName && !this.#ports.has(name));
  }

  suggestFaults(): SuggestedFault[] {
    const { scenario, nodes } = this.options;
    return [
      ...(scenario.suggestFaults?.() ?? []),
      { purpose: 'To lose a machine', command: `demo kill node-${nodes}` },
    ];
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
    await this.options.scenario.stop?.();
  }

  kill(): void {
    for (const member of this.#members.values()) member.kill();
  }

  /** Adds a process that the cluster stops at its end. The caller starts the process. */
  createProcess(name: string, script: string, environment: Readonly<Record<string, string>>): ServiceProcess {
    // The web UI shows the first node, so only the further nodes yield the CPU.
    const isFurtherNode = this.#ports.has(name) && this.nodes().length > 0;
    const hasLowPriority = isFurtherNode && isLargeCluster(this.options.nodes);
    const member = new ServiceProcess(
      { name, script, environment, log: this.paths.logOf(name), hasLowPriority },
      this.#onEnd,
    );
    this.#members.set(name, member);
    return member;
  }

  /** Writes the folder with which a program joins this cluster through the library. */
  async writeProgramFolder(name: string, folder: string): Promise<void> {
    const [gossipPort = 0] = await freePorts(1);
    const seeds = [...this.#ports.keys()].slice(0, seedsPerNode);
    const settings = {
      CLUSTER: localClusterName,
      NAME: name,
      LABELS: 'zone=zone-b',
      LISTEN: `127.0.0.1:${gossipPort}`,
      ADVERTISE: `127.0.0.1:${gossipPort}`,
      SEEDS: seeds.map((seed) => this.#gossipAddressOf(seed)).join(','),
      CERTIFICATE_DIR: await this.#issueCertificate(name),
      TRUST_DIR: join(this.paths.certs, 'trust'),
      ...(this.options.sampleInterval !== null && { SAMPLE_INTERVAL: this.options.sampleInterval }),
    };
    // The program would otherwise remember the nodes of an earlier cluster.
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const lines = Object.entries(settings).map(([setting, value]) => `STARLING_${setting}="${value}"\n`);
    writeFileSync(join(folder, 'node.env'), lines.join(''));
  }

  /** Issues the certificate of a member, and returns the folder of that certificate. */
  async #issueCertificate(name: string): Promise<string> {
    const uri = `spiffe://${localClusterName}/leaf/${name}`;
    return (await this.#authority.issueLeaf({ name, uri, days: leafDays })).directory;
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
    const directory = await this.#issueCertificate(name);
    mkdirSync(this.paths.metricsOf(name), { recursive: true });
    // The node would otherwise report the nodes of an earlier cluster as missing.
    rmSync(join(this.paths.dataOf(name), 'nodes.json'), { force: true });
    return this.createProcess(name, this.paths.nodeProgram, {
      STARLING_CLUSTER: localClusterName,
      STARLING_NAME: name,
      STARLING_LABELS: `zone=${index % 2 === 0 ? 'zone-a' : 'zone-b'}`,
      STARLING_LISTEN: this.#gossipAddressOf(name),
      STARLING_API_LISTEN: `127.0.0.1:${ports.api}`,
      STARLING_METRICS_LISTEN: `127.0.0.1:${ports.metrics}`,
      STARLING_DATA_DIR: this.paths.dataOf(name),
      STARLING_TEXTFILES: this.paths.metricsOf(name),
      STARLING_CERTIFICATE_DIR: directory,
      STARLING_TRUST_DIR: join(this.paths.certs, 'trust'),
      STARLING_SEEDS: this.#seedsFor(name, index),
      STARLING_CONNECTION_RATIO: String(this.options.ratio),
      ...(this.options.sampleInterval !== null && { STARLING_SAMPLE_INTERVAL: this.options.sampleInterval }),
      ...this.options.scenario.prepareNode?.(this, name, index),
    });
  }

  async #gateway(metricsPort: number): Promise<ServiceProcess> {
    const { directory } = await this.#authority.issueLeaf({
      name: gatewayName,
      uri: `spiffe://${localClusterName}/gateway/local`,
      days: leafDays,
    });
    const commands = this.suggestFaults().map(({ command }) => `\`${commandName()} ${command}\``);
    return this.createProcess(gatewayName, this.paths.gatewayProgram, {
      STARLING_CLUSTER: localClusterName,
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${this.options.port}`,
      STARLING_GATEWAY_TARGETS: this.nodes()
        .map(({ name }) => this.#targetOf(name))
        .join(','),
      STARLING_GATEWAY_HINT: `Try it: run ${commands.join(' or ')} in a second terminal, and watch this page.`,
      ...this.options.scenario.gatewayVariables?.(),
      STARLING_GATEWAY_TARGETS_FILE: this.paths.targets,
      STARLING_CERTIFICATE_DIR: directory,
      STARLING_TRUST_DIR: join(this.paths.certs, 'trust'),
      STARLING_METRICS_LISTEN: `127.0.0.1:${metricsPort}`,
    });
  }

  #targetOf(name: string): string {
    return `${name}=https://127.0.0.1:${(this.#ports.get(name) as Ports).api}`;
  }

  /** Writes the nodes that were added after the start. The gateway polls the file, and must never read half of it. */
  #writeTargetsFile(): void {
    const added = this.nodes().slice(countFirstNodes(this.options.nodes));
    writeFileAtomically(this.paths.targets, added.map(({ name }) => `${this.#targetOf(name)}\n`).join(''), 0o600);
  }

  #gossipAddressOf(name: string): string {
    const address = this.options.scenario.placeOf?.(name)?.address ?? '127.0.0.1';
    return `${address}:${(this.#ports.get(name) as Ports).gossip}`;
  }

  /** Returns the seeds that the scenario has chosen, and then random nodes, which are the same for the same seed. */
  #seedsFor(name: string, index: number): string {
    const random = seededRandom(this.options.seed * 1_000 + index);
    const chosen = [...(this.options.scenario.placeOf?.(name)?.seeds ?? [])];
    const others = [...this.#ports.keys()].filter((other) => other !== name && !chosen.includes(other));
    while (chosen.length < seedsPerNode && others.length > 0)
      chosen.push(...others.splice(Math.floor(random() * others.length), 1));
    return chosen.map((seed) => this.#gossipAddressOf(seed)).join(',');
  }
}
