/**
 * What a lone host with five checks writes to its disk in a day. The data directory is an ext4 file system of its own on a
 * loop device, so the device's count includes the journal and nothing else. The count covers five times `--minutes`.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAuthority } from '../../services/cli/src/authority/authority.ts';
import { root } from '../../scripts/setup.ts';
import { cluster } from './bench-node.mjs';
import { prepareNode, RealNode } from './scale/real-node.mjs';
import { skipPart } from './skip.mjs';

const minuteMs = 60_000;
const dayMs = 1_440 * minuteMs;
const checkCount = 5;
const sectorBytes = 512;

/** @type {(program: string, ...args: string[]) => string} */
const run = (program, ...args) => execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' }).trim();

/** @param {{ quick: boolean, minutes: number }} options */
export async function measure({ quick, minutes }) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const disk = join(folder, 'disk');
  let device = null;
  try {
    device = mountImage(disk);
    if (device === null) return skipPart('this user cannot make and mount an ext4 file system on a loop device');
    // A new node creates its files in its first minutes.
    const times = quick
      ? { warmUpMs: 0, countedMs: 5_000 }
      : { warmUpMs: 3 * minuteMs, countedMs: 5 * minutes * minuteMs };
    const bytes = await countWrites(folder, disk, device, times);
    const from = `${Math.round(bytes / 1_024)} KiB in ${times.countedMs / 1_000} s`;
    return [{ name: 'writes of a day', value: (bytes * dayMs) / times.countedMs / 1e6, unit: 'MB', atMost: 100, from }];
  } finally {
    if (device !== null) run('umount', disk);
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Returns the name of the loop device, or null if the file system cannot be made or mounted.
 * @param {string} disk the mount point
 */
function mountImage(disk) {
  const image = `${disk}.img`;
  mkdirSync(disk);
  writeFileSync(image, '');
  truncateSync(image, 2 ** 30);
  try {
    // A lazy initialization would write in the background during the count.
    run('mkfs.ext4', '-q', '-b', '4096', '-E', 'lazy_itable_init=0,lazy_journal_init=0', image);
    run('mount', '-o', 'loop', image, disk);
  } catch {
    return null;
  }
  return basename(run('findmnt', '--noheadings', '--output', 'SOURCE', disk));
}

/** @type {(folder: string, disk: string, device: string, times: { warmUpMs: number, countedMs: number }) => Promise<number>} */
async function countWrites(folder, disk, device, { warmUpMs, countedMs }) {
  const site = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(site, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (site.address());
  const checks = Array.from({ length: checkCount }, (_, i) => [`site-${i}`, { url: `http://127.0.0.1:${port}/${i}` }]);
  const policy = join(folder, 'policy.json');
  writeFileSync(policy, JSON.stringify({ checks: Object.fromEntries(checks) }));
  const authority = await openAuthority(folder, cluster);
  const { tls, settings } = await prepareNode({ folder, authority, name: 'host', seeds: [] });
  const node = new RealNode({
    tls,
    settings: { ...settings, STARLING_DATA_DIR: join(disk, 'data'), STARLING_POLICY: policy },
    program: join(root, 'services/node/dist/bundle.js'),
  });
  const writtenBytes = () =>
    sectorBytes * Number(readFileSync(`/sys/block/${device}/stat`, 'utf8').trim().split(/\s+/)[6]);
  try {
    await sleep(warmUpMs);
    const before = writtenBytes();
    await sleep(countedMs);
    if (node.hasEnded) throw new Error('the node has ended');
    return writtenBytes() - before;
  } finally {
    await node.stop();
    site.close();
  }
}
