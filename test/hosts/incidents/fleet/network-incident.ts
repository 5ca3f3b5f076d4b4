import { type EventsResponse, paths } from '@starling/contract';
import { expect } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import type { TestHosts } from './fleet.ts';

/** Expects one finding and one message with this sentence, and after `repair` that all is well, one more message, and both events. */
export async function expectIncident(
  fleet: TestHosts,
  sentence: RegExp,
  repair: () => Promise<unknown>,
): Promise<void> {
  const before = fleet.messages.length;
  const texts = () => fleet.messages.slice(before).map(({ text }) => text);
  const untilMessages = (count: number) =>
    eventually(
      () => `${count} messages: ${texts().join('; ')}`,
      () => texts().length >= count || null,
      120_000,
    );
  const countEvents = async () => {
    const { events = [] } = (await fleet.get<EventsResponse>(paths.events)) ?? {};
    const ofNetwork = events.filter(({ nodes }) => nodes !== undefined);
    return ['condition', 'recovered'].map((wanted) => ofNetwork.filter(({ type }) => type === wanted).length);
  };
  const [, endedBefore = 0] = await countEvents();
  await fleet.untilFindings([sentence]);
  await untilMessages(1);
  await repair();
  await fleet.untilWell();
  await untilMessages(2);
  expect(texts()).toEqual([expect.stringMatching(sentence), expect.stringMatching(/^Resolved/)]);
  const hasBothEvents = async () => (await countEvents()).every((count) => count > endedBefore);
  await eventually('an event for its start and one for its end', hasBothEvents, 60_000);
}
