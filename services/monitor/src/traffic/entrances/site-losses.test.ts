import { expect, it } from 'vitest';
import type { UnwatchedSite } from '../../records/entrances/record.ts';
import { SiteLosses } from './site-losses.ts';

const shop = { name: 'shop.example', declaredBy: 'nginx' };
const unread: UnwatchedSite = { name: 'further sites of nginx', declaredBy: 'nginx', reason: 'unreadable' };

it.each<[string, UnwatchedSite[], UnwatchedSite[], string[]]>([
  ['is deleted is no loss', [], [], []],
  ['is switched off is no loss', [], [{ ...shop, reason: 'switched-off' }], []],
  ['is beyond a limit is lost', [], [{ ...shop, reason: 'limit' }], ['limit']],
  ['vanishes with a closed file is lost', [], [unread], ['unreadable']],
  ['vanishes beside the closed file of another server is no loss', [], [{ ...unread, declaredBy: 'caddy' }], []],
  ['is deleted from a configuration that was never read whole is no loss', [unread], [unread], []],
])('a watched site that %s', (_, before, after, expected) => {
  const timers: (() => void)[] = [];
  const surroundings = {
    clock: { now: () => ({ wallMs: 1_000 }) },
    scheduler: { after: (_delayMs: number, work: () => void) => timers.push(work) },
  };
  const losses = new SiteLosses(surroundings as never, before, () => undefined);
  const confirmed = (): string[] =>
    losses.annotate(after).flatMap(({ loss, reason }) => (loss === 'confirmed' ? reason : []));
  losses.update([shop], { declarations: [], unwatched: after });
  expect(confirmed()).toEqual([]);
  for (const work of timers) work();
  expect(confirmed()).toEqual(expected);
  losses.update([], { declarations: [shop as never], unwatched: after });
  expect(confirmed()).toEqual([]);
});

it('a loss whose reason changes while it is pending is still confirmed', () => {
  const timers: (() => void)[] = [];
  const surroundings = {
    clock: { now: () => ({ wallMs: 1_000 }) },
    scheduler: { after: (_delayMs: number, work: () => void) => timers.push(work) },
  };
  const losses = new SiteLosses(surroundings as never, [], () => undefined);
  losses.update([shop], { declarations: [], unwatched: [unread] });
  losses.update([], { declarations: [], unwatched: [{ ...shop, reason: 'not-listening' }] });
  for (const work of timers) work();
  expect(losses.annotate([])).toMatchObject([{ ...shop, reason: 'not-listening', loss: 'confirmed' }]);
});
