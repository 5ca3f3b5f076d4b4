import type { Collector } from './collector.js';
import { capacityOfReplica } from './collectors/capacity.js';
import { container, ownProcess } from './collectors/index.js';

/** A replica measures only its own process and container. All other collectors would show it its machine's values. */
export const replicaCollectors: readonly Collector[] = [capacityOfReplica, container, ownProcess];
