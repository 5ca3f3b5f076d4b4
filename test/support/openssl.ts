/** Certificates that the program `openssl` makes, as the authority of another organization would. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface OpenSslIdentity {
  readonly name: string;
  /** PEM. */
  readonly cert: string;
  readonly key: string;
}

export interface OpenSslRequest {
  /** Without an issuer, the certificate is self-signed. */
  readonly issuer?: OpenSslIdentity;
  /** PEM. The default is a new key on P-256. */
  readonly key?: string;
  /** Lines of an extension file. */
  readonly extensions?: readonly string[];
  /** Further arguments of `openssl x509`. */
  readonly flags?: readonly string[];
}

function inFolderWith<T>(files: Readonly<Record<string, string>>, act: (cwd: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'starling-openssl-'));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    return act(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function generateKey(type: 'EC' | 'RSA' = 'EC'): string {
  const size = type === 'EC' ? 'ec_paramgen_curve:P-256' : 'rsa_keygen_bits:2048';
  return execFileSync('openssl', ['genpkey', '-algorithm', type, '-pkeyopt', size], { stdio: 'pipe' }).toString();
}

function issue(name: string, { issuer, key = generateKey(), extensions = [], flags = [] }: OpenSslRequest) {
  const files = { key, extensions: extensions.join('\n'), 'ca.crt': issuer?.cert ?? '', 'ca.key': issuer?.key ?? '' };
  return inFolderWith(files, (cwd): OpenSslIdentity => {
    const openssl = (...words: string[]) => execFileSync('openssl', words, { cwd, stdio: 'pipe' });
    const signer =
      issuer === undefined ? ['-signkey', 'key'] : ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-CAcreateserial'];
    openssl('req', '-new', '-key', 'key', '-subj', `/CN=${name}`, '-out', 'request');
    openssl('x509', '-req', '-in', 'request', '-extfile', 'extensions', ...signer, ...flags, '-out', 'cert');
    return { name, cert: readFileSync(join(cwd, 'cert'), 'utf8'), key };
  });
}

export function issueAuthority(name: string, request: OpenSslRequest = {}): OpenSslIdentity {
  const extensions = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign'];
  return issue(name, { ...request, extensions: [...extensions, ...(request.extensions ?? [])] });
}

export function issueLeaf(uri: string, request: OpenSslRequest): OpenSslIdentity {
  return issue('leaf', {
    ...request,
    extensions: ['extendedKeyUsage=serverAuth,clientAuth', `subjectAltName=URI:${uri}`],
  });
}

/** Returns true if `openssl verify` accepts the first certificate of `chainPem`. */
export function isVerified(chainPem: string, rootsPem: string): boolean {
  const words = 'verify -no-CApath -no-CAstore -CAfile roots -untrusted chain chain'.split(' ');
  return inFolderWith({ chain: chainPem, roots: rootsPem }, (cwd) => spawnSync('openssl', words, { cwd }).status === 0);
}
