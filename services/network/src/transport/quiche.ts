/**
 * The native QUIC library behind `@matrixai/quic`, and how it is configured. The connection classes of that package are not
 * used (docs/develop/decisions/quic-binding.md).
 */
import { isMainThread } from 'node:worker_threads';
import type { Quiche } from '@matrixai/quic/native/quiche.js';
import { limits } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { applicationProtocol, signatureAlgorithms } from './tls-parameters.ts';
import { transportLimits } from './transport-limits.ts';

export type { Quiche };
export type NativeConnection = ReturnType<Quiche['Connection']['connect']>;

let loading: Promise<Quiche> | undefined;

/**
 * Rejects with a message that says why this thread has no QUIC. The outcome is kept, because in a program that esbuild has
 * bundled, a second import of a module that has failed may resolve to an empty module.
 */
export function loadQuiche(): Promise<Quiche> {
  return (loading ??= importQuiche());
}

async function importQuiche(): Promise<Quiche> {
  // The library frees buffers through one queue for the whole process, so a second thread makes the process crash or leak
  // (https://github.com/napi-rs/napi-rs/issues/3357).
  if (!isMainThread)
    throw new Error(
      'The QUIC library is not loaded in a worker thread, where it can crash the process. For QUIC, start the network in the main thread.',
    );
  try {
    return (await import('@matrixai/quic/native/quiche.js')).default;
  } catch (error) {
    throw new Error(describeLoadError(error as NodeJS.ErrnoException), { cause: error });
  }
}

function describeLoadError({ code, message }: NodeJS.ErrnoException): string {
  const { platform, arch } = process;
  const failure = `The QUIC library cannot be loaded on ${platform} ${arch}`;
  const hasBinary = platform === 'darwin' || (platform === 'linux' && arch === 'x64');
  // The loader gives its error no code if it has found no binary. A binary that the system rejects has a code.
  if (hasBinary && code === undefined)
    return `${failure}: the package @matrixai/quic-${platform}-${arch} is missing. Install with optional dependencies, and keep that package in a folder node_modules beside a bundled program.`;
  const [cause = ''] = String(message).split('\n');
  return `${failure}: its binaries are for macOS, and for Linux on x86-64 with glibc 2.34 or newer (Debian 12, Ubuntu 22.04, RHEL 9; not Alpine, not ARM). Without a binary that loads, gossip needs STARLING_TRANSPORT=auto, which uses TCP. (${cause.slice(0, 200)})`;
}

/**
 * Makes the configuration of one connection. Each connection needs its own: a server that uses one twice issues session
 * tickets, and a client that resumes a session presents no certificate.
 *
 * The certificates must have been checked to be PEM and to match: the library aborts the process on anything else.
 */
export function createConfig(quiche: Quiche, { rootsPem, keyPem, chainPem }: TlsCertificates) {
  const bytes = (text: string) => new TextEncoder().encode(text);
  // The first argument requires a certificate of the peer. Calling `verifyPeer` afterwards would undo that.
  const config = quiche.Config.withBoringSslCtx(
    true,
    false,
    bytes(rootsPem),
    [bytes(keyPem)],
    [bytes(chainPem)],
    signatureAlgorithms,
  );
  config.setApplicationProtos([applicationProtocol]);
  config.grease(false);
  config.setMaxIdleTimeout(transportLimits.idleMs);
  config.setMaxAckDelay(transportLimits.maxAcknowledgeDelayMs);
  config.setMaxRecvUdpPayloadSize(transportLimits.payloadBytes);
  config.setMaxSendUdpPayloadSize(transportLimits.payloadBytes);
  config.setInitialMaxData(transportLimits.connectionWindowBytes);
  config.setMaxConnectionWindow(transportLimits.connectionWindowBytes);
  config.setInitialMaxStreamDataUni(Math.max(transportLimits.streamWindowBytes, limits.maxMessageBytes));
  config.setMaxStreamWindow(transportLimits.streamWindowBytes);
  config.setInitialMaxStreamDataBidiLocal(0);
  config.setInitialMaxStreamDataBidiRemote(0);
  config.setInitialMaxStreamsBidi(0);
  config.setInitialMaxStreamsUni(transportLimits.maxStreams);
  config.enableDgram(true, transportLimits.datagramQueue, transportLimits.datagramQueue);
  config.setDisableActiveMigration(true);
  config.setActiveConnectionIdLimit(2);
  config.setCcAlgorithm(quiche.CongestionControlAlgorithm.CUBIC);
  config.enableHystart(true);
  // Without pacing, the round-trip estimate diverges after a loss. The release times that it suggests are ignored.
  config.enablePacing(true);
  return config;
}
