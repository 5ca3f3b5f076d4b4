/** Sources that fail on one node, as another node sees them. */
import { spawnSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Machine } from '../../../services/telemetry/src/measuring/machine.fixture.ts';
import { eventually } from '../../support/eventually.ts';
import { type NodeProcess, ProcessNetwork } from './node-process.ts';

let network: ProcessNetwork;
let machine: Machine;
beforeEach(async () => {
  [network, machine] = [await ProcessNetwork.open(), new Machine()];
});
afterEach(async () => {
  await network.close();
  machine.remove();
});

/** Runs a command in a mount namespace in which each folder is a FUSE mount whose descriptor nobody reads. */
function withHungMounts(folders: readonly string[]): string[] {
  const mounts = folders.map((folder, i) => {
    machine.write(`${folder}/file`, '');
    const options = `fd=${3 + i},rootmode=40000,user_id=0,group_id=0`;
    return `exec ${3 + i}<>/dev/fuse; mount -i -c -t fuse -o ${options} hung ${machine.root}${folder}; `;
  });
  return ['unshare', '--mount', 'sh', '-ec', `${mounts.join('')}exec "$@"`, 'sh'];
}

const canHang = ([command = '', ...args]: string[]) => spawnSync(command, [...args, 'true']).status === 0;
const settingsOfMachine = () => ({
  STARLING_SAMPLE_INTERVAL: '200ms',
  STARLING_HOST_ROOT: machine.root,
  STARLING_TEXTFILES: `${machine.root}/metrics`,
});

/** Waits until `node` knows so many conditions about failed sources of the node with this id. */
const failuresOf = (node: NodeProcess, id: string, count: number) =>
  eventually(
    `${count} sources have failed`,
    async () => {
      const conditions = (await node.node(id))?.conditions ?? [];
      const texts = conditions
        .filter((one) => /^(?:source-failed|mount-unusable)/.test(one.id))
        .map(({ text }) => text);
      return texts.length === count && texts.sort();
    },
    90_000,
  );

it('another node knows the cause of a failed source, and what is not measured', async () => {
  machine.write('metrics/backup.prom', 'backup_age_seconds \n');
  const a = await network.start('a', [], { ...settingsOfMachine(), STARLING_COLLECTORS_OFF: 'load' });
  const [id, b] = [await a.id(), await network.start('b', [a.address])];
  expect(await failuresOf(b, id, 1)).toEqual(['Cannot read file backup.prom: line 1: the value is missing']);
  expect((await b.node(id))?.unmeasured).toContainEqual({
    kind: 'collector',
    source: 'load',
    reason: 'it is switched off',
  });
  expect(await a.metric('starling_source_success', 'source="memory"')).toBe(1);
  expect(await a.metric('starling_source_duration_seconds', 'source="backup.prom"')).toBeGreaterThan(0);
  machine.write('metrics/backup.prom', 'backup_age_seconds 12\n');
  await failuresOf(b, id, 0);
});

it('mounts that hang are conditions, and stop neither other measurements nor the exit', async ({ skip }) => {
  const types = ['fuse.sshfs', 'fuse.sshfs', 'nfs4', 'ext4', 'ext4'];
  const hung = types.map((_, i) => `/hung${i}`);
  const prefix = withHungMounts([...hung, '/metrics']);
  if (!canHang(prefix)) return skip('no FUSE mount can be made here');
  machine.write('data/file', '');
  const mounts = [...hung, '/data'].map((point, i) => `${i} 1 8:${i} / ${point} rw - ${types[i] ?? 'ext4'} x rw\n`);
  machine.write('proc/self/mountinfo', mounts.join(''));
  const a = network.run({ ...(await network.prepare('a', [], settingsOfMachine())), prefix });
  expect(await failuresOf(a, await a.id(), 6)).toEqual([
    ...hung.map((point, i) => `${point} cannot be used: it does not answer; type: ${types[i]}`),
    `Cannot read directory ${machine.root}/metrics: no answer within 10 s`,
  ]);
  await eventually('/data is measured', () => a.metric('system_filesystem_utilization_ratio', '"/data"').then(Boolean));
  // The request for the directory of text files holds a thread, so only the signal can end the process.
  expect(await a.kill('SIGTERM')).toMatchObject({ signal: 'SIGTERM', output: expect.stringContaining('Stopped') });
});
