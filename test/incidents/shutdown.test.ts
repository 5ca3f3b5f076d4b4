import { type EventsResponse, type HistoryResponse, paths } from '@starling/contract';
import { expect } from 'vitest';
import { Fleet, incident } from './fleet/fleet.js';

const sentence = 'host-2: shut down and has not returned';

incident('a host that shuts down stays expected, also by hosts that restart or join later', async () => {
  const fleet = await Fleet.start({ hosts: 3, senders: [1], settings: { STARLING_SHUTDOWN_GRACE: '30s' } });
  const [stopped, restarted] = [fleet.host(2), fleet.host(3)];

  await stopped.stop();
  await fleet.untilFindings([sentence]);
  const { code, output } = await fleet.starling('status');
  expect(output).toMatch(/^host-2 has shut down \(since .*\)\.\n/);
  expect(code).toBe(3);
  await fleet.untilMessage(/shut down/);

  await restarted.stop();
  await restarted.start();
  for (const witness of [restarted, await fleet.add()]) {
    await fleet.untilFindings([sentence], witness);
    const history = await fleet.get<HistoryResponse>(paths.nodeHistory('host-2'), witness);
    expect(history?.series.length).toBeGreaterThan(0);
  }

  await stopped.boot();
  await fleet.untilWell();
  await fleet.untilMessage(/^Resolved/);
  const { events = [] } = (await fleet.get<EventsResponse>(paths.events)) ?? {};
  expect(events.map(({ text }) => text).filter((text) => text.includes('again'))).toEqual([
    'host-3 started again: only the node restarted.',
    'host-2 started again: the machine rebooted.',
  ]);
  expect(await fleet.finalTexts()).toEqual([
    expect.stringMatching(`^${sentence}, since`),
    expect.stringMatching(`^Resolved: ${sentence.replace(': ', '\\b.* was: ')} \\(the machine rebooted\\)`),
  ]);
});
