import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { HostFolder } from '../hosts/host-folder.js';
import { main } from '../main.js';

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
  ['checks:\n  shop: https://shop.example/\n', 0, /^The policy is valid\. No network answers/],
  ['checks:\n  shop: http://localhost/\n', 0, /^Doubtful: check shop: localhost/],
  ['x-shared: {}\n', 0, /^Nodes of 0\.2\.0 cannot read the section x-shared\.\n/],
  ['checks:\n  shop: shop.example\n', 1, /check shop: "url" must be a URL.*\(line 2\)/],
])('without a network, --dry-run validates %j', async (policy, exitCode, output) => {
  expect(await apply(policy, '--dry-run')).toEqual([exitCode, expect.stringMatching(output)]);
});

it('without a network, a policy is not applied', async () => {
  expect(await apply('{}')).toEqual([1, expect.stringContaining('No cluster is running')]);
});
