/**
 * `starling-telemetry/network`: lets any Node.js program join a Starling network (docs/network/README.md).
 *
 * This file opens the real folder, key, certificates and sockets, and program.ts runs topics and members on them. The
 * library takes over no part of its process: it installs no signal handler, sets no flag of V8, and writes no output.
 */
import { readFileSync } from 'node:fs';
import { openFilesSource } from '../certificates/certificate-source.js';
import { createRandom, systemClock, systemScheduler } from '../clock.js';
import { type Identity, openIdentity } from '../identity/identity.js';
import { IdentityError } from '../identity/identity-error.js';
import type { NetworkLog } from '../log.js';
import type { MemberResources } from '../local-member.js';
import { watchRetirementRequest } from '../members/retirement.js';
import { loadCertificateCheck, securedParts } from '../secured-parts.js';
import { StateFile } from '../storage/state-file.js';
import { requestIncrementalCollection } from '../transport/native-memory.js';
import type { Network, NetworkOptions } from './api.js';
import { type RunningProgram, startProgram } from './program.js';
import { type ProgramSettings, readProgramSettings } from './program-settings.js';

export type * from './api.js';

type ErrorListener = (error: Error) => void;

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
    const resources = await openResources(settings, identity, logTo(onError), (error) => fatal.abort(error));
    const program = await startProgram(resources, {
      version: readVersion(),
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
  log: NetworkLog,
  onFatalError: ErrorListener,
): Promise<MemberResources> {
  const checkQuicCertificates = await loadCertificateCheck(settings, log);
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

/** The network reports errors from inside its own work, so the program's listener runs afterwards, and cannot break that work. */
function isolated(onError: NetworkOptions['onError']): ErrorListener {
  return (error) =>
    void Promise.resolve(error)
      .then(onError)
      .catch(() => undefined);
}

/** Turns the warnings and errors of the log into errors for the program. */
function logTo(onError: ErrorListener): NetworkLog {
  const report = (fields: object, text: string): void => {
    const details = Object.entries(fields).map(([name, value]) => `${name}: ${String(value)}`);
    onError(new Error(details.length === 0 ? text : `${text} (${details.join(', ')})`));
  };
  return { info: () => undefined, warn: report, error: report };
}

function readVersion(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}
