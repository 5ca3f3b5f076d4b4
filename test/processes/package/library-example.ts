/** Uses `starling-telemetry/network` in a folder in which the package is installed. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { commandsOf, example } from '../../support/library-manual.ts';
import { emptyFolder, environment, root, run, startDeadlineMs } from './installed-package.ts';

/** Follows the manual of the library. Both programs must end by themselves, and print nothing but their values. */
export async function expectWorkingExample(folder: string): Promise<void> {
  const ports = await freePorts(2);
  const env = { ...environment, XDG_CONFIG_HOME: emptyFolder() };
  writeFileSync(join(folder, 'sensor.mjs'), example);
  for (const command of commandsOf('npx starling', ports))
    await run(folder, 'bash', ['-o', 'pipefail', '-c', command], env);
  const programs = commandsOf('node sensor.mjs', ports).map((command) => {
    const child = spawn('node', command.split(' ').slice(1), { cwd: folder, env });
    onTestFinished(() => void child.kill('SIGKILL'));
    const program = { child, output: '', closed: new Promise((resolve) => child.once('close', resolve)) };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (program.output += text));
    return program;
  });
  expect(programs).toHaveLength(2);
  for (const program of programs)
    await eventually(
      () => `both members have published: ${program.output}`,
      () => ['kitchen', 'cellar'].every((name) => new RegExp(`^${name}: \\S+ \\(2 members`, 'm').test(program.output)),
      startDeadlineMs,
    );
  for (const program of programs) {
    program.child.kill('SIGINT');
    expect(await program.closed).toBe(0);
    expect(program.output).toMatch(/^(\w+: \d+\.\d \(\d members\)\n)+$/);
  }
}

/** The compiler also checks the package's declarations, which therefore must not need any other package. */
export async function expectTypes(folder: string): Promise<void> {
  const source = `
    import { type Member, type Network, startNetwork, startTestNetwork } from 'starling-telemetry/network';
    const network = await startNetwork({ dir: 'host' });
    export const members: Member[] = network.members();
    const [a, b] = await startTestNetwork(2, { onError: ({ message }) => message });
    export const some: Network[] = await startTestNetwork(members.length);
    a.onMember(({ state }, change) => state === 'alive' && change === 'added');
    await Promise.all([a.joined, b.setLabels({ role: 'primary' })]);
    b.metric('queue_length', { type: 'gauge' }, () => 1);
    b.metricsFrom({ getMetricsAsArray: () => [] });
    export const values: Record<string, number> = await b.readMetrics();
    // @ts-expect-error A value must be bytes.
    await network.publish('topic', 'text');`;
  writeFileSync(join(folder, 'typed.mts'), source);
  const compiler = join(root, 'node_modules', '@typescript', 'native', 'bin', 'tsc');
  const flags = ['--noEmit', '--strict', '--noUncheckedIndexedAccess', '--module', 'nodenext', '--target', 'es2022'];
  const { stdout } = await run(folder, process.execPath, [compiler, ...flags, 'typed.mts']).catch((error) => error);
  expect(stdout).toBe('');
}
