/**
 * A certificate authority for development and for hosts without cert-manager: a P-256 root in a folder, which issues leaves.
 * Its key is a file, and anybody who can read it can admit nodes.
 */
import { createPrivateKey, KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueRoot, keyAlgorithm, loadX509, makeKeyPair, makeLeaf, type Root } from '@starling/network/issuance';
import { writeFileAtomically } from '../files.ts';
import { pemOfKey } from '../hosts/keys.ts';
import { commandName } from '../installation.ts';
import { CommandError } from '../usage.ts';

export interface CertificateAuthority {
  /** Makes a key and a certificate for one URI. Returns the directory of tls.crt and tls.key. */
  issueLeaf(leaf: {
    readonly name: string;
    readonly uri: string;
    readonly days: number;
  }): Promise<{ readonly directory: string }>;
}

/**
 * Opens the authority in this folder, or creates it: ca.key, ca.crt, and trust/ca.crt for the nodes.
 * @throws CommandError if the existing one cannot be used. It is never overwritten.
 */
export async function openAuthority(folder: string, cluster: string): Promise<CertificateAuthority> {
  mkdirSync(join(folder, 'trust'), { recursive: true });
  const root =
    existsSync(join(folder, 'ca.key')) || existsSync(join(folder, 'ca.crt'))
      ? await readRoot(folder, commonName(cluster))
      : await makeRoot(folder, commonName(cluster));
  writeFileAtomically(join(folder, 'trust', 'ca.crt'), `${root.certificate.toString('pem')}\n`, 0o644);
  return {
    async issueLeaf({ name, uri, days }) {
      if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name) || name === 'trust' || name.startsWith('ca.'))
        throw new CommandError(
          `"${name}" cannot be the name of a certificate: use 1 to 63 letters, digits, dots and hyphens, and neither "trust" nor "ca.".`,
        );
      const directory = join(folder, name);
      mkdirSync(directory, { recursive: true });
      const keys = await makeKeyPair();
      const leaf = await makeLeaf(root, keys.publicKey, uri, days);
      writeFileAtomically(join(directory, 'tls.key'), pemOfKey(KeyObject.from(keys.privateKey)), 0o600);
      writeFileAtomically(join(directory, 'tls.crt'), `${leaf.toString('pem')}\n`, 0o644);
      return { directory };
    },
  };
}

function commonName(cluster: string): string {
  return `${cluster} development authority`;
}

/** Writes ca.key and ca.crt. `name` is the common name. */
export async function makeRoot(folder: string, name: string): Promise<Root> {
  const root = await issueRoot(name);
  writeFileAtomically(join(folder, 'ca.key'), pemOfKey(KeyObject.from(root.key)), 0o600);
  writeFileAtomically(join(folder, 'ca.crt'), `${root.certificate.toString('pem')}\n`, 0o644);
  return root;
}

/** `name` is the common name that the root must have; null for any. @throws CommandError */
export async function readRoot(folder: string, name: string | null): Promise<Root> {
  const x509 = await loadX509();
  const [keyFile, certificateFile] = [join(folder, 'ca.key'), join(folder, 'ca.crt')];
  const advice = `Restore it, or remove ${keyFile} and ${certificateFile} to create a new authority (certificates of the old one are then refused).`;
  const operatorAdvice = `If it has expired or is lost, run "${commandName()} replace-root", which keeps the hosts and the policy.`;
  try {
    const keyPem = readFileSync(keyFile, 'utf8');
    const certificatePem = readFileSync(certificateFile, 'utf8');
    const parsed = new X509Certificate(certificatePem);
    const privateKey = createPrivateKey(keyPem);
    if (!parsed.checkPrivateKey(privateKey)) throw new Error('the key is not that of the certificate');
    if (name !== null && parsed.subject !== `CN=${name}`)
      throw new Error(`it is the authority of another cluster (${parsed.subject}), not CN=${name}`);
    if (Date.parse(parsed.validTo) < Date.now()) throw new Error(`it expired on ${parsed.validTo}`);
    const der = privateKey.export({ type: 'pkcs8', format: 'der' });
    return {
      certificate: new x509.X509Certificate(certificatePem),
      key: await crypto.subtle.importKey('pkcs8', der, keyAlgorithm, false, ['sign']),
    };
  } catch (error) {
    throw new CommandError(
      `The certificate authority in ${folder} cannot be used: ${(error as Error).message}. ${name === null ? operatorAdvice : advice}`,
    );
  }
}
