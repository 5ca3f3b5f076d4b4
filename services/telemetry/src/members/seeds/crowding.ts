/** Lets `starling doctor` advise another seed before this node has to turn away hosts behind routers (PROTOCOL 6.18). */
import { limits } from '@starling/gossip';
import { noteBlindSpot } from '../../records/blind-spots.ts';
import type { Needs } from '../../feature/needs.ts';

/** The advice comes while about a tenth of the room is left. */
const maxUncrowdedPeers = 200;

export function noteCrowding(context: Needs<'blindSpots' | 'dependentPeers'>): void {
  const text = `over ${maxUncrowdedPeers} depend on this node, which keeps at most ${limits.maxDependentPeers}`;
  const isCrowded = context.dependentPeers() > maxUncrowdedPeers;
  noteBlindSpot(context, 'further hosts behind routers', isCrowded ? text : null, 'crowded-seed');
}
