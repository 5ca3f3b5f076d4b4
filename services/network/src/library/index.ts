/**
 * `starling-telemetry/network`: lets any Node.js program join a Starling network (docs/network/README.md).
 *
 * This file opens the real folder, key, certificates and sockets, and program.ts runs topics and members on them. The
 * library takes over no part of its process: it installs no signal handler, sets no flag of V8, and writes no output.
 */
import { openFilesSource } from '../certificates/certificate-source.js';
import { createRandom, systemClock, systemScheduler } from '../clock.js';
import { type Identity, openIdentity } from '../identity/identity.js';
import { IdentityError } from '../identity/identity-error.js';
import type { MemberResources } from '../local-member.js';
import { watchRetirementRequest } from '../members/retirement.js';
import { loadCertificateCheck, securedParts } from '../secured-parts.js';
import { StateFile } from '../storage/state-file.js';
import { requestIncrementalCollection } from '../transport/native-memory.js';
import type { Network, NetworkOptions, TestMembers, TestNetworkOptions } from './api.js';
import { type ErrorListener, isolated, logTo } from './error-listener.js';
import { type RunningProgram, startProgram } from './program.js';
import { type ProgramSettings, readProgramSettings } from './program-settings.js';
import { tcpFallbackError } from './tcp-fallback.js';
import { version } from './version.js';

export type * from './api.js';

/**
 * Joins the network. The promise resolves when this member listens, and the other members appear a moment later. It rejects
 * with an error that names the cause, such as a wrong folder, a busy port, or a folder that another process uses.
 */
export async function startNetwork(options: NetworkOptions): Promise<Network> {
  const settings = readProgramSettings({ ...options });
  const onError = isolated(options.onError);
  for (const warning of settings.warnings) onError(new Error(warning));
  const identity = await openOwnIdentity(settings, onError);
  const fatal = new AbortController();
  try {
    const resources = await openResources(settings, identity, onError, (error) => fatal.abort(error));
    const program = await startProgram(resources, {
      version,
      operatorKeys: settings.operatorKeys,
      isReplica: settings.isReplica,
      onError,
    });
    if (!fatal.signal.aborted) return toNetwork(program, resources, fatal.signal, onError);
    await program.stop();
    throw fatal.signal.reason as Error;
  } catch (error) {
    await identity.release();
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
  const { startTestMembers } = await import('./test-network.js');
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

async function openResources(
  settings: ProgramSettings,
  identity: Identity,
  onError: ErrorListener,
  onFatalError: ErrorListener,
): Promise<MemberResources> {
  const log = logTo(onError);
  const checkQuicCertificates = await loadCertificateCheck(settings.transport, (reason) =>
    onError(tcpFallbackError(reason)),
  );
  const certificates = await openFilesSource({
    ...settings,
    nodeId: identity.nodeId,
    wallMs: Date.now,
    checkQuicCertificates,
  });
  return {
    settings,
    identity,
    certificates,
    securedParts: (revoked) =>
      securedParts(
        { settings, identity, reclaimMemory: requestIncrementalCollection, listenSetting: 'the option listen' },
        certificates,
        revoked,
      ),
    storage: (file) => new StateFile({ ...file, dataDir: settings.dataDir, log }),
    clock: systemClock,
    scheduler: systemScheduler,
    random: createRandom(),
    log,
    onFatalError,
  };
}

/** Stops the program after a fatal error or `starling leave`, and releases the folder at every stop. */
function toNetwork(
  program: RunningProgram,
  resources: MemberResources,
  fatal: AbortSignal,
  onError: ErrorListener,
): Network {
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    endWatch();
    return (stopping ??= program.stop().finally(resources.identity.release));
  };
  const stopBecause = (cause: Error): void => {
    onError(new Error(`The network has stopped: ${cause.message}`, { cause }));
    stop().catch(onError);
  };
  const stopProcess = (): void => stopBecause(new Error('"starling leave" has retired this member.'));
  const endWatch = watchRetirementRequest({ ...resources, stopProcess }, program.retire);
  fatal.addEventListener('abort', () => stopBecause(fatal.reason as Error));
  const { retire: _, ...network } = program;
  return { ...network, stop };
}
