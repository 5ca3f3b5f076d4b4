/**
 * The native QUIC library behind `@matrixai/quic`, and how it is configured. The connection classes of that package are not
 * used (docs/develop/decisions/quic-binding.md).
 */
import type { Quiche } from '@matrixai/quic/native/quiche.js';
import { limits } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { applicationProtocol, signatureAlgorithms } from './tls-parameters.js';
import { transportLimits } from './transport-limits.js';

export type { Quiche };
export type NativeConnection = ReturnType<Quiche['Connection']['connect']>;

/** Rejects with a message that names the platforms that have it. */
export async function loadQuiche(): Promise<Quiche> {
  try {
    return (await import('@matrixai/quic/native/quiche.js')).default;
  } catch (error) {
    const [cause = ''] = String((error as Error).message).split('\n');
    throw new Error(
      `The QUIC library cannot be loaded on ${process.platform} ${process.arch}: its binaries are for macOS, and for Linux on x86-64 with glibc 2.34 or newer (Debian 12, Ubuntu 22.04, RHEL 9; not Alpine, not ARM). Without a binary that loads, gossip needs STARLING_TRANSPORT=auto, which uses TCP. (${cause.slice(0, 200)})`,
      { cause: error },
    );
  }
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
