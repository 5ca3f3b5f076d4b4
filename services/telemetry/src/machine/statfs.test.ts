import { expect, it } from 'vitest';
import { parseMounts } from './mount-table.ts';
import { typesOfSafeMounts } from './statfs.ts';

it('a mount is asked without a child process only if nothing on its path can hang', () => {
  const table = [
    ['/', 'ext4'],
    ['/mnt/share', 'nfs4'],
    ['/mnt/share/image', 'ext4'],
    ['/mnt/shared', 'xfs'],
    ['/covered', 'tmpfs'],
    ['/covered', 'fuse.sshfs'],
    ['/tank', 'zfs'],
    ['/projects', 'ext4', 'rw,prjquota'],
  ].map(([mountpoint, type, options = 'rw']) => `1 1 8:1 / ${mountpoint} rw - ${type} source ${options}`);
  expect(Object.fromEntries(typesOfSafeMounts(parseMounts(table.join('\n'))))).toEqual({
    '/': 'ext4',
    '/mnt/shared/': 'xfs',
  });
});
