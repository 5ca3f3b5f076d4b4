import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { clusterPaths } from '../../cluster/cluster-paths.ts';
import { freePorts } from '../../cluster/free-ports.ts';
import { shopPaths } from './demo-shop.ts';

it('a service of the shop fails with a line in its log, hangs, and answers again', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-shop-'));
  const { program } = shopPaths(clusterPaths(folder));
  const [port] = await freePorts(1);
  const env = { NAME: 'database', ADDRESS: '127.0.0.1', PORT: String(port), FAULT_FILE: join(folder, 'fault') };
  const service = spawn(process.execPath, [program], { env });
  onTestFinished(() => {
    service.kill();
    rmSync(folder, { recursive: true });
  });
  const nextOutput = (): Promise<unknown> => new Promise((resolve) => service.stdout.once('data', resolve));
  await nextOutput();
  const statusWith = async (fault: string, signal: AbortSignal | null = null): Promise<number> => {
    writeFileSync(env.FAULT_FILE, fault);
    return (await fetch(`http://127.0.0.1:${port}/`, { signal })).status;
  };

  const line = nextOutput();
  expect(await statusWith('fail')).toBe(500);
  expect(String(await line)).toContain('ERROR: cannot store the order');
  await expect(statusWith('hang', AbortSignal.timeout(200))).rejects.toThrow(/timeout/);
  expect(await statusWith('')).toBe(200);
  expect(await statusWith('checkout')).toBe(200);
  expect((await fetch(`http://127.0.0.1:${port}/checkout`)).status).toBe(500);
});
