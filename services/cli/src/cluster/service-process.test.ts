import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { linuxSkipReason } from '../../../../test/support/linux-only.ts';
import { eventually } from '../../../../test/support/eventually.ts';
import type { LocalCluster } from './local-cluster.ts';
import { ServiceProcess } from './service-process.ts';
import { executeCommand } from './run-control.ts';

let folder: string;
let member: ServiceProcess;
let onEnd: ReturnType<typeof vi.fn<(member: ServiceProcess) => void>>;

/** Prints `runs`. After SIGTERM, it ends as soon as the file `go` exists. */
const script = `
import { existsSync } from 'node:fs';
process.on('SIGTERM', () => setInterval(() => existsSync(process.env.GO) && process.exit(0), 5));
console.log('runs');
setInterval(() => undefined, 1_000);
`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-member-'));
  writeFileSync(join(folder, 'script.mjs'), script);
  onEnd = vi.fn<(member: ServiceProcess) => void>();
  member = new ServiceProcess(
    {
      name: 'node-3',
      script: join(folder, 'script.mjs'),
      environment: { GO: join(folder, 'go') },
      log: join(folder, 'log'),
    },
    onEnd,
  );
});

afterEach(async () => {
  writeFileSync(join(folder, 'go'), '');
  await member.stop(1_000);
  rmSync(folder, { recursive: true, force: true });
});

const runs = () =>
  readFileSync(join(folder, 'log'), 'utf8')
    .split('\n')
    .filter((line) => line === 'runs').length;

describe('ServiceProcess', () => {
  it('starts again only after it has stopped', async () => {
    const cluster = {
      url: 'http://127.0.0.1:1',
      nodes: () => [member],
      options: { scenario: {} },
      serviceNames: () => [],
      member: () => member,
    } as unknown as LocalCluster;
    await member.start();
    await eventually('it runs', () => runs() === 1);
    const stopped = executeCommand(cluster, { command: 'stop', node: 'node-3' });
    const started = executeCommand(cluster, { command: 'start', node: 'node-3' });
    writeFileSync(join(folder, 'go'), '');
    expect([await stopped, await started].map(({ text }) => text)).toEqual([
      expect.stringMatching(/^node-3 is stopped\.\n[^]* starling demo start node-3\n$/),
      'node-3 is running.',
    ]);
    await eventually('it runs again', () => runs() === 2);
    expect(member.state).toBe('running');
    expect(onEnd).not.toHaveBeenCalled();
  });

  it('starts again after it was killed', async () => {
    await member.start();
    await eventually('it runs', () => runs() === 1);
    member.kill();
    await member.start();
    await eventually('it runs again', () => runs() === 2);
  });

  it('reports that it cannot be started, and can be started later', async () => {
    const { execPath } = process;
    process.execPath = join(folder, 'no-such-program');
    try {
      await expect(member.start()).rejects.toMatchObject({
        name: 'CommandError',
        message: expect.stringMatching(/^node-3 cannot be started: .*ENOENT/) as string,
      });
    } finally {
      process.execPath = execPath;
    }
    expect([member.state, onEnd.mock.calls.length]).toEqual(['ended', 0]);
    await member.stop(1_000);
    await member.start();
    await eventually('it runs', () => runs() === 1);
  });

  it('reports an unexpected end with the exit code', async () => {
    writeFileSync(join(folder, 'script.mjs'), 'process.exit(3);');
    await member.start();
    await eventually('it ended', () => onEnd.mock.calls.length === 1);
    expect([member.state, member.exit]).toEqual(['ended', 'exit code 3']);
  });
});

const priorityReason = getPriority() < 12 ? linuxSkipReason : ' (skipped: the tests already run at a low priority)';

it.skipIf(priorityReason !== '')(`a process can yield the CPU to others${priorityReason}`, async () => {
  writeFileSync(member.program.script, 'console.log(process.pid); setInterval(() => undefined, 1_000);');
  member = new ServiceProcess({ ...member.program, hasLowPriority: true }, onEnd);
  await member.start();
  await expect.poll(() => member.lastWords()).not.toBe('');
  expect(getPriority(Number(member.lastWords()))).toBe(12);
});
