import { expect, it } from 'vitest';
import { systemError } from '../../../../telemetry/src/machine/memory-host.fixture.ts';
import type { FileContent } from '../feature/watch-file.ts';
import { RulesSource } from './rules-source.ts';

it('follows the file, and keeps the old rules while it is invalid or missing', () => {
  const source = new RulesSource();
  const receive = (content: FileContent) => {
    source.setFile(content);
    return [source.ruleSet.rules['cpu-busy']?.above, ...source.notices.map(({ text }) => text)];
  };

  expect(receive('{ "cpu-busy": { "above": 0.5 } }')).toEqual([0.5]);
  expect(receive('{\n"cpu-busy": { "abo')).toEqual([
    0.5,
    expect.stringMatching(/^The old rules apply.*: line 2: invalid JSON/),
  ]);
  expect(receive(systemError('ENOENT'))).toEqual([0.5, expect.stringContaining('it cannot be read (ENOENT)')]);
  expect(receive('{ "cpu-busy": { "above": 60 } }')).toEqual([
    0.95,
    expect.stringMatching(/^The rule cpu-busy is doubtful/),
  ]);
  expect(receive('{ "cpu-busy": { "above": 0.6 } }')).toEqual([0.6]);
});
