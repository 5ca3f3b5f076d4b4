/** The record of a machine's access to its container engine, and of its containers in trouble (PROTOCOL 4.26). */
import { codecOf, field, firstItemsOf, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../manifest.ts';

/** The index of a value is its number on the wire. `none` means that containers run, and that the node may not ask. */
const accesses = ['unneeded', 'none', 'failing', 'granted'] as const;
/** `ended` means that nobody knows whether the end was requested. */
const troubles = ['crashed', 'ended', 'restarted', 'looping', 'unhealthy'] as const;

const absenceTroubles = ['paused', 'stopped', 'exited', 'unstarted', 'not-returned', 'ended-with-engine'] as const;

export interface ContainerFault {
  readonly unit: string;
  readonly trouble: (typeof troubles)[number];
  readonly exitCode: number;
  readonly isOutOfMemory: boolean;
  /** True if the container has a port, and so may have clients that nobody knows. */
  readonly isServer: boolean;
  /** False while the trouble may be harmless. The trouble is then shown only if it explains another finding. */
  readonly isConfirmed: boolean;
  /** The start of the trouble, as a Unix time by the node's clock. */
  readonly sinceMs: number;
}

/** A service that has run before, and that does not run now. */
export interface ContainerAbsence extends Omit<ContainerFault, 'trouble' | 'isOutOfMemory'> {
  readonly trouble: (typeof absenceTroubles)[number];
  /** For a service that has not started: a unit of its project that has a confirmed fault, or an empty text. */
  readonly blockedBy: string;
  /** For a service that has not started: a port that the service has published, and that another program holds; or 0. */
  readonly takenPort: number;
}

export interface ContainerStates {
  readonly access: (typeof accesses)[number];
  readonly faults: readonly ContainerFault[];
  readonly absences: readonly ContainerAbsence[];
}

const maxContainerFaults = 32;

/**
 * @clause 4.26
 * The containers of Docker and Podman are units whose name begins with `container `.
 * @see accesses, troubles, ContainerFault, ContainerAbsence
 */
export const containerStatesKind: RecordKind<ContainerStates> = {
  name: 'container-states',
  number: kindNumbers['container-states'],
  priority: 'essential',
  shrinks: { ...firstItemsOf<ContainerStates>('some faults of containers', 'faults', 'absences'), hidesFaults: true },
  isEmpty: ({ access, faults, absences }) => access === 'unneeded' && faults.length + absences.length === 0,
  summary:
    'Whether the node can ask Docker or Podman, and the containers that have crashed, are unhealthy or do not run.',
  showsFault: ({ faults, absences }) => [...faults, ...absences].some(({ isConfirmed }) => isConfirmed),
  examples: [
    { access: 'none', faults: [], absences: [] },
    {
      access: 'granted',
      faults: [
        {
          unit: 'container shop/db',
          trouble: 'crashed',
          exitCode: 137,
          isOutOfMemory: true,
          isServer: true,
          isConfirmed: true,
          sinceMs: 1_800_000_000_000,
        },
      ],
      absences: [
        {
          unit: 'container shop/web',
          trouble: 'unstarted',
          exitCode: 0,
          isServer: true,
          isConfirmed: false,
          sinceMs: 1_800_000_000_000,
          blockedBy: 'container shop/db',
          takenPort: 0,
        },
      ],
    },
  ],
  ...codecOf(
    field.object<ContainerStates>({
      access: field.oneOf(accesses),
      faults: field.list(
        field.object<ContainerFault>({
          unit: field.text(48),
          trouble: field.oneOf(troubles),
          exitCode: field.integer(255),
          isOutOfMemory: field.boolean,
          isServer: field.boolean,
          isConfirmed: field.boolean,
          sinceMs: field.time,
        }),
        maxContainerFaults,
      ),
      absences: field.appended(
        field.list(
          field.object<ContainerAbsence>({
            unit: field.text(48),
            trouble: field.oneOf(absenceTroubles, 'exited'),
            exitCode: field.integer(255),
            isServer: field.boolean,
            isConfirmed: field.boolean,
            sinceMs: field.time,
            blockedBy: field.text(48),
            takenPort: field.integer(65_535),
          }),
          maxContainerFaults,
        ),
        [],
      ),
    }),
  ),
};
