import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { createTestAuthority } from '../../../test/support/authority.ts';
import { eventually } from '../../../test/support/eventually.ts';
import { composeNode } from './compose.ts';
import { Driver } from '../../network/src/driver/driver.ts';
import { createLog } from '@starling/runtime';
import type { Api } from './api/api-types.ts';
import { readTelemetryOnlySettings } from './telemetry-only.ts';
import { type Platform, systemPlatform } from './wiring/platform.ts';
import type { ProcessContext } from './wiring/resources.ts';

it('leaves the network before it closes the API, whose clients could delay that', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-compose-'));
  const [certificates, trust] = [join(folder, 'certificate'), join(folder, 'trust')];
  const authority = await createTestAuthority();
  const leaf = await authority.issue(['spiffe://starling/leaf/a']);
  for (const directory of [certificates, trust]) mkdirSync(directory);
  writeFileSync(join(trust, 'ca.crt'), authority.root);
  writeFileSync(join(certificates, 'tls.crt'), leaf.cert);
  writeFileSync(join(certificates, 'tls.key'), leaf.key, { mode: 0o600 });
  const settings = readTelemetryOnlySettings(
    {
      STARLING_NAME: 'a',
      STARLING_DATA_DIR: join(folder, 'data'),
      STARLING_CERTIFICATE_DIR: certificates,
      STARLING_TRUST_DIR: trust,
      STARLING_LISTEN: '127.0.0.1:0',
      STARLING_METRICS_LISTEN: '127.0.0.1:0',
      STARLING_TELEMETRY_ONLY: 'true',
      STARLING_LOG_LEVEL: 'fatal',
    },
    [],
  );
  const driverStop = vi.spyOn(Driver.prototype, 'stop');
  const closing = Promise.withResolvers<void>();
  const close = vi.fn(() => closing.promise);
  const api: Api = { address: { host: '127.0.0.1', port: 1 }, streams: 0, reload: () => undefined, close };
  const platform: Platform = { ...systemPlatform, startApi: async () => api };
  const context: ProcessContext = {
    log: createLog(settings.log, { write: () => undefined }),
    logLinesDropped: () => 0,
    onFatalError: (error) => expect.fail(error.message),
    stopProcess: () => expect.fail('the node stops'),
    stopping: new AbortController().signal,
  };
  const node = await composeNode(settings, context, platform);
  const stopped = node.stop();
  await eventually('the API to be closed', () => close.mock.calls.length === 1);
  expect(driverStop.mock.settledResults).toMatchObject([{ type: 'fulfilled' }]);
  closing.resolve();
  await stopped;
  rmSync(folder, { recursive: true });
});
