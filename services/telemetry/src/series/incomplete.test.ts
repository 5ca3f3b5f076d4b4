import { expect, it } from 'vitest';
import { lackingStepsOf } from './incomplete.js';
import { minuteMs, startMs, usage, VirtualStore } from './series.fixture.js';

it('two minutes of a limit do not mark the time before them', async () => {
  const machine = await new VirtualStore().start();
  await machine.run(10, () => [usage('db', 1)]);
  await machine.run(2, () => [{ ...usage('db', 1), isCut: true }]);
  const range = { fromMs: startMs, stepMs: minuteMs, steps: 20 };
  expect(lackingStepsOf(new Uint8Array(20), machine.store.losses.cutOf('memory'), range)).toEqual([
    { reason: 'limit', first: 9, count: 3 },
  ]);
});
