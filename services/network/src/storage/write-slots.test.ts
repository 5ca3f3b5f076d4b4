import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { WriteSlots } from './write-slots.ts';

it('two writes run at once, and each end lets the next write begin', async () => {
  const slots = new WriteSlots();
  const ends: (() => void)[] = [];
  const write = (): void => void slots.run(() => new Promise((resolve) => ends.push(resolve)));
  for (let count = 0; count < 4; count++) write();
  for (const [ending, begun] of [2, 3, 4, 4].entries()) {
    await setImmediate();
    expect(ends).toHaveLength(begun);
    ends[ending]?.();
  }
  await setImmediate();
  write();
  expect(ends).toHaveLength(5);
});
