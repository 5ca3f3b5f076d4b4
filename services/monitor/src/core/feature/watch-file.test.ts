import { expect, it } from 'vitest';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { watchFile } from './watch-file.ts';

it('a watched file is passed on at the start and once after each change, but not while it is half written', async () => {
  const host = new MemoryHost();
  const { time } = host;
  const context = { machine: { ...host.open(), cluster: () => null }, scheduler: time.scheduler, isIdle: () => false };
  const received: string[] = [];
  host.files.set('/rules', 'first');
  await watchFile(context, { path: '/rules' }, (content) => void received.push(String(content)));

  host.files.set('/rules', 'sec');
  await time.advance(2_600);
  host.files.set('/rules', 'second');
  await time.advance(10_000);
  host.files.delete('/rules');
  await time.advance(10_000);

  expect(received).toEqual(['first', 'second', 'Error: ENOENT']);
});
