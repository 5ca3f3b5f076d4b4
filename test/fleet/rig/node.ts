/**
 * The Starling node of a made-up machine. It starts through the real `startNode`. Only its sockets, its certificates and the
 * signatures of its gossip are made up.
 */
import { kubernetesClusterLabel } from '@starling/contract';
import type { MonitorRouteHandlers } from '@starling/monitor/api';
import { openFiles } from '@starling/telemetry/machine';
import { decodeCredential, seededRandom } from '@starling/gossip';
import type { NodeCertificates } from '@starling/network';
import { createLog, type StoredFile, type StoredFileOptions, TimerScheduler } from '@starling/runtime';
import { MemoryBlocks } from '../../../services/telemetry/src/feature/block-storage.fixture.ts';
import type { OwnNode } from '../../../services/telemetry/src/feature/feature.ts';
import { routeHandlers } from '../../../services/node/src/api/route-handlers.ts';
import { jsonPieces } from '../../../services/node/src/api/json-body.ts';
import { clusterTagOf } from '../../../services/network/src/certificates/credential.ts';
import { type RunningProgram, startProgram } from '../../../services/network/src/library/program.ts';
import { type RunningNode, startNode } from '../../../services/node/src/compose.ts';
import { monitorMode } from '../../../services/monitor/src/node/monitor.ts';
import { readSettings } from '../../support/node-settings.ts';
import { telemetryOnlyMode } from '../../../services/node/src/telemetry-only.ts';
import type { Platform } from '../../../services/node/src/wiring/platform.ts';
import {
  cluster,
  toyCredential,
  toyCredentialFacts,
  toySign,
  toyVerify,
} from '../../protocol/simulator/src/toy-crypto.ts';
import { hostOf } from './host.ts';
import { createKey, type Key } from './keys.ts';
import type { Machine } from './machine.ts';
import { probesOf } from './probes.ts';
import { Service } from './service.ts';
import { type Duration, epochMs, toMs, type VirtualProcess } from './time.ts';
import { FleetTransport, gossipPort } from './transport.ts';
import type { ApiOptions } from '../../../services/node/src/api/api-types.ts';
import type { NodeBase } from '../../../services/node/src/wiring/base.ts';
import type { MonitorResources } from '../../../services/monitor/src/node/features.ts';
import type { IncidentsReader } from '../../../services/monitor/src/node/incident-handlers.ts';

/** STARLING_TEST_WITHOUT switches one exception of the logic of causes off, to show that its story then fails. */
const omittedException = process.env['STARLING_TEST_WITHOUT'];
const exceptions = { allows: (name: string): boolean => name !== omittedException };

export const textFileFolder = '/var/lib/starling/metrics';
/** A stored file with this content is set aside. Any other unreadable file fails the test. */
export const damagedContent = '{"cut": ';
const uid = 999;

/** All that a node and its monitor use of the outside world. */
export type MonitorBase = NodeBase & MonitorResources;

/** A node with telemetry only has no `findings`. */
type NodeApi = Omit<ApiOptions, 'findings'> & { readonly findings?: IncidentsReader };

