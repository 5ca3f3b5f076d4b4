import { spawn } from 'node:child_process';
import { mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isLinux, linuxSkipReason } from '../../../../test/support/linux-only.ts';
import { Machine, telemetryAt } from './machine.fixture.ts';
import { askMountHelper } from './mount-helper.ts';

const volumes = '/var/lib/kubelet/pods/3fa85f64-5717-4562-b3fc-2c963f66afa6/volumes';
const script = join(import.meta.dirname, '../../../../charts/starling/files/mount-helper.mjs');

it.runIf(isLinux)(`measures through the helper, and names a volume by its claim${linuxSkipReason}`, async () => {
  const machine = new Machine();
  onTestFinished(() => machine.remove());
  const mounts = [
    ['8:0', '/'],
    ['8:0', `${volumes}/kubernetes.io~local-volume/pv-on-root`],
    ['8:1', '/var/lib/kubelet/plugins/kubernetes.io/csi/ebs.csi.aws.com/5e1f/globalmount'],
    ['8:1', `${volumes}/kubernetes.io~csi/pvc-1/mount`],
    ['8:2', `${volumes}/kubernetes.io~csi/pvc-unanswered/mount`],
  ];
  for (const [, point] of mounts) machine.write(`${point}/file`, '');
  machine.write('proc/self/mountinfo', mounts.map(([id, at]) => `1 1 ${id} / ${at} rw - ext4 x rw\n`).join(''));
  const socket = join(machine.root, 'socket');
  const ask = askMountHelper(socket);
  await expect(ask(['/'], new AbortController().signal)).rejects.toThrow('the container that measures mounts');
  const helper = spawn(process.execPath, [script], { env: { SOCKET: socket } });
  onTestFinished(() => void helper.kill());
  // The file of the socket exists a moment before the helper listens, so the test repeats the request itself.
  const askHelper = () => ask([machine.root, '/no/such/place'], new AbortController().signal);
  await expect
    .poll(askHelper)
    .toMatchObject([
      { blocks: statfsSync(machine.root).blocks },
      { message: 'its mount point is not visible to this process' },
    ]);

  const oddPath = `${machine.root}/cass\xe9 '$x`;
  mkdirSync(Buffer.from(oddPath, 'latin1'));
  expect(await ask([oddPath], new AbortController().signal)).toMatchObject([
    { blocks: statfsSync(machine.root).blocks },
  ]);

  const claimOf = (volume: string) => (volume === 'pvc-1' ? 'shop/data-postgres-0' : undefined);
  const telemetry = telemetryAt(machine.root, { mounts: { ask, claimOf } });
  onTestFinished(() => telemetry.close());
  const measured = async () =>
    (await telemetry.readSlow())
      .filter(({ metric, value }) => metric.name === 'system.filesystem.utilization' && value !== undefined)
      .map(({ metric, identity }) => [metric.attributes['system.filesystem.mountpoint'], identity]);
  await expect.poll(measured, { timeout: 15_000 }).toEqual([
    ['/', undefined],
    ['volume shop/data-postgres-0', 'pvc-1'],
  ]);
});
