/** The file that preserves how containers have ended, because the engine does not say that twice. */
import type { ContainerRun } from '../../machine/container-runs.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { ExpectedService } from './expected-services.ts';

export interface StoredRuns {
  readonly bootId: string;
  readonly runs: readonly ContainerRun[];
  /** Unlike the runs, these services outlast a boot. Absent in the file of release 0.4.0. */
  readonly expected?: readonly ExpectedService[];
  /** The ids of the containers that a shutdown of the engine would have ended. Absent in the files up to 0.5.0. */
  readonly exposedToShutdown?: readonly string[];
}

const { text, time, integer, boolean, list, object, orNull } = stored;
const exit = object({ atMs: time, code: integer, isOutOfMemory: boolean });
const absence = object(
  { trouble: text, exitCode: integer, sinceMs: time, isOverdue: boolean, isRecent: boolean },
  { endedWithEngine: boolean },
);
const expected = list(
  object({ unit: text, isServer: boolean, startedMs: time, absence: orNull(absence) }, { hasListened: boolean }),
);

export const containerRunsFile: StateDeclaration<StoredRuns> = {
  name: 'container-runs.json',
  maxBytes: 1_024 * 1_024,
  content: 'ends of containers',
  hasMeasurements: true,
  schema: object(
    {
      bootId: text,
      runs: list(
        object(
          {
            id: text,
            unit: text,
            isOfCompose: boolean,
            hasPorts: boolean,
            exit: orNull(exit),
            crashes: list(exit),
            oomAtMs: time,
            wasAskedToStop: boolean,
            wasKilled: boolean,
            isRemoved: boolean,
          },
          { startedMs: time, serviceFromMs: time, endedWithEngine: boolean },
        ),
      ),
    },
    { expected, exposedToShutdown: list(text) },
  ),
};
