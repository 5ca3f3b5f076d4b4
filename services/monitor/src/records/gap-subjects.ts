/** The subjects of the blind spots that several features name. */
import type { FeatureContext } from '@starling/telemetry/feature';

/** The blind spots of the scan for changed files, which the report of an incident repeats. */
export const scanBlindSpots = { partial: 'changes of some files', whole: 'changes of files' } as const;

/** The blind spot of a node that sends no probes. */
export const unprobedSubject = 'sites and DNS resolvers';

/** The subjects of the blind spots that stand for the main collectors, by the name of the collector. */
export const coreSubjects = { cpu: 'CPU', memory: 'memory', filesystem: 'disks' } as const;

export interface WatchedSources {
  has(name: string): boolean;
  add(name: string): void;
}

/** Returns the sources of one kind, such as the logs of units, that this node has read in this run or an earlier run. */
export function watchedSourcesOf(owner: Pick<FeatureContext, 'blindSpots'>, kind: string): WatchedSources {
  return {
    has: (name) => owner.blindSpots.wasWatched(`${kind} of ${name}`),
    add: (name) => owner.blindSpots.markWatched(`${kind} of ${name}`),
  };
}
