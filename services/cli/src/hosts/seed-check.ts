/** Finds out why a host has no peer, with one TLS connection to each seed. */
import { X509Certificate } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { connect, type TLSSocket } from 'node:tls';
import { isLoopbackName } from '@starling/contract';
import type { SeedTarget } from './addresses.ts';
import type { ClientCertificate } from './host-folder.ts';

export interface SeedVerdict {
  /** `absent`: no node answers there. `accepted`: TLS succeeds in both directions. */
  readonly state: 'self' | 'absent' | 'rejected' | 'accepted';
  readonly text: string;
}

const timeoutMs = 5_000;
/** The first byte of the frame by which a node accepts a connection (PROTOCOL 2.6). */
const setupFrame = 0;

/** Never rejects. */
export function checkSeed({ text, host, port }: SeedTarget, own: ClientCertificate): Promise<SeedVerdict> {
  return new Promise((resolve) => {
    // The handshake must complete even with a foreign root, so that the verdict can name the cause. No data is sent.
    const tls = { ...own, rejectUnauthorized: false, checkServerIdentity: (): undefined => undefined };
    const socket = connect({ host, port, ...tls, ALPNProtocols: ['starling/1'], timeout: timeoutMs });
    const finish = (state: SeedVerdict['state'], words: string): void => {
      resolve({ state, text: `${text} ${words}` });
      socket.destroy();
    };
    let isSecure = false;
    const fail = (code: string): void =>
      isSecure ? finish('rejected', rejectedWords) : finish('absent', absentWords(code, port));
    socket.once('secureConnect', () => {
      isSecure = true;
      const verdict = judgeCertificate(socket, own);
      if (verdict !== null) finish(verdict.state, verdict.text);
    });
    socket.once('data', (frame: Buffer) => {
      if (frame[0] === setupFrame) finish('accepted', acceptedWords);
      else if (frame.includes('revoked')) finish('rejected', revokedWords);
      else fail('');
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => fail(code));
    socket.once('timeout', () => fail('ETIMEDOUT')).once('close', () => fail(''));
  });
}

const rejectedWords =
  'rejects the certificate of this host: it is revoked, or that node has a wrong clock or does not trust its root.';
const revokedWords = 'says that this host is revoked: run "starling leave", and get a new invitation.';
const acceptedWords =
  'accepts the certificate, but not the node: its identity may be revoked, or another host uses the same invitation. See the log of that node.';

function absentWords(code: string, port: number): string {
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return 'cannot be resolved: check the name, and the DNS of this host.';
  if (code === 'ECONNREFUSED')
    return `has its port closed: no node runs there yet, or a firewall rejects port ${port}.`;
  if (code === 'ETIMEDOUT' || code.endsWith('UNREACH'))
    return `does not answer: check that it is up, and that firewalls let UDP and TCP port ${port} pass.`;
  return 'is not the gossip port of a Starling node: check the port.';
}

/** Null if this host accepts the certificate of the seed. */
function judgeCertificate(socket: TLSSocket, own: ClientCertificate): SeedVerdict | null {
  const leaf = socket.getPeerX509Certificate();
  const rejected = (text: string): SeedVerdict => ({ state: 'rejected', text });
  if (leaf?.fingerprint256 === new X509Certificate(own.cert).fingerprint256)
    return isOwnAddress(socket.remoteAddress ?? '')
      ? { state: 'self', text: 'is this host.' }
      : rejected('has the same certificate: each host needs its own invitation.');
  if (socket.authorized) return null;
  if (/^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)$/.test(String(socket.authorizationError)))
    return rejected(
      `has a certificate for ${leaf?.validFrom} to ${leaf?.validTo}, but the clock of this host shows ${new Date().toUTCString()}: correct the clock, or renew that certificate.`,
    );
  return rejected(
    'has a certificate under a root that this host does not trust: it belongs to another network, or only one of the two hosts has a new root yet.',
  );
}

function isOwnAddress(address: string): boolean {
  const own = Object.values(networkInterfaces()).flat();
  return isLoopbackName(address) || own.some((one) => one?.address === address);
}
