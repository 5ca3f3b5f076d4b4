/** Test hosts on one bridge, with a gateway and a webhook. No packet leaves the namespaces of the fleet. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { paths } from '@starling/contract';
import { type Finding, type FindingsResponse, type MonitorNodesResponse, monitorPaths } from '@starling/monitor/api';
import { it, onTestFinished } from 'vitest';
import { writeLeaf } from '../../../processes/integration/node-process.ts';
import type { ReceivedNotification } from '../../../processes/integration/notification-server.ts';
import { createTestAuthority, type TestAuthority } from '../../../support/authority.ts';
import { eventually } from '../../../support/eventually.ts';
import { sendRequest } from '../../../support/http-response.ts';
import { diskPath, Host } from './host.ts';
import { canMakeNamespaces, hangMs, Namespace, nextEvent } from './namespace.ts';
import { expectInPast } from './past.ts';

export interface FleetOptions {
  /** The first half are in `zone-a`, the others in `zone-b`. Hosts 1 and 2 are the seeds. */
  readonly hosts: number;
  /** The numbers of the hosts that notify the webhook; by default 1 and 3. */
  readonly senders?: readonly number[];
  /** For every node. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Further entries of the rules file. */
  readonly rules?: Readonly<Record<string, object>>;
  /** Called before the first start of each host. */
  readonly prepare?: (host: Host) => void | Promise<void>;
  /** The built checkout whose programs run; by default this checkout. */
  readonly product?: string;
  /** Receives the function that ends the fleet. A caller outside a test needs this option. */
  readonly onEnd?: (end: () => Promise<void>) => void;
}

/** Addresses reserved for tests (RFC 2544). */
const subnet = '198.18.0';
const hubAddress = `${subnet}.254`;
const [webhookPort, gatewayPort] = [9000, 8080];
const checkout = join(import.meta.dirname, '..', '..', '..', '..');
/** Generous, for a busy machine. */
const deadlineMs = 120_000;
const requestMs = 15_000;
/** Longer than a second sender waits for the first. */
const repeatWindowMs = 10_000;

/** These default rules read the CPUs and the memory of the real machine, or its waiting for disks, which other tests use. */
const sharedRules = [
  ...['cpu-busy', 'cpu-steal', 'cpu-throttled', 'temperature', 'io-pressure', 'disk-stalled', 'disk-growing'],
  ...['memory-used', 'memory-pressure', 'memory-limit', 'out-of-memory', 'running-out', 'swap-full', 'swap-thrashing'],
];
/** All other default rules are on. Those about space look only at the host's own disk. */
export const rulesOnSharedMachine = Object.fromEntries([
  ...sharedRules.map((name) => [name, false] as const),
  ...['filesystem-full', 'filesystem-filling', 'inodes-used'].map(
    (name) => [name, { where: { mountpoint: diskPath } }] as const,
  ),
]) as object;

/** A test that is skipped without root, iproute2, nftables, util-linux and e2fsprogs. */
export const incident = it.skipIf(!canMakeNamespaces);

export class TestHosts {
  readonly hosts: Host[] = [];
  /** What the webhook has received, in order. */
  readonly messages: ReceivedNotification[] = [];
  /** The namespace with the bridge, the gateway and the webhook. */
  readonly hub: Namespace;
  readonly authority: TestAuthority;
  /** The gateway, as the test reaches it. */
  url = '';
  readonly #options: FleetOptions;
  /** The findings that the test has waited for, as the node that saw them gave them. */
  readonly #moments: { readonly host: Host; readonly moment: FindingsResponse }[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), 'starling-fleet-'));

