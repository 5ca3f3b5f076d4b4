/** Keeps the list of the nodes' statuses the same object while only time passes and heartbeats arrive. */
import { isDeepStrictEqual } from 'node:util';
import type { NodeStatus } from '@starling/contract';

/** These fields of a status change with the time or with each heartbeat. */
const volatileFields: readonly (keyof NodeStatus)[] = ['stateSinceSeconds', 'ageSeconds', 'sequence', 'hops', 'via'];

const source = Symbol('source');

/** A copy of a status, whose volatile fields are getters that read the node's latest status. */
interface StableStatus extends NodeStatus {
  readonly [source]: { latest: NodeStatus; readonly onVolatileRead: () => void };
}

/** All statuses share these getters, so that V8 gives the statuses one hidden class. */
const volatileGetters: PropertyDescriptorMap = Object.fromEntries(
  volatileFields.map((field) => [
    field,
    {
      enumerable: true,
      get(this: StableStatus): unknown {
        this[source].onVolatileRead();
        return this[source].latest[field];
      },
    },
  ]),
);

export class StableStatuses {
  readonly #onVolatileRead: () => void;
  #statuses: readonly StableStatus[] = [];

  constructor(onVolatileRead: () => void) {
    this.#onVolatileRead = onVolatileRead;
  }

  /** Returns a list that equals `latest`. The list is the previous list if only volatile fields have changed. */
  update(latest: readonly NodeStatus[]): readonly NodeStatus[] {
    const previous = this.#statuses;
    const statuses = latest.map((status, index) => {
      const known = previous[index];
      if (known === undefined || !hasSameStableFields(known[source].latest, status)) return this.#copy(status);
      known[source].latest = status;
      return known;
    });
    if (statuses.length !== previous.length || statuses.some((status, index) => status !== previous[index]))
      this.#statuses = statuses;
    return this.#statuses;
  }

  #copy(latest: NodeStatus): StableStatus {
    const copy: Record<string, unknown> = {};
    for (const field of fieldsOf(latest)) if (!volatileFields.includes(field)) copy[field] = latest[field];
    Object.defineProperty(copy, source, { value: { latest, onVolatileRead: this.#onVolatileRead } });
    return Object.defineProperties(copy, volatileGetters) as unknown as StableStatus;
  }
}

function hasSameStableFields(previous: NodeStatus, latest: NodeStatus): boolean {
  if (previous === latest) return true;
  const isSame = (field: keyof NodeStatus): boolean =>
    previous[field] === latest[field] ||
    volatileFields.includes(field) ||
    isDeepStrictEqual(previous[field], latest[field]);
  return fieldsOf(previous).every(isSame) && fieldsOf(latest).every((field) => field in previous);
}

function fieldsOf(status: NodeStatus): (keyof NodeStatus)[] {
  return Object.keys(status) as (keyof NodeStatus)[];
}