export class NodeService extends Service {
  /** The environment variables of the next start. */
  readonly settings: Record<string, string>;
  /** The files of the data directory, by name. */
  readonly storedFiles = new Map<string, string>();
  /** The files of the node's own series. */
  readonly blockFiles = new MemoryBlocks();
  /** While this is true, a file can be written only into its reserved room. */
  isDiskFull = false;
  failedWrites = 0;
  /** The log of all runs, as JSON lines. */
  readonly log: string[] = [];
  key: Key;
  version = '0.3.0';
  override certificate: ReturnType<OwnNode['certificate']> = {
    notBeforeMs: epochMs - toMs('30d'),
    notAfterMs: epochMs + toMs('3650d'),
  };
  /** The root of the node's certificate and the roots that it trusts, by number. A running node rereads its trust. */
  authority: { readonly root: number; readonly trusted: readonly number[] } = { root: 0, trusted: [0] };
  /** Changes the base of the node before each start, for example to add a made-up Kubernetes API. */
  adapt: (base: MonitorBase, process: VirtualProcess) => MonitorBase = (base) => base;
  /** What does not answer the node's request for a new certificate. */
  renewalObstacle: 'cert-manager' | null = null;
  /** Why the node's certificate files would not start it again. */
  startError: string | null = null;
  /** If true, the next start runs a program that embeds the network, in place of a node. */
  isProgram = false;
  /** What the program does after each start. */
  main: (network: RunningProgram) => unknown = () => undefined;
  /** Undefined unless a program runs. */
  program: RunningProgram | undefined;
  transport: FleetTransport | undefined;
  /** What the node would serve over HTTP. Undefined unless the node runs. */
  api: NodeApi | undefined;
  metricsPort: Parameters<Platform['openMetricsPort']>[0] | undefined;
  #incarnation = 0;
  #keyCreatedAtMs: number | null = null;
  #running: Promise<RunningNode> | null = null;
  #retire: (() => void) | undefined;

  constructor(machine: Machine) {
    const spec = { name: 'starling-node', program: 'node', uid, memoryBytes: 8e7, ports: [9_740, 9_741, 9_742] };
    super(machine, { ...spec, restart: 'always', restartDelay: '2s' });
    const { name, zone, cluster: clusterName, isSender, settings } = machine.spec;
    const labels = [zone && `zone=${zone}`, clusterName && `${kubernetesClusterLabel}=${clusterName}`].filter(Boolean);
    this.key = createKey(machine.network.random);
    this.settings = {
      STARLING_CLUSTER: cluster,
      STARLING_NAME: name,
      STARLING_DATA_DIR: '/var/lib/starling',
      STARLING_CERTIFICATE_DIR: '/etc/starling',
      STARLING_TRUST_DIR: '/etc/starling',
      STARLING_TEXTFILES: textFileFolder,
      // A story asks for entrances, so that its web servers get no requests and cause no messages by accident.
      STARLING_ENTRANCES: 'off',
      STARLING_OPERATOR_KEYS: machine.fleet.operator.id,
      ...(labels.length > 0 && { STARLING_LABELS: labels.join() }),
      ...(isSender === true && { STARLING_NOTIFY: 'slack:http://chat.example/,http://webhook.example/' }),
      ...machine.fleet.spec.settings,
      ...settings,
    };
    machine.files.write('/proc/self/cgroup', `0::${this.group}\n`);
    machine.files.makeDirectory(textFileFolder);
  }

  get hasRestarted(): boolean {
    return this.#incarnation > 1;
  }

  /** Sends SIGTERM. The node says farewell, and its process ends a moment later. */
  override stop(onStopped: () => void = () => undefined): void {
    const running = this.#running;
    this.#running = null;
    if (running === null) return this.process === null ? super.stop() : undefined;
    this.process?.after(0, async () => {
      await (await running).stop();
      this.process?.after(1, () => {
        super.stop();
        onStopped();
      });
    });
  }

  override restart(): void {
    if (this.process === null) this.start();
    else this.stop(() => this.start());
  }

  /** Ends the process with SIGKILL, and keeps systemd from restarting it. */
  crash(): void {
    this.kill();
    super.stop();
  }

  /** Stops the process for a while, as SIGSTOP or a hypervisor does. */
  pause(duration: Duration): void {
    if (this.process !== null) this.process.pausedUntilMs = this.machine.timeline.nowMs + toMs(duration);
    this.machine.network.onChanged();
  }

  /** Does what `starling leave` does. */
  leave(): void {
    this.#retire?.();
    this.stop();
  }

  /** Deletes the data directory of a stopped node, so that the node starts with a new key. */
  wipe({ keepsCertificate = false } = {}): void {
    this.storedFiles.clear();
    this.blockFiles.files.clear();
    this.key = { ...createKey(this.machine.network.random), ...(keepsCertificate && { leaf: this.key.leaf }) };
    this.#incarnation = 0;
    this.#keyCreatedAtMs = null;
  }

