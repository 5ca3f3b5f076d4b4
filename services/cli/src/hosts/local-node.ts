/** Requests to the node of a joined host, with the certificate of that host. */
import { X509Certificate } from 'node:crypto';
import { connect, type TLSSocket } from 'node:tls';
import { wasNeverSent } from '@starling/runtime';
import { buildTls, CertificateError, parseCertificates, TrustedRoots } from '@starling/runtime/certificates';
import { isFileError } from '../files.ts';
import { CommandError, NoAnswerError } from '../usage.ts';
import type { ClientCertificate, HostFolder } from './host-folder.ts';
import { type MemberRequest, requestMember } from './member-request.ts';

/** @throws CommandError */
export async function requestLocalNode(host: HostFolder, path: string, request: MemberRequest): Promise<Response> {
  const { url, certificate } = readAccess(host);
  try {
    return await requestMember(`${url}${path}`, request, certificate).catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== 'CERT_HAS_EXPIRED') throw error;
      const socket = await connectToExpiredNode(new URL(url), certificate, request.signal);
      return requestMember(`${url}${path}`, request, socket);
    });
  } catch (error) {
    throw new (wasNeverSent(error) ? CommandError : NoAnswerError)(
      `The node of this host does not answer at ${url}: ${(error as Error).message}. Is it running?`,
    );
  }
}

/** Accepts an expired certificate of the server only if it is exactly the certificate of this host. */
async function connectToExpiredNode(
  { hostname, port }: URL,
  certificate: ClientCertificate,
  signal: AbortSignal,
): Promise<TLSSocket> {
  const host = hostname.replaceAll(/[[\]]/g, '');
  const socket = connect({ ...certificate, host, port: Number(port || 443), rejectUnauthorized: false });
  try {
    await new Promise<void>((resolve, reject) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      socket.once('secureConnect', resolve).once('error', reject);
    });
    if (socket.getPeerX509Certificate()?.raw.equals(new X509Certificate(certificate.cert).raw) === true) return socket;
    throw new Error('the server has an expired certificate, which is not the present certificate of this host');
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function readAccess(host: HostFolder): { readonly url: string; readonly certificate: ClientCertificate } {
  if (!host.has('node')) throw new CommandError(`${host.path} is not the folder of a joined host: it has no node.env.`);
  try {
    const url = host.apiUrl();
    const files = host.clientCertificate();
    return { url, certificate: url.startsWith('https:') ? asNodeReads(files) : files };
  } catch (error) {
    if (error instanceof CertificateError)
      throw new CommandError(`The certificate files of this host cannot be used: ${error.message}`);
    if (!isFileError(error) || error.code !== 'EACCES') throw error;
    throw new CommandError(`This user cannot read ${error.path}. Use sudo, or ask a gateway with --url.`);
  }
}

/** Builds the chain as the node does, since TLS would present the certificates in the order of their file. @throws CertificateError */
function asNodeReads({ cert, key, ca }: ClientCertificate): ClientCertificate {
  const roots = new TrustedRoots((parseCertificates(ca) ?? []).filter((certificate) => certificate.ca));
  const tls = buildTls({ leafPem: cert, keyPem: key, leafName: 'tls.crt', keyName: 'tls.key' }, roots, Date.now());
  return { cert: tls.chainPem, key: tls.keyPem, ca: tls.rootsPem };
}
