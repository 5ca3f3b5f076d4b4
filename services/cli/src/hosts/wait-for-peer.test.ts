import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ApiClient } from '../api-client.ts';
import type { HostFolder } from './host-folder.ts';
import { waitForPeer } from './wait-for-peer.ts';

it('a node whose unit has ended is not said to be still starting', async () => {
  const path = mkdtempSync(join(tmpdir(), 'starling-'));
  const write = vi.fn();
  onTestFinished(() => rmSync(path, { recursive: true }));
  const host = { path, settings: () => ({ STARLING_NAME: 'web-1' }) } as unknown as HostFolder;
  const checkRunning = (): void => {
    throw new Error('the unit does not start');
  };
  await expect(waitForPeer(host, checkRunning, write)).rejects.toThrow('the unit does not start');
  expect(write).not.toHaveBeenCalled();
});

it('a request that times out on a slow host does not make the join fail', async () => {
  const ask = vi.spyOn(ApiClient.prototype, 'ask').mockRejectedValue(new Error('The operation was aborted'));
  const now = vi.spyOn(performance, 'now').mockImplementation(() => 10_000 * ask.mock.calls.length);
  onTestFinished(() => [ask, now].forEach((spy) => spy.mockRestore()));
  ask.mockResolvedValueOnce({ peers: [] } as never);
  const host = { settings: () => ({ STARLING_NAME: 'web-1' }), clientCertificate: () => ({}) } as unknown as HostFolder;
  const write = vi.fn();
  expect(await waitForPeer(host, () => undefined, write)).toEqual({ state: 'no-peer', peers: [] });
  expect(write).toHaveBeenCalledWith(expect.stringContaining('web-1 runs, but is too slow to say'));
});
