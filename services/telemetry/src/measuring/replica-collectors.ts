import type { Collector } from './collector.ts';
import { capacityOfReplica } from './collectors/capacity.ts';
import { container, ownProcess } from './collectors/index.ts';
import { cpuOfReplica } from './collectors/process.ts';

/** A replica measures only its own process and container. All other collectors would show it its machine's values. */
export const replicaCollectors: readonly Collector[] = [capacityOfReplica, container, cpuOfReplica, ownProcess];
