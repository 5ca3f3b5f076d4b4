import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RulesSource } from './rules-source.js';

it('follows the file, and keeps the old rules while it is invalid or missing', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-rules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'rules.json');
  writeFileSync(path, '{ "cpu-busy": { "above": 0.5 } }');
  const source = new RulesSource(path, { info: () => undefined });
  let nowMs = 0;
  const poll = async (times = 2) => {
    for (let i = 0; i < times; i++) await source.poll((nowMs += 1_000));
    return [source.ruleSet.rules['cpu-busy']?.above, ...source.notices.map(({ text }) => text)];
  };

  writeFileSync(path, '{\n"cpu-busy": { "abo');
  expect(await poll(1)).toEqual([0.5]);
  expect(await poll(1)).toEqual([0.5, expect.stringMatching(/^The old rules apply.*: line 2: invalid JSON/)]);
  rmSync(path);
  expect(await poll()).toEqual([0.5, expect.stringContaining('it cannot be read (ENOENT)')]);
  writeFileSync(path, '{ "cpu-busy": { "above": 60 } }');
  expect(await poll()).toEqual([0.95, expect.stringMatching(/^The rule cpu-busy is doubtful/)]);
  writeFileSync(path, '{ "cpu-busy": { "above": 0.6 } }');
  expect(await poll()).toEqual([0.6]);
});
