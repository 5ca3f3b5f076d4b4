import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AddressMemory } from '@starling/runtime';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openAddressFile } from './address-file.ts';

it('a damaged file of addresses is reported and replaced, and the next gateway reads the new file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-addresses-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'addresses.json');
  const log = { warn: vi.fn() };
  const start = async (): Promise<AddressMemory> => {
    const memory = new AddressMemory({ file: openAddressFile(path, log) });
    await memory.loaded;
    return memory;
  };
  await start();
  expect(log.warn).not.toHaveBeenCalled();
  writeFileSync(path, '{"hosts":{"nodes":["not an address"]}}');
  const memory = await start();
  expect(log.warn).toHaveBeenCalledOnce();
  memory.remember('nodes', ['10.0.0.1']);
  await expect.poll(async () => (await start()).recall('nodes'), { timeout: 20_000 }).toEqual(['10.0.0.1']);
});
