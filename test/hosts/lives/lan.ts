/**
 * Hosts on one switch, with a chat and no way out. Each host is invited and joined with the real commands, and has its own
 * network namespace and wall clock. All hosts share one /etc/hosts.
 */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import type { TestContext } from 'vitest';
import { rulesOnSharedMachine } from '../incidents/fleet/fleet.ts';
import { Namespace, nextEvent } from '../incidents/fleet/namespace.ts';
import { runInProcess } from '../../support/command-in-process.ts';
import { eventually } from '../../support/eventually.ts';

const currentProgram = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const chatPort = 9_000;
const apiUrl = 'http://127.0.0.1:9741';
const deadlineMs = 120_000;
/** These hosts have no disk of their own either. */
const rulesOff = Object.fromEntries(Object.keys(rulesOnSharedMachine).map((name) => [name, false]));

/** All hosts share the CPUs of one machine. */
const causesOfSharedCpus = ['overloaded'];

export const fakeTimeLibrary = readdirSync('/usr/lib')
  .map((folder) => `/usr/lib/${folder}/faketime/libfaketimeMT.so.1`)
  .find((path) => existsSync(path));

/** Returns an address of a range that is reserved for tests (RFC 2544). */
export function addressOf(number: number): string {
  return `198.18.0.${number}`;
}

export interface HostOptions {
  /** By default, the address that has the number of the host's name. */
  readonly address?: string;
  /** The command line of an earlier release. */
  readonly program?: string;
  /** The name of another operator's folder, whose authority the other hosts do not trust. */
  readonly operator?: string;
  readonly isSender?: boolean;
  /** The host's clock can be set. */
  readonly hasClock?: boolean;
  /** The running host from whose network the operator invites. */
  readonly invitedAt?: LanHost;
}

/** Commands in this process replace the standard output, so they must take turns. */
let lastCommand: Promise<unknown> = Promise.resolve();

async function runHere(...args: string[]): Promise<string> {
  const result = lastCommand.then(() => runInProcess(args));
  lastCommand = result.catch(() => undefined);
  const { code, stdout, stderr } = await result;
  if (code !== 0) throw new Error(`starling ${args[0]} has failed: ${stderr}`);
  return stdout;
}

export class Lan {
  /** The first line of each message in the chat. */
  readonly messages: string[] = [];
  readonly hub: Namespace;
  readonly #folder = mkdtempSync(join(tmpdir(), 'starling-lan-'));
  readonly #hosts: LanHost[] = [];

  private constructor(hub: Namespace) {
    this.hub = hub;
  }

