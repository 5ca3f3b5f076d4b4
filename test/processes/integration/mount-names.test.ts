/** Real mounts whose paths are not ASCII, in a mount namespace of the node. */
import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { ProcessNetwork } from './node-process.ts';

/**
 * Each mount is a tenth fuller than the mount before. The node asks a tmpfs itself, but runs `stat` for a tmpfs below a file
 * system of another type, as in the folder `other`.
 */
const mountScript = String.raw`
  mkdir -p "$0/other"
  mount -t mqueue test "$0/other"
  mount -t tmpfs test "$0/other"
  megabytes=0
  for name in 'cass\351' 'cass\350' 'gr\303\266\303\237e' 'other/cass\351' 'other/\321\201 \047$x'; do
    folder=$0/$(printf "$name")
    megabytes=$((megabytes + 1))
    mkdir -p "$folder"
    mount -t tmpfs -o size=10m test "$folder"
    head -c "$megabytes"M /dev/zero >"$folder/file"
  done
  exec "$@"`;

it('a mount is measured under a name of its own, whatever bytes its path has', async ({ skip }) => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const folder = `${network.folder}/mounts`;
  const unshareArguments = ['--mount', 'sh', '-ec', mountScript, folder];
  if (spawnSync('unshare', [...unshareArguments, 'true']).status !== 0) return skip('no mount can be made here');
  const program = await network.prepare('a', [], { STARLING_SAMPLE_INTERVAL: '200ms', STARLING_PROBES: 'false' });
  const node = network.run({ ...program, prefix: ['unshare', ...unshareArguments] });
  await node.id();
  const shares: number[] = [];
  for (const name of ['cass\\xe9', 'cass\\xe8', 'größe', 'other/cass\\xe9', "other/\u0441 '$x"]) {
    const label = JSON.stringify(`${folder}/${name}`);
    const readShare = async () => (await node.metric('system_filesystem_utilization_ratio', label)) || null;
    shares.push(await eventually(`${name} is measured`, readShare, 30_000));
  }
  expect(shares).toEqual([0.1, 0.2, 0.3, 0.4, 0.5]);
});
