/**
 * Remembers and publishes how the services of a machine ended (PROTOCOL 4.23). An ending outlasts the expectation of its
 * port, because a balancer may go on trying a stopped server for days.
 */
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { type ContainerRun, isServiceRun } from '../../machine/container-runs.ts';
import { type Ending, endingOfContainer, endings } from '../../machine/endings.ts';
import { kindNumbers } from '../../manifest.ts';

export interface ServiceEnding {
  /** The type of the subject in the graph. A container is a `unit`. */
  readonly type: 'port' | 'unit';
  readonly name: string;
  /** The program or service behind a port; empty if it must not be published. */
  readonly owner: string;
  readonly ended: Ending;
  /** True if systemd says that SIGKILL ended the service. */
  readonly wasKilled?: boolean | undefined;
  /** When the end was first seen, as Unix time by the node's clock. */
  readonly sinceMs: number;
}

/** The unit is kept so that its next start can withdraw the ending. */
export type PortEnding = ServiceEnding & { readonly unit: string };

const maxEndings = 64;
const keptMs = 30 * 24 * 3_600_000;

/**
 * @clause 4.23
 * The record is urgent.
 * @see ServiceEnding
 */
export const endingsKind: RecordKind<readonly ServiceEnding[]> = {
  name: 'endings',
  number: kindNumbers.endings,
  priority: 'essential',
  shrinks: firstItems('why some services ended'),
  isEmpty: isEmptyList,
  summary: 'Whether the service behind a closed port, or a container, ended on request or by itself.',
  examples: [
    [],
    [
      {
        type: 'port',
        name: '5432',
        owner: 'postgres',
        ended: 'on-request',
        sinceMs: 1_800_000_000_000,
        wasKilled: false,
      },
    ],
  ],
  ...codecOf(
    field.list(
      field.object<ServiceEnding>({
        type: field.oneOf(['port', 'unit']),
        name: field.text(64),
        owner: field.text(48),
        ended: field.oneOf(endings),
        sinceMs: field.time,
        wasKilled: field.mapped(
          field.boolean,
          (wasKilled) => wasKilled === true,
          (wasKilled) => wasKilled,
        ),
      }),
      maxEndings,
    ),
  ),
};

/** Returns the containers that were stopped on request, newest first. A one-off container has no clients, and is left out. */
export function containerStops(runs: readonly ContainerRun[]): ServiceEnding[] {
  return runs
    .filter(
      (run) => endingOfContainer(run) === 'on-request' && (run.hasPorts || isServiceRun(run, run.exit?.atMs ?? 0)),
    )
    .map(
      ({ unit, exit }) =>
        ({ type: 'unit', name: unit, owner: '', ended: 'on-request', sinceMs: exit?.atMs ?? 0 }) as const,
    )
    .sort((a, b) => b.sinceMs - a.sinceMs);
}

export class PortEndings {
  #endings: readonly PortEnding[];

  constructor(saved: readonly PortEnding[]) {
    this.#endings = saved;
  }

  /** The newest ending comes first. */
  get all(): readonly PortEnding[] {
    return this.#endings;
  }

  /** Keeps the time of an ending that is already known. */
  note(ending: PortEnding): void {
    if (this.#endings.some(({ name, ended }) => name === ending.name && ended === ending.ended)) return;
    this.forget(({ name, sinceMs }) => name === ending.name || ending.sinceMs - sinceMs > keptMs);
    this.#endings = [ending, ...this.#endings].slice(0, maxEndings);
  }

  forget(isOutdated: (ending: PortEnding) => boolean): void {
    this.#endings = this.#endings.filter((ending) => !isOutdated(ending));
  }
}