  /** Creates a network with these seeds. The switch ends with the test. */
  static async open({ onTestFinished, onTestFailed }: TestContext, seeds: string): Promise<Lan> {
    const lan = new Lan(await Namespace.open());
    onTestFinished(() => lan.#close());
    onTestFailed(() => lan.#saveLogs());
    writeFileSync(lan.path('hosts'), '127.0.0.1 localhost\n');
    writeFileSync(lan.path('resolv.conf'), 'nameserver 127.0.0.1\n');
    writeFileSync(lan.path('rules.json'), JSON.stringify(rulesOff));
    await lan.hub.run(`
      ip link add bridge0 address 02:00:00:00:00:fe type bridge
      ip address add ${addressOf(254)}/24 dev bridge0
      ip link set bridge0 up`);
    await lan.#startChat();
    await lan.init('operator', seeds);
    return lan;
  }

  path(...names: string[]): string {
    return join(this.#folder, ...names);
  }

  /** Creates an operator's folder. */
  async init(operator: string, seeds: string): Promise<void> {
    await runHere('init', '--seeds', seeds, '--dir', this.path(operator));
  }

  addName(name: string, address: string): void {
    appendFileSync(this.path('hosts'), `${address} ${name}\n`);
  }

  /** Plugs in a new machine, and installs its invitation. Its node does not run yet. */
  async add(name: string, options: HostOptions = {}): Promise<LanHost> {
    const { address = addressOf(Number(/\d+$/.exec(name)?.[0])), operator = 'operator', invitedAt } = options;
    const host = new LanHost(this, name, await Namespace.open(), options);
    this.#hosts.push(host);
    this.addName(name, address);
    writeFileSync(this.path(`${name}.boot`), `${randomUUID()}\n`);
    await host.namespace.run(`
      mount --bind '${this.path('hosts')}' /etc/hosts
      mount --bind '${this.path('resolv.conf')}' /etc/resolv.conf
      mount --bind '${this.path(`${name}.boot`)}' /proc/sys/kernel/random/boot_id`);
    await host.addInterface('eth0', address);
    const notify = options.isSender === true ? `slack:http://${addressOf(254)}:${chatPort}/` : 'none';
    const invite = ['invite', name, '--notify', notify, '--dir', this.path(operator)];
    const invitation = await (invitedAt === undefined ? runHere(...invite) : invitedAt.starling(...invite));
    writeFileSync(this.path(`${name}.invitation`), invitation);
    await host.starling('join', this.path(`${name}.invitation`), '--dir', host.folder);
    return host;
  }

  /** Adds `host-1`, `host-2` and so on, and waits until they are one network. */
  async form(count: number, optionsOf: (number: number) => HostOptions = () => ({})): Promise<LanHost[]> {
    const hosts = [];
    for (let number = 1; number <= count; number++) hosts.push(await this.add(`host-${number}`, optionsOf(number)));
    for (const host of hosts) host.start();
    await this.untilWhole(hosts);
    return hosts;
  }

  /** Waits until each of these hosts sees exactly these hosts alive, and has no findings but the allowed ones. */
  async untilWhole(hosts: readonly LanHost[], allowedCauses: readonly string[] = []): Promise<void> {
    const names = hosts.map(({ name }) => name).sort();
    for (const host of hosts)
      await host.until(`${names.join()} are one network`, ({ nodes, findings = [] }) => {
        const alive = nodes.flatMap(({ name, state }) => (state === 'alive' ? name : [])).sort();
        const isAllowed = (cause: string): boolean => [...causesOfSharedCpus, ...allowedCauses].includes(cause);
        return alive.join() === names.join() && findings.every(({ cause }) => isAllowed(cause));
      });
  }

  untilMessage(pattern: RegExp): Promise<unknown> {
    const describe = (): string => `a message says ${pattern}. The messages: ${this.messages.join('; ')}`;
    return eventually(describe, () => this.messages.some((text) => pattern.test(text)), deadlineMs);
  }

  async #startChat(): Promise<void> {
    const unusedListener = createServer().listen(0, '127.0.0.1');
    await nextEvent(unusedListener, 'listening');
    const { port: gatewayPort } = unusedListener.address() as AddressInfo;
    const program = [process.execPath, join(import.meta.dirname, '..', 'incidents', 'fleet', 'outpost.mjs')];
    const outpost = this.hub.spawn(program, {}, ['ignore', 'inherit', 'inherit', 'ipc']);
    outpost.send({ address: addressOf(254), webhookPort: chatPort, gatewayPort }, unusedListener);
    await nextEvent(outpost, 'message');
    unusedListener.close();
    outpost.on('message', ({ body }: { body: string }) =>
      this.messages.push((JSON.parse(body) as { text: string }).text.split('\n')[0] ?? ''),
    );
  }

  #saveLogs(): void {
    const folder = join(import.meta.dirname, '..', '..', '..', 'test-results', 'lives', basename(this.#folder));
    mkdirSync(folder, { recursive: true });
    for (const { name, output } of this.#hosts) writeFileSync(join(folder, `${name}.log`), output);
    writeFileSync(join(folder, 'messages.txt'), this.messages.join('\n'));
  }

  async #close(): Promise<void> {
    await Promise.all([this.hub, ...this.#hosts.map(({ namespace }) => namespace)].map((one) => one.close()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export class LanHost {
  readonly name: string;
  readonly namespace: Namespace;
  readonly folder: string;
  /** The log of all starts. */
  output = '';
  readonly #lan: Lan;
  readonly #options: HostOptions;
  #process: ChildProcess | null = null;

  constructor(lan: Lan, name: string, namespace: Namespace, options: HostOptions) {
    this.name = name;
    this.namespace = namespace;
    this.folder = lan.path(name);
    this.#lan = lan;
    this.#options = options;
    this.setClock(0);
  }

  async addInterface(device: string, address: string): Promise<void> {
    const port = `${this.name}-${device.slice(-1)}`;
    await this.#lan.hub.run(`
      ip link add ${port} type veth peer name ${device} netns ${this.namespace.pid}
      ip link set ${port} master bridge0 up`);
    const prefix = address.includes(':') ? '64 nodad' : '24';
    await this.namespace.run(`ip address add ${address}/${prefix} dev ${device}; ip link set ${device} up`);
  }

  /** Replaces the address while the node runs. With `arp_notify`, the neighbours learn of it, as they do after DHCP. */
  async setAddress(address: string): Promise<void> {
    await this.namespace.run(`
      echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify
      ip address flush dev eth0
      ip link set eth0 down
      ip address add ${address}/24 dev eth0
      ip link set eth0 up`);
  }

  /** Sets the offset of the wall clock. The monotonic clock does not change. */
  setClock(offsetSeconds: number): void {
    writeFileSync(`${this.folder}.clock`, `${offsetSeconds < 0 ? '' : '+'}${offsetSeconds}\n`);
  }

  start(): void {
    const clock = {
      LD_PRELOAD: fakeTimeLibrary ?? '',
      FAKETIME_TIMESTAMP_FILE: `${this.folder}.clock`,
      FAKETIME_CACHE_DURATION: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
    };
    const child = this.namespace.spawn([process.execPath, this.#program, 'node', '--dir', this.folder], {
      STARLING_API_PLAINTEXT: 'true',
      STARLING_API_REMOTE: 'false',
      STARLING_API_ACTIONS_FOR_MEMBERS: 'true',
      STARLING_RULES: this.#lan.path('rules.json'),
      // All hosts see the packages and units of the real machine, whose changes would appear in their findings.
      STARLING_CHANGES: 'false',
      ...(this.#options.hasClock === true && clock),
    });
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    this.#process = child;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  /** The link goes down first, so that peers get not even a reset. */
  async cutPower(): Promise<void> {
    await this.#lan.hub.run(`ip link set ${this.name}-0 down`);
    const exited = this.#process && nextEvent(this.#process, 'exit');
    this.signal('SIGKILL');
    await exited;
  }

  async boot(): Promise<void> {
    writeFileSync(`${this.folder}.boot`, `${randomUUID()}\n`);
    await this.#lan.hub.run(`ip link set ${this.name}-0 up`);
    this.start();
  }

  /** Runs a command on this host, and returns its standard output. Rejects if the command fails. */
  starling(...args: string[]): Promise<string> {
    const words = [process.execPath, this.#program, ...args].map((word) => `'${word}'`);
    return this.namespace.run(`HOME='${this.#lan.path()}' ${words.join(' ')}`);
  }

  /** Runs a command that asks the node of this host. */
  ask(...args: string[]): Promise<string> {
    return this.starling(...args, '--url', apiUrl);
  }

  /** Resolves to null while the node does not answer. */
  async get<Answer>(path: string): Promise<Answer | null> {
    const text = await this.namespace.run(`curl --silent --fail --max-time 15 ${apiUrl}${path}`).catch(() => 'null');
    return JSON.parse(text) as Answer | null;
  }

  async until(what: string, isTrue: (view: MonitorNodesResponse) => boolean): Promise<void> {
    let view: MonitorNodesResponse | null = null;
    const describe = (): string =>
      view === null
        ? `${this.name} answers. Its log ends with: ${this.output.slice(-1_000)}`
        : `${what}, as ${this.name} sees it. Nodes: ${view.nodes.map(({ name, state }) => `${name} ${state}`).join()}. ` +
          `Findings: ${view.findings?.map(({ cause, sentence }) => `${sentence} (${cause})`).join('; ')}`;
    const probe = async (): Promise<boolean> => (view = await this.get('/v1/nodes')) !== null && isTrue(view);
    await eventually(describe, probe, deadlineMs, 1_000);
  }

  get #program(): string {
    return this.#options.program ?? currentProgram;
  }
}
