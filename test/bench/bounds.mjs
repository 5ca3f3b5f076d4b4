/**
 * The times and the memory of situations that tests stage: attacks on the QUIC library, a program in a pod and, if
 * `KUBECONFIG` and `STARLING_TEST_CLUSTER` name a test cluster, an installation with a rolling restart. See
 * test/support/figures.ts.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../scripts/setup.ts';

const localTests = [
  'test/processes/conformance/memory.test.ts',
  'test/processes/conformance/handshake-limits.test.ts',
  'test/processes/integration/guest.test.ts',
];
const clusterTests = ['test/hosts/kubernetes/install.test.ts'];

export function measure() {
  const hasCluster = ['KUBECONFIG', 'STARLING_TEST_CLUSTER'].every((name) => process.env[name] !== undefined);
  const files = hasCluster ? [...localTests, ...clusterTests] : localTests;
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const figuresPath = join(folder, 'figures.jsonl');
  try {
    execFileSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=1', ...files], {
      cwd: root,
      env: { ...process.env, STARLING_TEST_FIGURES: figuresPath },
    });
    const lines = readFileSync(figuresPath, 'utf8').trim().split('\n');
    return lines.map((line) => JSON.parse(line));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
