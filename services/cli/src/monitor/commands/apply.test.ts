import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PolicyResponse } from '@starling/monitor/api';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../cluster/free-ports.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { main } from '../../main.ts';
import { policyFileError } from '../policy/applying.ts';
import { saveGateway } from '../../saved-gateway.ts';

// On a joined host, the command would find the node of that host.
const it = test.skipIf(new HostFolder().has('node'));

async function apply(policy: string, ...flags: string[]): Promise<[exitCode: number, output: string]> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-apply-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'policy.yaml'), policy);
  vi.stubEnv('STARLING_TEST_FOLDER', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  let output = '';
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((text) => Boolean((output += String(text)))),
  );
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  return [await main(['apply', join(folder, 'policy.yaml'), ...flags]), output];
}

it.each([
  ['checks:\n  shop: https://shop.example/\n', 0, /^The policy is valid\. No network is known here/],
  ['checks:\n  shop: http://localhost/\n', 0, /^Doubtful: check shop: localhost/],
  ['x-shared: {}\n', 0, /^The policy is valid\./],
  ['```yaml\nchecks:\n  shop: https://shop.example/\n```\n', 1, /line 1: remove the lines with ```/],
  [`checks: ${'['.repeat(30_000)}`, 1, /nested too deeply/],
  ['checks:\n  shop: shop.example\n', 1, /check shop: "url" must be a URL.*\(line 2\)/],
])('without a network, --dry-run validates policy %#', async (policy, exitCode, output) => {
  expect(await apply(policy, '--dry-run')).toEqual([exitCode, expect.stringMatching(output)]);
});

it('--dry-run fails if the stored gateway does not answer, and does not compare the file with no policy', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-operator-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [closedPort] = await freePorts(1);
  saveGateway(new OperatorFolder(folder), { url: `http://127.0.0.1:${closedPort}` });
  expect(await apply('{}', '--dry-run', '--dir', folder)).toEqual([1, expect.stringContaining('does not answer')]);
});

it('without a network, a policy is not applied', async () => {
  expect(await apply('{}')).toEqual([1, expect.stringContaining('No cluster is running')]);
});

test("the chart's policy must leave the chart if a machine outside the release lacks that policy", () => {
  const adviceFor = (...reasons: string[]): string =>
    policyFileError({
      origin: 'helm',
      helmRelease: 'monitoring/starling',
      pending: reasons.map((reason) => ({ reason })),
    } as PolicyResponse).message;
  expect(adviceFor('unconfirmed')).toMatch(/helm upgrade starling .* --set 'policy=null'$/);
  expect(adviceFor('absent')).toContain('--set-file');
});