  /** Copies the data directory, and returns the function that restores the copy to the stopped node. */
  backUp(): () => void {
    const files = new Map(this.storedFiles);
    const incarnation = this.#incarnation;
    return () => {
      this.storedFiles.clear();
      for (const [name, text] of files) this.storedFiles.set(name, text);
      this.#incarnation = incarnation;
    };
  }

  /** Resolves to the JSON with which the node answers a request to a route. */
  async answer(
    id: keyof MonitorRouteHandlers,
    request: { readonly params: object; readonly query: object },
  ): Promise<string> {
    if (this.api === undefined) throw new Error(`The node of ${this.machine.name} does not run.`);
    const handler = routeHandlers(this.api)(id) as (request: object) => object | Promise<object>;
    return [...jsonPieces(await handler(request))].join('');
  }

  protected override onStarted(process: VirtualProcess): void {
    const { machine } = this;
    process.after(this.certificate.notAfterMs - machine.wallMs() + 1, () => machine.network.onChanged());
    // The node recognizes its own ports by its open files.
    process.after(201, () => {
      for (const [port, inode] of this.listeners) machine.files.link(`/proc/self/fd/${port}`, `socket:[${inode}]`);
      const base = this.adapt({ ...this.#createBase(process), exceptions }, process);
      this.#running = machine.timeline.whileLoading(
        this.isProgram ? this.#startProgram(base) : startOn(machine.fleet.spec.adapt?.(base, machine) ?? base),
      );
      this.#running.catch((error: unknown) => machine.fleet.errors.push(`${machine.name}: ${String(error)}`));
    });
  }

  protected override onEnded(): void {
    this.#running = null;
    this.transport = undefined;
    this.api = undefined;
    this.program = undefined;
    this.#retire = undefined;
    this.metricsPort = undefined;
    this.machine.files.watchers.clear();
    this.machine.network.onChanged();
  }

  async #startProgram(base: MonitorBase): Promise<RunningProgram> {
    const { platform, version, onFatalError } = base;
    const certificates = await platform.openCertificates(base, () => undefined);
    const isReplica = this.settings['STARLING_EPHEMERAL'] === 'true';
    this.program = await startProgram(
      { ...base, certificates, securedParts: (revoked) => platform.securedParts(base, certificates, revoked) },
      { version, operatorKeys: [this.machine.fleet.operator.id], isReplica, onError: onFatalError },
    );
    this.main(this.program);
    return this.program;
  }

  #createBase(process: VirtualProcess): MonitorBase {
    const { machine, key } = this;
    const { fleet, name } = machine;
    const own = { STARLING_SEEDS: fleet.seedsOf(machine).join(), STARLING_LISTEN: `${machine.address}:${gossipPort}` };
    const scheduler = new TimerScheduler(process, (delayMs, onExpiry) => process.after(delayMs, onExpiry));
    const keyCreatedAtMs = this.#keyCreatedAtMs;
    this.#keyCreatedAtMs ??= machine.wallMs();
    const write = (line: string): void => {
      this.log.push(line);
      if (/^\{"level":"(?:error|fatal)"/.test(line)) fleet.errors.push(`${name}: ${line}`);
    };
    const settings = readSettings({ ...own, ...this.settings }, []);
    return {
      settings,
      version: this.version,
      identity: {
        nodeId: key.id,
        incarnation: ++this.#incarnation,
        keyCreatedAtMs,
        sign: key.sign,
        persistIncarnation: async (incarnation) => void (this.#incarnation = incarnation),
        release: async () => undefined,
      },
      clock: process,
      scheduler,
      random: seededRandom(Math.floor(2 ** 32 * machine.network.random())),
      machine: openFiles({ host: hostOf(machine, process), root: '', clock: process, scheduler }),
      probes: probesOf(machine, process),
      probePath: async (address, type) => this.transport?.probePath(address, type) ?? 'unknown',
      openReceiverTransport: () => fleet.receivers.transportOf(machine, process),
      storage: (file) => this.#openFile(file),
      blockStorage: this.blockFiles,
      platform: this.#createPlatform(process),
      kubernetesApi: null,
      watchers: null,
      log: createLog({ level: 'info', format: 'json' }, { write }),
      logLinesDropped: () => 0,
      onFatalError: (error) => fleet.errors.push(`${name}: ${String(error)}`),
      stopProcess: () => this.stop(),
      stopping: new AbortController().signal,
    };
  }

  #openFile({ name, reservedBytes = 0 }: StoredFileOptions): StoredFile {
    const file: StoredFile & { hasWriteError: boolean } = {
      hasWriteError: false,
      read: async (parse) => {
        const text = this.storedFiles.get(name);
        try {
          return text === undefined ? null : parse(text);
        } catch (error) {
          if (text !== damagedContent) throw error;
          this.storedFiles.delete(name);
          return null;
        }
      },
      write: async (text) => {
        file.hasWriteError = this.isDiskFull && text.length > reservedBytes;
        if (file.hasWriteError) this.failedWrites += 1;
        else this.storedFiles.set(name, text);
      },
    };
    return file;
  }

