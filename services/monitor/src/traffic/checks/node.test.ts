import { readTable } from '@starling/runtime';
import { expect, it } from 'vitest';
import { entranceSettings } from './node.ts';

it('the removed value "auto" of STARLING_ENTRANCES names the step of the upgrade', () => {
  const { errors } = readTable(entranceSettings, { STARLING_ENTRANCES: 'auto' }, [], /^$/);
  expect(errors).toEqual([expect.stringMatching(/STARLING_ENTRANCES.*Leave the setting out; see "Required actions"/)]);
});
