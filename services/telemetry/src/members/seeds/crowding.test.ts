import { expect, it } from 'vitest';
import { type BlindSpot, BlindSpots } from '../../records/blind-spots.ts';
import { noteCrowding } from './crowding.ts';

it('a node advises another seed while more than 200 hosts depend on it', () => {
  const published: (readonly BlindSpot[])[] = [];
  const blindSpots = new BlindSpots((_, spots) => void published.push(spots as readonly BlindSpot[]));
  for (const count of [0, 200, 201, 224, 150]) noteCrowding({ blindSpots, dependentPeers: () => count });

  const reason = 'over 200 depend on this node, which keeps at most 224';
  expect(published).toEqual([[expect.objectContaining({ what: 'further hosts behind routers', reason })], []]);
  expect(published[0]?.[0]?.reasonName).toBe('crowded-seed');
});
