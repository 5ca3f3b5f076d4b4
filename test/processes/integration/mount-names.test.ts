/** Real mounts whose paths are not ASCII, in a mount namespace of the node. */
import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.js';
import { ProcessNetwork } from './node-process.js';

/** The node asks a tmpfs itself, and runs `stat` for a tmpfs below a file system of another type, such as /mnt/other. */
const mountScript = String.raw`
  mount -t tmpfs test /mnt
  mkdir /mnt/other
  mount -t mqueue test /mnt/other
  mount -t tmpfs test /mnt/other
  megabytes=0
  for name in 'cass\351' 'cass\350' 'gr\303\266\303\237e' 'other/cass\351' 'other/\321\201 \047$x'; do
    folder=/mnt/$(printf "$name")
    megabytes=$((megabytes + 100))
    mkdir "$folder"
    mount -t tmpfs -o "size=$megabytes"m test "$folder"
  done
  exec "$@"`;
const unshareArguments = ['--mount', 'sh', '-ec', mountScript, 'sh'];
const canMount = spawnSync('unshare', [...unshareArguments, 'true']).status === 0;

it.runIf(canMount)('a mount is measured under a name of its own, whatever bytes its path has', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const settings = { STARLING_SAMPLE_INTERVAL: '200ms' };
  const node = network.run({ ...(await network.prepare('a', [], settings)), prefix: ['unshare', ...unshareArguments] });
  const names = ['cass\\xe9', 'cass\\xe8', 'größe', 'other/cass\\xe9', "other/\u0441 '$x"];
  const freeMegabytes: number[] = [];
  for (const name of names) {
    const label = JSON.stringify(`/mnt/${name}`);
    const readFreeBytes = async () =>
      (await node.metric('system_filesystem_usage_bytes', label).catch(() => 0)) || null;
    freeMegabytes.push(Math.round((await eventually(`${name} is measured`, readFreeBytes)) / 2 ** 20));
  }
  expect(freeMegabytes).toEqual([100, 200, 300, 400, 500]);
});
