import { expect, it } from 'vitest';
import { VirtualTime } from '../../platform/virtual-time.fixture.js';
import { Asker } from './asker.js';
import { readListQuery } from './request.js';

it('a question that still waits for its turn at the deadline has no answers', async () => {
  const time = new VirtualTime();
  const asker = new Asker({
    self: 'a',
    scheduler: time.scheduler,
    questions: { ask: () => undefined, answer: () => undefined },
    ownAnswers: { answer: async () => new Uint8Array(0) },
  });
  let answered: number | undefined;
  void asker.ask(['b'], readListQuery({}, 1), 1_400, 300).then(({ size }) => (answered = size));
  await time.advance(200);
  expect(answered).toBeUndefined();
  await time.advance(200);
  expect(answered).toBe(0);
});
