import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { ProcessNetwork } from './node-process.ts';

it('a retired node completes its farewell although the service manager stops it meanwhile', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const staying = await network.start('staying');
  const leaving = await network.start('leaving', [staying.address]);
  const id = await leaving.id();
  // Wait for the end of the first exchange of records. Unacknowledged records could fill the congestion window, and
  // then block the farewell while the peer is stopped.
  await eventually('both have the same view', async () => (await staying.self()).agreement.agreeing === 2, 60_000);
  // A peer that does not answer makes the stop last.
  staying.signal('SIGSTOP');
  const request = join(leaving.program.dataDir, 'retire');
  writeFileSync(request, '');
  await expect.poll(() => existsSync(request), { timeout: 60_000, interval: 2 }).toBe(false);
  leaving.signal('SIGTERM');
  staying.signal('SIGCONT');
  expect((await leaving.ended).code).toBe(0);
  expect(readdirSync(leaving.program.dataDir).filter((name) => name.startsWith('claim'))).toEqual([]);
  await expect.poll(() => staying.node(id), { timeout: 60_000 }).toMatchObject({ stopReason: 'retired' });
}, 180_000);