  private constructor(options: FleetOptions, hub: Namespace, authority: TestAuthority) {
    [this.#options, this.hub, this.authority] = [options, hub, authority];
  }

  /** Resolves when all hosts report. The fleet ends with the test. */
  static async start(options: FleetOptions): Promise<TestHosts> {
    const fleet = new TestHosts(options, await Namespace.open(), await createTestAuthority());
    if (options.onEnd === undefined) fleet.#endWithTest();
    else options.onEnd(() => fleet.#close());
    writeFileSync(fleet.#path('ca.crt'), fleet.authority.root);
    writeFileSync(fleet.#path('rules.json'), JSON.stringify({ ...rulesOnSharedMachine, ...options.rules }));
    // Without an address of its own, a bridge changes it when a port goes down.
    await fleet.hub.run(`
      ip link add bridge0 address 02:00:00:00:00:fe type bridge
      ip address add ${hubAddress}/24 dev bridge0
      ip link set bridge0 up`);
    await fleet.#startOutpost();
    for (let i = 0; i < options.hosts; i++) await fleet.add(2 * i < options.hosts ? 'zone-a' : 'zone-b');
    await fleet.#startGateway();
    await fleet.untilWell();
    // The gateway shows another host if host-1 starts last.
    await eventually('the gateway shows host-1', async () => (await fleet.view())?.asOf.name === 'host-1', deadlineMs);
    return fleet;
  }

  /** Starts one more host. */
  async add(zone = 'zone-b'): Promise<Host> {
    const { senders = [1, 3], settings, prepare } = this.#options;
    const number = this.hosts.length + 1;
    const host = await Host.open({
      name: `host-${number}`,
      address: `${subnet}.${number}`,
      zone,
      folder: this.#path(`host-${number}`),
      authority: this.authority,
      hub: this.hub,
      settings: {
        STARLING_TRUST_DIR: this.#folder,
        STARLING_RULES: this.#path('rules.json'),
        STARLING_SEEDS: `${subnet}.1:9740,${subnet}.2:9740`,
        ...(senders.includes(number) && { STARLING_NOTIFY: `http://${hubAddress}:${webhookPort}/` }),
        ...settings,
      },
    });
    host.script = this.#program('node/dist/bundle.js');
    this.hosts.push(host);
    const targets = this.hosts.slice(1).map(({ name, address }) => `${name}=https://${address}:9741\n`);
    writeFileSync(this.#path('targets'), targets.join(''));
    await prepare?.(host);
    await host.start();
    return host;
  }

  /** Numbers start at 1. */
  host(number: number): Host {
    const host = this.hosts[number - 1];
    if (host === undefined) throw new Error(`There is no host-${number}`);
    return host;
  }

  /** An answer of the gateway, by default from host-1; null unless its status is 200. */
  async get<T>(path: string, from?: Host): Promise<T | null> {
    const url = new URL(path, this.url);
    if (from !== undefined) url.searchParams.set('target', from.name);
    try {
      // The outpost closes connections at once until the gateway listens.
      const { status, text } = await sendRequest(
        request(url, { agent: false, signal: AbortSignal.timeout(requestMs) }),
      );
      return status === 200 ? (JSON.parse(text) as T) : null;
    } catch {
      return null;
    }
  }

  view(from?: Host): Promise<MonitorNodesResponse | null> {
    return this.get(paths.nodes, from);
  }

  /** Runs the command line against the gateway. */
  starling(...args: string[]): Promise<{ readonly code: number; readonly output: string }> {
    const command = [this.#program('cli/bin/starling.mjs'), ...args, '--url', this.url];
    return new Promise((resolve, reject) => {
      execFile(process.execPath, command, { timeout: hangMs, killSignal: 'SIGKILL' }, (error, stdout, stderr) => {
        const output = stdout + stderr;
        if (error?.signal) reject(new Error(`"starling ${args[0]}" hung or crashed (${error.signal}): ${output}`));
        else resolve({ code: Number(error?.code ?? 0), output });
      });
    });
  }

  /**
   * Waits until there are exactly these findings, by their sentences in alphabetical order, so that nobody else is blamed.
   * A finding that `isOptional` accepts may be present too.
   */
  async untilFindings(
    sentences: readonly (string | RegExp)[],
    from?: Host,
    isOptional: (finding: Finding) => boolean = () => false,
  ): Promise<Finding[]> {
    const { asOf, findings = [] } = await this.#untilView(
      `the findings are [${sentences.join('; ')}]`,
      from,
      (view) => {
        const found = (view.findings ?? []).flatMap((finding) => (isOptional(finding) ? [] : finding.sentence)).sort();
        return found.length === sentences.length && found.every((sentence, i) => matches(sentence, sentences[i]));
      },
    );
    await this.#expectPastOf(this.hosts.find(({ name }) => name === asOf.name));
    return findings;
  }

  /** Waits until this many nodes are known, all report, and nothing needs attention. */
  async untilWell(count = this.hosts.length, from?: Host): Promise<void> {
    await this.#untilView(
      `${count} nodes report`,
      from,
      ({ nodes, counts, findings }) => nodes.length === count && counts.alive === count && findings?.length === 0,
    );
  }

  /** Waits for a message with this text. */
  untilMessage(text: string | RegExp): Promise<ReceivedNotification> {
    return eventually(
      () => `a message says ${text}. The messages: ${this.messages.map((message) => message.text).join('; ')}`,
      () => this.messages.find((message) => matches(message.text, text)),
      deadlineMs,
    );
  }

  /** The texts of all messages, after every sender has had its turn to repeat the last one. */
  async finalTexts(windowMs = repeatWindowMs): Promise<string[]> {
    await sleep(windowMs);
    return this.messages.map(({ text }) => text);
  }

  #endWithTest(): void {
    onTestFinished(async ({ task }) => {
      try {
        if (task.result?.state !== 'fail') await this.#expectPastAfterRestart();
      } finally {
        await this.#close();
      }
    }, 2 * deadlineMs);
  }

  /** The present findings of a host must also be in its past. */
  async #expectPastOf(host: Host | undefined): Promise<void> {
    const moment = host && (await this.get<FindingsResponse>(monitorPaths.findings, host));
    if (!host || !moment) return;
    this.#moments.push({ host, moment });
    await expectInPast(moment, (path) => this.get(path, host));
  }

  /** Each host that has seen findings, and still answers with the same identity, must remember them after a restart. */
  async #expectPastAfterRestart(): Promise<void> {
    for (const host of new Set(this.#moments.map((seen) => seen.host))) {
      const id = (await this.view(host))?.asOf.node;
      const moments = this.#moments.filter(({ moment }) => moment.asOf.node === id);
      if (moments.length === 0) continue;
      await host.stop();
      await host.start();
      for (const { moment } of moments) await expectInPast(moment, (path) => this.get(path, host));
    }
  }

  #untilView(
    what: string,
    from: Host | undefined,
    isWanted: (view: MonitorNodesResponse) => boolean,
  ): Promise<MonitorNodesResponse> {
    let view: MonitorNodesResponse | null = null;
    const describe = (): string =>
      view === null
        ? `No answer. The log ends with: ${(from ?? this.host(1)).output.slice(-1_000)}`
        : `Nodes: ${view.nodes.map(({ name, state }) => `${name} ${state}`).join(', ')}. ` +
          `Findings: ${view.findings?.map(({ sentence }) => sentence).join('; ')}`;
    const probe = async (): Promise<MonitorNodesResponse | null> =>
      (view = await this.view(from)) && isWanted(view) ? view : null;
    return eventually(() => `${what}. ${describe()}`, probe, deadlineMs, 250);
  }

  async #startOutpost(): Promise<void> {
    const listener = createServer().listen(0, '127.0.0.1');
    await nextEvent(listener, 'listening');
    this.url = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
    const program = [process.execPath, join(import.meta.dirname, 'outpost.mjs')];
    const outpost = this.hub.spawn(program, {}, ['ignore', 'inherit', 'inherit', 'ipc']);
    outpost.send({ address: hubAddress, webhookPort, gatewayPort }, listener);
    await nextEvent(outpost, 'message');
    listener.close();
    outpost.on('message', ({ body }: { body: string }) => this.messages.push(JSON.parse(body) as ReceivedNotification));
  }

  async #startGateway(): Promise<void> {
    mkdirSync(this.#path('gateway'));
    writeLeaf(this.#path('gateway'), await this.authority.issue(['spiffe://starling/gateway/test']));
    const settings = {
      STARLING_GATEWAY_LISTEN: `127.0.0.1:${gatewayPort}`,
      STARLING_GATEWAY_TARGETS: `host-1=https://${subnet}.1:9741`,
      STARLING_GATEWAY_TARGETS_FILE: this.#path('targets'),
      STARLING_CERTIFICATE_DIR: this.#path('gateway'),
      STARLING_TRUST_DIR: this.#folder,
    };
    const program = [process.execPath, this.#program('gateway/dist/bundle.js')];
    this.hub.spawn(program, settings, ['ignore', 'ignore', 'inherit']);
  }

  #program(path: string): string {
    return join(this.#options.product ?? checkout, 'services', path);
  }

  #path(name: string): string {
    return join(this.#folder, name);
  }

  async #close(): Promise<void> {
    await Promise.all([this.hub, ...this.hosts.map(({ namespace }) => namespace)].map((one) => one.close()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function matches(text: string, wanted: string | RegExp | undefined): boolean {
  return wanted instanceof RegExp ? wanted.test(text) : text === wanted;
}
