/** Why a node cannot open its identity, in words for operators. */
import { exitCodes, StartError } from '../errors.ts';

export type IdentityErrorCode =
  /** Another process uses the directory. */
  | 'in-use'
  /** A file or the directory cannot be read. */
  | 'unreadable'
  /** A file or the directory cannot be written, for example because of its permissions. */
  | 'unwritable'
  /** The disk cannot be written: it is full, read-only or failing. */
  | 'disk-error'
  /** The key file does not hold an Ed25519 private key in PKCS#8 PEM form. */
  | 'not-a-key'
  /** Users other than the owner may access the key. */
  | 'exposed'
  /** The key belongs to another user. */
  | 'foreign-owner'
  /** The incarnation file does not hold a number. */
  | 'corrupt-incarnation'
  /** There is a key but no incarnation. Starting at 1 would reuse incarnations. */
  | 'missing-incarnation';

/** Thrown before anything is overwritten. */
export class IdentityError extends StartError {
  readonly code: IdentityErrorCode;

  constructor(code: IdentityErrorCode, message: string) {
    const isAccess = code === 'unreadable' || code === 'unwritable' || code === 'foreign-owner';
    super(
      message,
      code === 'in-use' || code === 'disk-error'
        ? exitCodes.unavailable
        : isAccess
          ? exitCodes.noPermission
          : exitCodes.configuration,
    );
    this.name = 'IdentityError';
    this.code = code;
  }
}

const chooseAnother = 'Choose another directory with STARLING_DATA_DIR';
const noPermission =
  'permission denied. Give the directory to the user that runs the node (chown), or choose another with STARLING_DATA_DIR';

const causes: Readonly<Record<string, string>> = {
  EACCES: noPermission,
  EPERM: noPermission,
  EROFS: 'the file system is read-only. Make it writable, or choose another directory with STARLING_DATA_DIR',
  ENOENT: `its parent directory is missing, or nothing can be created in it. ${chooseAnother}`,
  ENOSPC: 'the disk is full. Free some space',
  EDQUOT: 'the disk quota is used up. Free some space',
  EIO: 'the disk reports an error. Restore the directory from a backup to a working disk',
  EISDIR: 'it is a directory. Move it away',
  ENOTDIR: `a part of the path is a file. ${chooseAnother}`,
  EEXIST: `a part of the path is not a directory, or is a broken link. ${chooseAnother}`,
  ENAMETOOLONG: `the path, or a name in it, is too long. ${chooseAnother}`,
};

const diskErrors: readonly string[] = ['ENOSPC', 'EDQUOT', 'EROFS', 'EIO'];

/** A failed file operation; `operation` is a verb ("read"). */
export function fileError(
  errorCode: 'unreadable' | 'unwritable',
  operation: string,
  path: string,
  cause: unknown,
): IdentityError {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return new IdentityError(
    errorCode === 'unwritable' && diskErrors.includes(code) ? 'disk-error' : errorCode,
    `Cannot ${operation} ${path}: ${causes[code] ?? `${message}. ${chooseAnother}`}.`,
  );
}
