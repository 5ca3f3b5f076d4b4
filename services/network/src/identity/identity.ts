/** The long-term key and the incarnation of this node, on disk. */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { type NodeId, toHex } from '@starling/gossip';
import { stampOfFiles } from '@starling/runtime';
import { lockDirectory, makeDirectory } from './data-directory.ts';
import { type FileContent, readWhole, writeDurably } from './durable-file.ts';
import { fileError, IdentityError } from './identity-error.ts';
import { type DiskErrorListener, IncarnationFile } from './incarnation-file.ts';

export interface Identity {
  /** The public key. */
  readonly nodeId: NodeId;
  /** Greater than every earlier incarnation of this directory. On disk, unless the disk cannot be written. */
  readonly incarnation: number;
  /** Unix time at which an earlier process wrote the key; null if this process created the key. */
  readonly keyCreatedAtMs: number | null;
  /** Returns the Ed25519 signature, 64 bytes. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Resolves when no later start can use this incarnation. @throws IdentityError */
  readonly persistIncarnation: (incarnation: number) => Promise<void>;
  /** Tests the files again as a start does. @throws IdentityError if the next start would fail, or would be another node */
  readonly testStart?: () => Promise<void>;
  /** Unlocks the directory for another process. */
  readonly release: () => Promise<void>;
}

const keyFile = 'identity.key';
const incarnationFile = 'incarnation';

/**
 * Reads the key (PKCS#8 PEM) and the incarnation (a decimal number and a newline), or creates them if both are missing. Never
 * replaces a file with unexpected content. A node that has a key also starts if the disk is full, read-only or failing.
 * @throws IdentityError
 */
export async function openIdentity(
  dataDir: string,
  onDiskError: DiskErrorListener = () => undefined,
): Promise<Identity> {
  await makeDirectory(dataDir);
  const release = await lockDirectory(dataDir);
  try {
    const { storedKey, keyCreatedAtMs, stored } = await readIdentityFiles(dataDir);
    const file = new IncarnationFile(join(dataDir, incarnationFile), stored, onDiskError);
    // The incarnation is written first, so that a crash in between does not leave a key without an incarnation.
    if (storedKey === null) await file.persist(stored + 1);
    const key = storedKey ?? (await createKey(join(dataDir, keyFile)));
    const incarnation = storedKey === null ? stored + 1 : await file.next();
    return {
      nodeId: nodeIdOf(key),
      incarnation,
      keyCreatedAtMs,
      testStart: createStartTest(dataDir, key),
      sign: (message) => sign(null, message, key),
      persistIncarnation: (next) => file.persist(next),
      release: async () => {
        await file.close();
        await release();
      },
    };
  } catch (error) {
    await release();
    throw error;
  }
}

interface IdentityFiles {
  readonly storedKey: KeyObject | null;
  readonly keyCreatedAtMs: number | null;
  /** The last incarnation; 0 before the first start. */
  readonly stored: number;
}

async function readIdentityFiles(dataDir: string): Promise<IdentityFiles> {
  const keyPath = join(dataDir, keyFile);
  const content = await readWhole(keyPath);
  const stored = await readIncarnation(join(dataDir, incarnationFile), content !== null);
  return { storedKey: content && readKey(keyPath, content), keyCreatedAtMs: content?.modifiedAtMs ?? null, stored };
}

/** The test reads the files only if they have changed since they last passed. */
function createStartTest(dataDir: string, key: KeyObject): () => Promise<void> {
  const paths = [join(dataDir, keyFile), join(dataDir, incarnationFile)];
  let passedStamp: string | null = null;
  return async () => {
    const stamp = await stampOfFiles(paths);
    if (stamp === null || stamp !== passedStamp) await requireStoredKey(dataDir, key);
    passedStamp = stamp;
    await access(dataDir, constants.W_OK).catch((cause: unknown) => {
      const error = fileError('unwritable', 'write to', dataDir, cause);
      if (error.code !== 'disk-error') throw error;
    });
  };
}

async function requireStoredKey(dataDir: string, key: KeyObject): Promise<void> {
  const { storedKey } = await readIdentityFiles(dataDir);
  if (storedKey?.equals(key) !== true)
    throw new IdentityError(
      'not-a-key',
      `${join(dataDir, keyFile)} ${storedKey === null ? 'is missing' : 'holds another key'}, so the next start would be another node. Restore the file from a backup, or restart the node to give it a new identity.`,
    );
}

async function createKey(path: string): Promise<KeyObject> {
  const { privateKey } = generateKeyPairSync('ed25519');
  await writeDurably(path, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  return privateKey;
}

function readKey(path: string, stored: FileContent): KeyObject {
  const user = process.getuid?.();
  if (user !== undefined && stored.ownerUid !== user)
    throw new IdentityError(
      'foreign-owner',
      `The key ${path} belongs to user ${stored.ownerUid}, but this process runs as ${user}. Run the node as that user, or change the owner of the directory (chown -R ${user}).`,
    );
  if ((stored.mode & 0o077) !== 0)
    throw new IdentityError(
      'exposed',
      `The key ${path} is accessible to other users (mode ${(stored.mode & 0o777).toString(8)}). Run chmod 600 on it, or mount a file system without permissions (exFAT) with umask=077. If somebody may have read it, remove it and ${incarnationFile} beside it: the node then starts with a new identity.`,
    );
  const key = privateKeyOf(stored.text);
  if (key?.asymmetricKeyType !== 'ed25519') {
    const found = key === null ? 'is damaged or not a private key' : `holds a key of type ${key.asymmetricKeyType}`;
    throw new IdentityError(
      'not-a-key',
      `${path} ${found}; it must be an Ed25519 key in PKCS#8 PEM form, without a passphrase. Restore it from a backup, or remove it and ${incarnationFile} beside it: the node then starts with a new identity.`,
    );
  }
  return key;
}

function privateKeyOf(pem: string): KeyObject | null {
  try {
    return createPrivateKey(pem);
  } catch {
    return null;
  }
}

export function nodeIdOf(privateKey: KeyObject): NodeId {
  const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
  return toHex(Buffer.from(x, 'base64url'));
}

/** Returns the last incarnation; 0 before the first start. */
async function readIncarnation(path: string, hasKey: boolean): Promise<number> {
  const stored = await readWhole(path);
  if (stored === null && hasKey)
    throw new IdentityError(
      'missing-incarnation',
      `${path} is missing, but the key exists. Restore it, or write a number and a newline into it, greater than the last incarnation of this node in the network. To start with a new identity instead, remove ${keyFile} as well.`,
    );
  // A power cut can leave a file without its data. The time exceeds every incarnation that an earlier start has used.
  if (stored !== null && /^\0*$/.test(stored.text)) return Date.now();
  const last = stored === null ? 0 : parseIncarnation(stored.text);
  if (last === null)
    throw new IdentityError(
      'corrupt-incarnation',
      `${path} does not hold a number and a newline. Write a number into it that is greater than the last incarnation of this node in the network, or remove it and ${keyFile}: the node then starts with a new identity.`,
    );
  return last;
}

/** Null unless the text is a number that can be incremented. The newline shows that the number is complete. */
function parseIncarnation(text: string): number | null {
  const number = /^(0|[1-9][0-9]{0,15})\n$/.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(number + 1) ? number : null;
}
