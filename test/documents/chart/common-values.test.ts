import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { chart, helmSkipReason, objects } from './helm.ts';

it.skipIf(helmSkipReason !== '')(`the chart accepts its example of the common values${helmSkipReason}`, () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-values-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'values.yaml');
  writeFileSync(file, /```yaml\n([^]*?)\n```/.exec(readFileSync(join(chart, 'README.md'), 'utf8'))?.[1] ?? '');
  const kinds = objects(['--values', file]).map(({ kind }) => kind);
  expect(kinds).toEqual(expect.arrayContaining(['DaemonSet', 'Ingress', 'PodMonitor']));
});
