/** A real gateway asks a real node that stalls, and that then waits for a silent machine. */
import type { SeriesResponse } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { startGateway, today } from '../compatibility/programs.ts';
import { ProcessNetwork } from './node-process.ts';
import { poll } from './notifying-hosts.ts';

const chartPath = '/v1/series/values?metric=system.memory.utilization&from=10m';

it('a gateway passes on the chart of a node that stalls and then waits for a silent machine', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const asked = await network.start('asked');
  const peer = await network.start('peer', [asked.address]);
  const gateway = await startGateway(network, today.gateway, [asked]);
  for (const node of [asked, peer])
    await expect.poll(() => node.get(`${chartPath}&by=service`), poll).toMatchObject({ machines: { answered: 2 } });

  // A node waits 2.8 s for a silent machine. The stall lasts for the peer's wait, and the asked node's own wait follows.
  // The answer therefore takes 5.6 s, which is within the 7 s for which the gateway counts a node as reachable.
  asked.signal('SIGSTOP');
  const answer = fetch(`${gateway.url}${chartPath}`);
  expect(await peer.get(chartPath)).toMatchObject({ machines: { unanswered: [{ name: 'asked', reason: 'silent' }] } });
  peer.signal('SIGSTOP');
  asked.signal('SIGCONT');

  const chart = (await (await answer).json()) as SeriesResponse;
  expect(chart).toMatchObject({ machines: { answered: 1, unanswered: [{ name: 'peer', reason: 'silent' }] } });
});
