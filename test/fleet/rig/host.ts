/** The system calls through which a node observes its made-up machine. */
import type { Host, SpaceAnswer } from '../../../services/telemetry/src/machine/host.ts';
import { NoAnswerError } from '@starling/telemetry/machine';
import { openText } from '../../../services/telemetry/src/machine/memory-host.fixture.ts';
import { systemError } from './file-tree.ts';
import type { Machine, Mount } from './machine.ts';
import type { VirtualProcess } from './time.ts';

const blockBytes = 4_096;
const programMs = 20;

export function hostOf(machine: Machine, process: VirtualProcess): Host {
  const { files } = machine;
  const interfaceOf = (address: string, cidr: string, internal: boolean) =>
    [{ address, cidr, internal, netmask: '255.255.255.0', family: 'IPv4', mac: '02:00:00:00:00:01' }] as const;
  return {
    system: {
      type: 'Linux',
      release: machine.kernel,
      architecture: 'x86_64',
      container: machine.spec.isPod ? 'pod' : null,
    },
    read: (path, { encoding, start = 0 } = {}) => {
      const text = files.read(path).slice(start);
      return encoding === undefined ? text : Buffer.from(text).toString(encoding);
    },
    readAsync: async (path) => files.read(path),
    loadText: async (path) => files.read(path),
    list: (path) => files.list(path),
    listAsync: async (path) => files.list(path),
    openFile: async (path) => openText(files.read(path), files.stat(path)),
    listDirectories: (path) => files.listDirectories(path),
    readLink: (path) => files.readLink(path),
    stat: (path) => files.stat(path),
    statAsync: async (path) => files.stat(path),
    inspect: async (path) => files.inspect(path),
    statfs: async (paths) => {
      machine.account();
      return paths.map((bytes) => {
        const path = Buffer.from(bytes, 'latin1').toString();
        const code = files.failures.get(path);
        if (code === 'no-answer') return new NoAnswerError('it does not answer');
        return code === undefined ? spaceOf(machine.mounts.get(path)) : systemError(code);
      });
    },
    watch: (path, onChange) => {
      const watcher = (name: string): unknown => process.after(1, () => onChange(name));
      files.watchers.set(path, [...(files.watchers.get(path) ?? []), watcher]);
    },
    run: async (name, args) => {
      const program = machine.programs.get(name);
      if (program === undefined) throw systemError('ENOENT');
      await process.sleep(programMs);
      return program(args);
    },
    askEngine: (_address, path, onLine) =>
      machine.engine?.answer(process, path, onLine) ?? Promise.reject(systemError('ENOENT')),
    interfaces: () => ({
      lo: interfaceOf('127.0.0.1', '127.0.0.1/8', true),
      eth0: interfaceOf(machine.address, `${machine.address}/24`, false),
      ...((machine.engine?.pages.size ?? 0) > 0 && { 'br-shop': interfaceOf('172.18.0.1', '172.18.0.1/16', false) }),
    }),
    uptimeMs: () => machine.uptimeMs(),
    monotonicMs: () => machine.uptimeMs(),
  };
}

/** A path without a made-up mount counts as a nearly empty tmpfs. */
function spaceOf(mount: Mount | undefined): SpaceAnswer {
  const { sizeBytes = 2 ** 29, usedBytes = 2 ** 20 } = mount ?? {};
  const free = Math.floor((sizeBytes - usedBytes) / blockBytes);
  return { blockBytes, blocks: sizeBytes / blockBytes, free, available: free, inodes: 393_216, freeInodes: 368_622 };
}
