import { expect, it } from 'vitest';
import { gapOf } from '@starling/monitor/alerting/gaps/gap';
import { type BlindSpot, BlindSpots } from '../../records/blind-spots.ts';
import { noteCrowding } from './crowding.ts';

it('a node advises another seed while more than 200 hosts depend on it', () => {
  const published: (readonly BlindSpot[])[] = [];
  const blindSpots = new BlindSpots((_, spots) => void published.push(spots as readonly BlindSpot[]));
  for (const count of [0, 200, 201, 224, 150]) noteCrowding({ blindSpots, dependentPeers: () => count });

  const reason = 'over 200 depend on this node, which keeps at most 224';
  expect(published).toEqual([[expect.objectContaining({ what: 'further hosts behind routers', reason })], []]);
  const gap = gapOf('', null, published[0]?.[0]?.reasonName ?? '');
  expect(gap).toMatchObject({ state: 'open', remedy: expect.stringContaining('`starling seeds`') as string });
});
