import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { createTestAuthority } from '../../../test/support/authority.ts';
import { eventually } from '../../../test/support/eventually.ts';
import { composeNode } from './compose.ts';
import { Driver } from '../../network/src/driver/driver.ts';
import { createLog } from '@starling/runtime';
import { readSettings } from './monitor/settings.ts';

// Unit tests share their workers. A module that an earlier file has loaded would not see the mock.
vi.hoisted(() => vi.resetModules());

const api = vi.hoisted(() => {
  const ending: { end: () => void } = { end: () => undefined };
  /** Resolves when the test calls `ending.end`. */
  const close = vi.fn(() => new Promise<void>((resolve) => (ending.end = resolve)));
  return { close, ending };
});
vi.mock('./api/api.ts', () => ({
  startApi: () =>
    Promise.resolve({ address: { host: '127.0.0.1', port: 1 }, streams: 0, reload: () => undefined, close: api.close }),
}));

it('leaves the network before it closes the API, whose clients could delay that', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-compose-'));
  const [certificates, trust] = [join(folder, 'certificate'), join(folder, 'trust')];
  const authority = await createTestAuthority();
  const leaf = await authority.issue(['spiffe://starling/leaf/a']);
  for (const directory of [certificates, trust]) mkdirSync(directory);
  writeFileSync(join(trust, 'ca.crt'), authority.root);
  writeFileSync(join(certificates, 'tls.crt'), leaf.cert);
  writeFileSync(join(certificates, 'tls.key'), leaf.key, { mode: 0o600 });
  const settings = readSettings(
    {
      STARLING_NAME: 'a',
      STARLING_DATA_DIR: join(folder, 'data'),
      STARLING_CERTIFICATE_DIR: certificates,
      STARLING_TRUST_DIR: trust,
      STARLING_LISTEN: '127.0.0.1:0',
      STARLING_METRICS_LISTEN: '127.0.0.1:0',
      STARLING_PROBES: 'false',
      STARLING_CHANGES: 'false',
      STARLING_DEPENDENCIES: 'false',
      STARLING_LOG_LEVEL: 'fatal',
    },
    [],
  );
  const driverStop = vi.spyOn(Driver.prototype, 'stop');
  const node = await composeNode(settings, {
    log: createLog(settings.log, { write: () => undefined }),
    logLinesDropped: () => 0,
    onFatalError: (error) => expect.fail(error.message),
    stopProcess: () => expect.fail('the node stops'),
    stopping: new AbortController().signal,
  });
  const stopped = node.stop();
  await eventually('the API to be closed', () => api.close.mock.calls.length === 1);
  expect(driverStop.mock.settledResults).toMatchObject([{ type: 'fulfilled' }]);
  api.ending.end();
  await stopped;
  rmSync(folder, { recursive: true });
});
