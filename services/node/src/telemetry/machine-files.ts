/** How collectors read /proc and /sys. A file that is absent or closed has an empty text; any other error is thrown. */
import { closeSync, constants, openSync, readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { type CgroupUsage, openCgroup } from './cgroup.js';
import type { AskMounts } from './mount-prober.js';
import type { ReadText } from './proc.js';
import { reasonOf, Unmeasurable } from './source.js';

export interface MachineFiles {
  /** Prepended to every path of the machine; the functions below do that themselves. */
  readonly root: string;
  /** Blocks the node, so it is only for files that the kernel answers from memory. */
  readonly read: ReadText;
  /** Like `read`. @throws Unmeasurable if the file is absent or closed */
  readonly readRequired: ReadText;
  /** For files behind which a driver may wait for a lock or a device. The text is trimmed. */
  readonly readAsync: (path: string) => Promise<string>;
  /** The names in a directory. */
  readonly list: (path: string) => Promise<readonly string[]>;
  /** The control group of this process. */
  readonly readCgroup: () => CgroupUsage;
  readonly mounts?: MountAccess | undefined;
}

/** For a node in a pod. */
export interface MountAccess {
  /** Mount points of remote file systems whose space is measured as if they were local. */
  readonly measuredRemotes?: readonly string[];
  /** By default this process asks. */
  readonly ask?: AskMounts | undefined;
  /** The claim of a PersistentVolume; undefined until it is known. */
  readonly claimOf?: ((volume: string) => string | undefined) | undefined;
}

/** The kernel has no such interface, the device is gone, or this user has no permission. */
const codesOfAbsence = new Set(['ENOENT', 'ENOTDIR', 'ENODEV', 'ENOTSUP', 'EINVAL', 'ESRCH', 'EACCES', 'EPERM']);

/** `ownRoot` is the root for the control group of this process, which the files of a host do not show. */
export function openMachineFiles(root: string, ownRoot: string): MachineFiles {
  const readOfMachine = (path: string) => {
    // In a container, /proc/self has the network and the mounts of the container, and the first process those of the machine.
    const ofMachine = root === '' ? path : path.replace(/^\/proc\/(?:self\/(?=mountinfo)|(?=net\/))/, '/proc/1/');
    return (ofMachine === path ? '' : textOf(readBelow(root, ofMachine))) || readBelow(root, path);
  };
  return {
    root,
    read: (path) => textOf(readOfMachine(path)),
    readRequired: (path) => {
      const text = readOfMachine(path);
      if (typeof text !== 'string') throw new Unmeasurable(text.reason);
      return text;
    },
    readAsync: (path) =>
      readFile(root + path, 'utf8').then(
        (text) => text.trim(),
        (error: unknown) => textOf(absenceOf(error, path)),
      ),
    list: (path) => readdir(root + path).catch((error: unknown) => (absenceOf(error, path), [])),
    readCgroup: openCgroup((path) => textOf(readBelow(ownRoot, path))),
  };
}

interface Absence {
  readonly reason: string;
}

function readBelow(root: string, path: string): string | Absence {
  try {
    const file = openSync(root + path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      return readFileSync(file, 'utf8');
    } finally {
      closeSync(file);
    }
  } catch (error) {
    return absenceOf(error, path);
  }
}

/** @throws if the error is a fault */
function absenceOf(error: unknown, path: string): Absence {
  const { code = '' } = error as NodeJS.ErrnoException;
  const reason = code === 'ENOENT' ? `this machine has no ${path}` : `${path}: ${reasonOf(error)}`;
  if (!codesOfAbsence.has(code)) throw new Error(reason);
  return { reason };
}

function textOf(result: string | Absence): string {
  return typeof result === 'string' ? result : '';
}
