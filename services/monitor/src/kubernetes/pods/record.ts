/** Containers records (kind 33): the containers of a Kubernetes machine that crash or are throttled (PROTOCOL 4.17). */
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

export const containerFaults = ['crash-loop', 'throttled'] as const;

export interface ContainerProblem {
  readonly fault: (typeof containerFaults)[number];
  /** The container's name, as `namespace/pod (container)`, or just `namespace/pod` if the container is unknown. */
  readonly name: string;
  /** When the problem was first seen, Unix time. */
  readonly sinceMs: number;
}

export interface ContainersRecord {
  /** Whether the findings about the containers of this machine cause notifications. */
  readonly isNotifying: boolean;
  /** The containers that crash or are CPU-throttled. The problems with the same fault are listed oldest first. */
  readonly problems: readonly ContainerProblem[];
}

const maxContainerProblems = 16;

const problemField = field.object<ContainerProblem>({
  fault: field.oneOf(containerFaults),
  name: field.text(160),
  sinceMs: field.time,
});

/**
 * @clause 4.17
 * @see ContainerProblem, ContainersRecord
 */
export const containersKind: RecordKind<ContainersRecord> = {
  name: 'containers',
  number: kindNumbers.containers,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: {
    ...firstItemsOf<ContainersRecord>('some crashing or throttled containers', 'problems'),
    hidesFaults: true,
  },
  summary: 'The containers of a Kubernetes machine that crash in a loop or are throttled.',
  examples: [
    { isNotifying: false, problems: [] },
    { isNotifying: true, problems: [{ fault: 'crash-loop', name: 'shop/web-1 (main)', sinceMs: 1_795_521_600_000 }] },
  ],
  ...codecOf(
    field.object<ContainersRecord>({
      isNotifying: field.boolean,
      problems: field.list(problemField, maxContainerProblems),
    }),
  ),
};
