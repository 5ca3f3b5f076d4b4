/**
 * `starling-telemetry/network`: lets any Node.js program join a Starling network (docs/library/guide.md).
 *
 * This file opens the real folder, key, certificates and sockets, and program.ts runs topics and members on them. The
 * library takes over no part of its process: it installs no signal handler, sets no flag of V8, and has no log.
 */
import { openFilesSource } from '../certificates/certificate-source.ts';
import { certificateFile } from '../certificates/saved-certificate.ts';
import { createRandom, systemClock, systemScheduler } from '../clock.ts';
import { type Identity, openIdentity } from '../identity/identity.ts';
import { IdentityError } from '../identity/identity-error.ts';
import type { MemberResources } from '../local-member.ts';
import { watchRetirementRequest } from '../members/retirement.ts';
import { loadCertificateCheck, securedParts } from '../secured-parts.ts';
import { StateFile } from '../storage/state-file.ts';
import { requestIncrementalCollection } from '../transport/native-memory.ts';
import type { Network, NetworkOptions, TestMembers, TestNetworkOptions } from './api.ts';
import { type ErrorListener, isolated, logTo } from './error-listener.ts';
import type { Pod } from './pod.ts';
import { type RunningProgram, startProgram } from './program.ts';
import { checkOptions, type ProgramSettings, readProgramSettings } from './program-settings.ts';
import { tcpFallbackError } from './tcp-fallback.ts';
import { version } from './version.ts';

export type * from './api.ts';

/**
 * Joins the network. The promise resolves when this member listens, and the other members appear a moment later. It rejects
 * with an error that names the cause, such as a wrong folder, a busy port, or a folder that another process uses. In a pod, the
 * promise waits for the release and for a certificate, until the option `signal` is aborted.
 */
export async function startNetwork(given: NetworkOptions): Promise<Network> {
  const options = { ...given };
  checkOptions(options);
  const { kubernetes, signal } = options;
  signal?.throwIfAborted();
  const onError = isolated(options.onError);
  const stopped = new AbortController();
  const abortStart = (): void => stopped.abort();
  signal?.addEventListener('abort', abortStart);
  let pod: Pod | null = null;
  const endRequests = async (): Promise<void> => {
    stopped.abort();
    await pod?.close();
  };
  try {
    if (kubernetes !== undefined)
      pod = await (await import('./pod.ts')).openPod({ release: kubernetes, signal: stopped.signal, onError });
    return await startMember(options, { pod, stopped: stopped.signal, endRequests, onError });
  } catch (error) {
    await endRequests();
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener('abort', abortStart);
  }
}

interface StartContext {
  readonly pod: Pod | null;
  readonly stopped: AbortSignal;
  /** Ends all requests to the Kubernetes API, and deletes a certificate request that waits. */
  readonly endRequests: () => Promise<void>;
  readonly onError: ErrorListener;
}

async function startMember(
  options: NetworkOptions,
  { pod, stopped, endRequests, onError }: StartContext,
): Promise<Network> {
  const settings = readProgramSettings(options, pod?.options);
  for (const warning of settings.warnings) onError(new Error(warning));
  const identity = await openOwnIdentity(settings, onError);
  const fatal = new AbortController();
  const release = (): Promise<void> => endRequests().finally(() => identity.release());
  try {
    const resources = await openResources({
      settings,
      identity,
      pod,
      onError,
      onFatalError: (error) => fatal.abort(error),
    });
    const program = await startProgram(resources, {
      version,
      operatorKeys: settings.operatorKeys,
      isReplica: settings.isReplica,
      onError,
    });
    const failed = AbortSignal.any([fatal.signal, stopped]);
    if (!failed.aborted) return toNetwork(program, resources, { fatal: fatal.signal, release, onError });
    await program.stop();
    throw failed.reason as Error;
  } catch (error) {
    await release();
    throw error;
  }
}

/**
 * Starts 1 to 10 members for a unit test, named `member-1`, `member-2` and so on. The promise resolves when each member lists
 * all members as alive. The members gossip on 127.0.0.1, and write no file. Stop each member at the end of the test.
 */
export async function startTestNetwork<const Count extends number>(
  count: Count,
  options: TestNetworkOptions = {},
): Promise<TestMembers<Count>> {
  const { startTestMembers } = await import('./test-network.ts');
  return (await startTestMembers(count, options)) as TestMembers<Count>;
}

async function openOwnIdentity({ dataDir }: ProgramSettings, onError: ErrorListener): Promise<Identity> {
  try {
    return await openIdentity(dataDir, (error) => error && onError(error));
  } catch (error) {
    if (!(error instanceof IdentityError) || error.code !== 'in-use') throw error;
    // A node's advice, another data directory, would give two members one certificate.
    const advice = 'Stop that member, or give this program a folder of its own, from another invitation.';
    throw new IdentityError('in-use', `${dataDir} is in use by another running member. ${advice}`);
  }
}

interface ResourceOptions {
  readonly settings: ProgramSettings;
  readonly identity: Identity;
  readonly pod: Pod | null;
  readonly onError: ErrorListener;
  readonly onFatalError: ErrorListener;
}

async function openResources(options: ResourceOptions): Promise<MemberResources> {
  const { settings, identity, pod, onError, onFatalError } = options;
  const log = logTo(onError);
  const checkQuicCertificates = await loadCertificateCheck(settings.transport, (reason) =>
    onError(tcpFallbackError(reason)),
  );
  const storage: MemberResources['storage'] = (file) => new StateFile({ ...file, dataDir: settings.dataDir, log });
  const random = createRandom();
  const source = { cluster: settings.cluster, nodeId: identity.nodeId, wallMs: Date.now, checkQuicCertificates };
  const certificates = await (pod === null
    ? openFilesSource({ ...settings, ...source })
    : pod.openCertificates({ ...source, file: storage(certificateFile), random }));
  return {
    settings,
    identity,
    certificates,
    securedParts: (revoked) =>
      securedParts(
        {
          settings,
          identity,
          reclaimMemory: requestIncrementalCollection,
          watchesPorts: true,
          listenSetting: 'the option listen',
        },
        certificates,
        revoked,
      ),
    storage,
    clock: systemClock,
    scheduler: systemScheduler,
    random,
    log,
    onFatalError,
  };
}

interface StopOptions {
  readonly fatal: AbortSignal;
  /** Releases the folder, and ends a certificate request that waits. */
  readonly release: () => Promise<void>;
  readonly onError: ErrorListener;
}

/** Stops the program after a fatal error or `starling leave`, and releases the folder at every stop. */
function toNetwork(
  program: RunningProgram,
  resources: MemberResources,
  { fatal, release, onError }: StopOptions,
): Network {
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    endWatch();
    return (stopping ??= program.stop().finally(release));
  };
  const stopBecause = (cause: Error): void => {
    onError(new Error(`The network has stopped: ${cause.message}`, { cause }));
    stop().catch(onError);
  };
  const stopProcess = (): void => stopBecause(new Error('"starling leave" has retired this member.'));
  const endWatch = watchRetirementRequest({ ...resources, stopProcess }, program.retire);
  fatal.addEventListener('abort', () => stopBecause(fatal.reason as Error));
  const { retire: _, readMetrics: __, ...network } = program;
  return { ...network, stop };
}
