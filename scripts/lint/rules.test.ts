/** Runs the real linter with the project's configuration, once, on a tree of small files. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { allowedImports } from './allowed-imports.ts';

const root = join(import.meta.dirname, '..', '..');

/** Each case has a file, the module that it imports, and a part of the reason why it must not. */
const wrongImports = [
  ['runtime/log.ts', '@starling/network', 'Packages import downwards'],
  ['network/member.ts', '@starling/contract', 'Packages import downwards'],
  ['contract/names.ts', '@starling/gossip', 'Packages import downwards'],
  ['http/server.ts', '../../telemetry/src/view/view.ts', 'Packages import downwards'],
  ['telemetry/view/view.ts', '@starling/monitor/policy', 'Packages import downwards'],
  ['monitor/host/jobs/a.ts', '../../../../node/src/compose.ts', 'Packages import downwards'],
  ['node/compose.ts', '@starling/monitor/policy', 'only in its plug-ins.ts'],
  ['node/compose.test.ts', '@starling/monitor/policy', 'only in its plug-ins.ts'],
  ['node/run.ts', './monitor/a.ts', 'only in its plug-ins.ts'],
  ['node/plug-ins.ts', '@starling/monitor/policy', 'must not load the monitor'],
  ['gossip/state/a.ts', 'node:crypto', 'nothing but themselves'],
  ['runtime/basics/a.ts', '../log.ts', 'nothing but themselves'],
  ['contract/routes.ts', 'node:url', 'wording of the API'],
  ['monitor/api/routes.ts', '@starling/runtime', 'wording of the API'],
  ['monitor/host/jobs/record.ts', './node.ts', 'Records and findings are pure'],
  ['monitor/host/jobs/findings.ts', 'node:path', 'Records and findings are pure'],
  ['monitor/host/consumers/kinds.ts', '@starling/telemetry/machine', 'run in the browser'],
  ['gossip/format/a.ts', '../state/origins.ts', 'layers of the core'],
  ['gossip/questions/a.ts', '../engine.ts', 'layers of the core'],
  ['network/transport/a.ts', '../driver/driver.ts', 'parts of the network'],
  ['telemetry/view/a.ts', 'node:fs/promises', 'which a test can replace'],
  ['monitor/host/jobs/b.ts', '../../traffic/common/a.ts', 'folders of the monitor'],
  ['monitor/host/jobs/c.ts', '../../record-kinds.ts', 'folders of the monitor'],
  ['monitor/core/a.ts', '../host/jobs/kinds.ts', 'folders of the monitor'],
  ['monitor/core/findings/kind-lists.ts', '../../host/jobs/node.ts', 'folders of the monitor'],
  ['monitor/records/a.ts', '../core/feature.ts', 'folders of the monitor'],
  ['monitor/platform/a.ts', '../records/fields.ts', 'folders of the monitor'],
  ['monitor/node-features.ts', './watchers/cluster.ts', 'folders of the monitor'],
  ['monitor/unknown/a.ts', '../core/feature.ts', 'folders of the monitor'],
  ['monitor/host/jobs/d.ts', '../docker/node.ts', 'features of an area'],
  ['monitor/core/rules/a.ts', '../incidents/tracker.ts', "features in the monitor's core"],
  ['monitor/core/rules/b.ts', '../../records/stalls.ts', 'reads no record of a feature'],
  ['node/api/a.ts', '../wiring/gossip.ts', 'adapters of the node'],
] as const;