  #createPlatform(process: VirtualProcess): Platform {
    const { machine, key } = this;
    const uri = `spiffe://${cluster}/node/${key.id}`;
    const clusterTag = clusterTagOf(cluster);
    const load = (): NodeCertificates => {
      // A made-up credential names its root in the field `notBeforeS`.
      const period = { notBeforeS: this.authority.root, notAfterS: Math.floor(this.certificate.notAfterMs / 1_000) };
      const credential = toyCredential(key, { clusterTag, ...period });
      const roots = { fingerprints: [toyCredentialFacts(credential)?.rootFingerprint] };
      return { ...this.certificate, credential, uri, roots } as unknown as NodeCertificates;
    };
    let certificates = load();
    let { trusted } = this.authority;
    const close = async (): Promise<void> => undefined;
    return {
      openMetricsPort: async (options) => {
        this.metricsPort = options;
        return { address: options.listen, close };
      },
      openCertificates: async () => ({
        current: () => certificates,
        refresh: async () => {
          if (trusted !== this.authority.trusted) {
            ({ trusted } = this.authority);
            machine.network.onChanged();
            return { type: 'changed', leafRenewed: false, trustChanged: true };
          }
          if (certificates.notAfterMs === this.certificate.notAfterMs) return { type: 'unchanged' };
          certificates = load();
          process.after(certificates.notAfterMs - machine.wallMs() + 1, () => machine.network.onChanged());
          machine.network.onChanged();
          return { type: 'changed', leafRenewed: true, trustChanged: false };
        },
        renewalObstacle: () => this.renewalObstacle,
        startError: () => this.startError,
      }),
      securedParts: ({ scheduler }) => ({
        openTransport: async (listener) =>
          (this.transport = new FleetTransport(
            machine,
            process,
            { fingerprint: key.leaf, uri },
            listener,
            scheduler.lostTime,
          )),
        sign: (message) => toySign(key.publicKey, message),
        verifySignature: toyVerify,
        verifyCredential: (bytes) => {
          const value = toyCredentialFacts(bytes);
          if (value === null) return { ok: false, reason: 'malformed' };
          const isTrusted = trusted.includes(decodeCredential(bytes)?.notBeforeS ?? 0);
          return isTrusted ? { ok: true, value } : { ok: false, reason: 'untrusted-chain', claimed: value };
        },
      }),
      startApi: async (options) => {
        this.api = options as NodeApi;
        return { address: options.listen, streams: 0, reload: () => undefined, close };
      },
      watchRetirementRequest: (_base, retire) => {
        this.#retire = retire;
        return () => undefined;
      },
    };
  }
}

function startOn(base: MonitorBase): Promise<RunningNode> {
  return startNode(base, base.settings.isTelemetryOnly ? telemetryOnlyMode : monitorMode(base));
}
