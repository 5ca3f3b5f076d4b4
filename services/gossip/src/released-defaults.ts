/** Keeps programs working that call `createEngine` as releases up to 0.8.0 did, which is without `kindRoles`. */
import type { EngineConfig, KindRole } from './config.js';
import { createEngine as createConfiguredEngine, type Engine } from './engine.js';
import { kinds } from './format/released-kinds.js';

const releasedRoles: ReadonlyMap<number, KindRole> = new Map([
  [kinds.conditions, 'faults'],
  [kinds.notifications, 'report'],
  [kinds.recap, 'steady'],
  [kinds.increment, 'steady'],
  [kinds.checkTotals, 'steady'],
  [kinds.entrances, 'steady'],
  [kinds.steadyVotes, 'steady'],
  [kinds.recapDetail, 'archive'],
  [kinds.journal, 'archive'],
  [kinds.month, 'archive'],
  [kinds.year, 'archive'],
]);

export function createEngine(config: EngineConfig): Engine {
  return createConfiguredEngine({ ...config, kindRoles: config.kindRoles ?? releasedRoles });
}