/** Each case has a file, its text, and the rule that rejects the text. */
const wrongCode = [
  ['runtime/type.ts', "import type { Member } from '@starling/network';", 'starling(imports)'],
  ['runtime/inline-type.ts', "export type Member = import('@starling/network').Member;", 'starling(imports)'],
  ['runtime/dynamic.ts', "await import('@starling/network');", 'starling(imports)'],
  ['runtime/named.ts', "export { startNetwork } from '@starling/network';", 'starling(imports)'],
  ['runtime/all.ts', "export * from '@starling/network';", 'starling(imports)'],
  ['runtime/cycle-a.ts', "import type { B } from './cycle-b.ts'; export type A = B[];", 'import(no-cycle)'],
  ['runtime/cycle-b.ts', "import type { A } from './cycle-a.ts'; export type B = A[];", 'import(no-cycle)'],
  ['network/emitter.ts', "import { EventEmitter } from 'node:events';", 'eslint(no-restricted-imports)'],
  ['node/engine.ts', "import { createEngine } from '@starling/gossip';", 'eslint(no-restricted-imports)'],
  ['gossip/async.ts', 'export const run = async () => 1;', 'starling(no-async)'],
  ['gossip/date.ts', 'export const now = new Date();', 'starling(no-date)'],
  ['gossip/timer.ts', 'setTimeout(() => {});', 'eslint(no-restricted-globals)'],
  ['gossip/random.ts', 'Math.random();', 'eslint(no-restricted-properties)'],
  ['telemetry/view/clock.ts', 'Date.now();', 'starling(virtual-time)'],
  ['monitor/host/jobs/timer.ts', 'setInterval(() => {});', 'starling(virtual-time)'],
  ['monitor/host/jobs/quiet.ts', 'export const finding = { isQuiet: true };', 'starling(quiet-if)'],
  ['monitor/host/docker/record.ts', 'Buffer.alloc(1);', 'eslint(no-restricted-globals)'],
  ['monitor/core/equal.ts', "export const is = finding.cause === 'down';", 'starling(no-cause-names)'],
  ['monitor/core/prefix.ts', "cause.startsWith('pod-');", 'starling(no-cause-names)'],
  ['monitor/core/pattern.ts', '/^pod-/.test(finding.cause);', 'starling(no-cause-names)'],
] as const;

const rightCode = [
  ['monitor/host/jobs/right.ts', "import './record.ts'; import '../common/a.ts'; import '../../core/feature.ts';"],
  ['monitor/machine/right.ts', "import 'node:fs'; Date.now();"],
  ['monitor/api/schemas/right.ts', 'export const properties = { isQuiet: {} };'],
  ['cli/plug-ins.ts', "import './monitor/a.ts';"],
  ['gossip/format/right.ts', 'Date.UTC(2000);'],
  ['runtime/right.test.ts', "import '@starling/network';"],
] as const;

const pathOf = (file: string): string => `services/${file.replace('/', '/src/')}`;

let diagnostics: { filename: string; code: string; message: string }[];
const diagnosticsOf = (file: string): typeof diagnostics =>
  diagnostics.filter(({ filename }) => filename === pathOf(file));

beforeAll(() => {
  using tree = mkdtempDisposableSync(join(tmpdir(), 'starling-lint-'));
  const importing = wrongImports.map(([file, imported]) => [file, `import '${imported}';`] as const);
  for (const [file, text] of [...importing, ...wrongCode, ...rightCode]) {
    const path = join(tree.path, pathOf(file));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
  }
  const configuration = JSON.stringify(join(root, 'oxlint.config.ts'));
  writeFileSync(join(tree.path, 'oxlint.config.mts'), `export { default } from ${configuration};`);
  const linter = join(root, 'node_modules/oxlint/bin/oxlint');
  const { stdout, stderr } = spawnSync(process.execPath, [linter, '-c', 'oxlint.config.mts', '--format=json'], {
    cwd: tree.path,
    encoding: 'utf8',
  });
  expect(stdout, stderr).toMatch(/^\{/);
  ({ diagnostics } = JSON.parse(stdout) as { diagnostics: typeof diagnostics });
});

it.each(wrongImports)('%s must not import %s', (file, _imported, reason) => {
  expect(diagnosticsOf(file).map(({ message }) => message)).toContainEqual(expect.stringContaining(reason));
});

it('each rule in the table of imports has a wrong import in this test', () => {
  const untested = allowedImports.filter(({ reason }) => !wrongImports.some(([, , part]) => reason.includes(part)));
  expect(untested.map(({ reason }) => reason)).toEqual([]);
});

it.each(wrongCode)('%s must not contain: %s', (file, _text, rule) => {
  expect(diagnosticsOf(file).map(({ code }) => code)).toContain(rule);
});

it.each(rightCode)('%s may contain: %s', (file) => {
  expect(diagnosticsOf(file)).toEqual([]);
});
