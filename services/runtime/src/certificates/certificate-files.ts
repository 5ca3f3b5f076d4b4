/**
 * Reads certificate files that another program writes: cert-manager through a Kubernetes volume, a CSI driver, Vault, or
 * the development authority.
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { limits, toHex } from '@starling/gossip/format';
import { stampOfFiles } from '../file-stamp.ts';
import { decodeForeignText } from '../text-file.ts';
import { describeUnusablePem, parseCertificates, sha256 } from './certificate.ts';
import { CertificateError } from './certificate-error.ts';
import type { LeafFiles } from './certificates.ts';
import { TrustedRoots } from './trusted-roots.ts';

export interface CertificatePaths {
  /** Holds tls.crt (leaf and intermediates) and tls.key. */
  readonly certificateDir: string;
  /** Every *.crt and *.pem in it holds one or more trusted roots. It may be the same directory. */
  readonly trustDir: string;
}

const maxFileBytes = 262_144;
const maxTrustFiles = 64;
/** A program that replaces files between two of our reads has finished by the next. */
const maxReads = 5;

/** @throws CertificateError */
export async function readCertificateFiles({
  certificateDir,
  trustDir,
}: CertificatePaths): Promise<{ readonly leaf: LeafFiles; readonly roots: TrustedRoots }> {
  const [leafName, keyName] = [join(certificateDir, 'tls.crt'), join(certificateDir, 'tls.key')];
  const { rootPems, ...leaf } = await readUnchanged(`${certificateDir} or ${trustDir}`, async () => ({
    leafPem: await readText(leafName, 'STARLING_CERTIFICATE_DIR'),
    keyPem: await readText(keyName, 'STARLING_CERTIFICATE_DIR'),
    rootPems: await readRootPems(trustDir, 'STARLING_TRUST_DIR'),
  }));
  return { leaf: { ...leaf, leafName, keyName }, roots: parseRoots(rootPems, trustDir) };
}

/** Returns the stamp of all certificate files (`stampOfFiles`), or null if they cannot be listed. */
export async function stampOfCertificateFiles({ certificateDir, trustDir }: CertificatePaths): Promise<string | null> {
  const names = await readdir(trustDir).catch(() => null);
  if (names === null) return null;
  const roots = names.filter(isRootName).map((name) => join(trustDir, name));
  return stampOfFiles([join(certificateDir, 'tls.crt'), join(certificateDir, 'tls.key'), ...roots]);
}

function isRootName(name: string): boolean {
  return !name.startsWith('.') && /\.(?:crt|pem)$/.test(name);
}

/** Reads until two reads in a row agree: Kubernetes swaps a whole directory behind a link, but others write file by file. */
async function readUnchanged<T>(source: string, read: () => Promise<T>): Promise<T> {
  let last: T | null = null;
  for (let reads = 1; reads <= maxReads; reads++) {
    try {
      const next = await read();
      if (isDeepStrictEqual(last, next)) return next;
      last = next;
    } catch (error) {
      // A file may be missing for a moment while it is replaced.
      if (reads === maxReads) throw error;
      last = null;
    }
  }
  throw new CertificateError(
    `The files in ${source} kept changing while they were read. Check which process writes to them.`,
  );
}

/** `setting`: what the user would correct if the directory is wrong. @throws CertificateError */
export async function readRoots(trustDir: string, setting = 'STARLING_TRUST_DIR'): Promise<TrustedRoots> {
  return parseRoots(await readRootPems(trustDir, setting), trustDir);
}

/** By path. */
async function readRootPems(trustDir: string, setting: string): Promise<ReadonlyMap<string, string>> {
  const names = await readdir(trustDir).catch((error: unknown) => {
    throw unreadable(trustDir, setting, error);
  });
  const rootNames = names.filter(isRootName).sort();
  if (rootNames.length === 0)
    throw new CertificateError(
      `${trustDir} holds no *.crt and no *.pem. Put the certificate of the authority there, or correct ${setting}.`,
    );
  if (rootNames.length > maxTrustFiles)
    throw new CertificateError(
      `${trustDir} holds ${rootNames.length} certificate files, more than ${maxTrustFiles}. Keep only the roots of this network there.`,
    );
  const rootPems = new Map<string, string>();
  for (const name of rootNames) rootPems.set(join(trustDir, name), await readText(join(trustDir, name), setting));
  if (!holdsLeaf(rootPems.get(join(trustDir, 'tls.crt')) ?? '')) return rootPems;
  // The directory also serves for the own certificate. Intermediates that come with a leaf must not become roots.
  const others = [...rootPems].filter(([, pem]) => !holdsLeaf(pem) && !isOnlyKey(pem));
  if (others.length === 0)
    throw new CertificateError(
      `${trustDir} holds tls.crt, but no root. Put the certificate of the authority there as ca.crt, or correct ${setting}.`,
    );
  return new Map(others);
}

function holdsLeaf(pem: string): boolean {
  return parseCertificates(pem)?.some(({ ca }) => !ca) ?? false;
}

function isOnlyKey(pem: string): boolean {
  return pem.includes('PRIVATE KEY-----') && !pem.includes('-----BEGIN CERTIFICATE-----');
}

async function readText(path: string, setting: string): Promise<string> {
  try {
    const status = await stat(path);
    if (!status.isFile()) throw new CertificateError(`${path} is not a file. Correct ${setting}.`);
    if (status.size > maxFileBytes)
      throw new CertificateError(`${path} is too large (${status.size} bytes). Correct ${setting}.`);
    return decodeForeignText(await readFile(path));
  } catch (error) {
    throw error instanceof CertificateError ? error : unreadable(path, setting, error);
  }
}

function unreadable(path: string, setting: string, error: unknown): CertificateError {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' || code === 'ENOTDIR')
    return new CertificateError(`${path} does not exist. Create it, or correct ${setting}.`);
  if (code === 'EACCES' || code === 'EPERM')
    return new CertificateError(
      `Cannot read ${path}: permission denied. Give this user read access (chmod, chown, or fsGroup in Kubernetes).`,
    );
  return new CertificateError(`Cannot read ${path}: ${message} (${setting})`);
}

/** `pems`: by path. `source`: what messages call the whole. @throws CertificateError */
export function parseRoots(pems: ReadonlyMap<string, string>, source: string): TrustedRoots {
  const paths = new Map<string, string>();
  const certificates = [...pems].flatMap(([path, pem]) => {
    const found = parseCertificates(pem) ?? [];
    if (found.length === 0)
      throw new CertificateError(`${path} ${describeUnusablePem(pem)}. Only certificates of authorities belong there.`);
    if (found.some((certificate) => !certificate.ca))
      throw new CertificateError(
        `${path} contains a certificate that is not a CA (CA:TRUE is missing). Put only CA certificates there.`,
      );
    for (const { raw } of found) paths.set(toHex(sha256(raw)), path);
    return found;
  });
  const roots = new TrustedRoots(certificates, paths);
  if (roots.certificates.length > limits.maxRoots)
    throw new CertificateError(
      `${source} holds ${roots.certificates.length} certificates, more than ${limits.maxRoots}. Keep only the roots of this network there.`,
    );
  return roots;
}
