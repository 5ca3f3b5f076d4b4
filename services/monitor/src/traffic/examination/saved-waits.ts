/** Keeps the usual waits across a restart, so that a node that starts during a hang can still say who waits for whom. */
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { type UsualEdge, UsualWaits } from './usual-waits.ts';

/** The edges of one place, such as the host or a container, at which clients wait while all is well. */
interface SavedPlace {
  readonly place: string;
  readonly edges: readonly UsualEdge[];
}

export interface SavedWaits {
  readonly places: readonly SavedPlace[];
}

/** The file has room for this many places and edges together. Further places learn their waits again after a restart. */
const maxSavedItems = 4_000;

const edgeSchema = stored.object({
  end: stored.object({ unit: stored.text, side: { type: 'string', enum: ['client', 'server'] }, port: stored.integer }),
  load: stored.object({ waiting: stored.number, slow: stored.number, longestMs: stored.number }),
});

export const usualWaitsFile: StateDeclaration<SavedWaits> = {
  name: 'usual-waits.json',
  maxBytes: 2_097_152,
  content: 'usual waits of the services of this machine',
  hasMeasurements: true,
  schema: stored.object({ places: stored.list(stored.object({ place: stored.text, edges: stored.list(edgeSchema) })) }),
};

/** Returns the edges that other nodes have learned at a place, or undefined if no node knows the place. */
export type InheritedEdgesOf = (place: string) => readonly UsualEdge[] | undefined;

/** Holds the baseline of each place. */
export class Baselines {
  readonly #byPlace = new Map<string, UsualWaits>();
  /** The saved places that this run has not sampled yet. */
  readonly #unclaimed: Map<string, readonly UsualEdge[]>;
  readonly #inheritedEdgesOf: InheritedEdgesOf | undefined;

  constructor(saved: SavedWaits | null = null, inheritedEdgesOf?: InheritedEdgesOf) {
    this.#inheritedEdgesOf = inheritedEdgesOf;
    this.#unclaimed = new Map(saved?.places.map(({ place, edges }) => [place, edges]));
  }

  /** Returns a new baseline for a place, which continues the saved or inherited baseline if there is one. */
  open(place: string): UsualWaits {
    const baseline = new UsualWaits(this.#unclaimed.get(place) ?? this.#inheritedEdgesOf?.(place));
    this.#unclaimed.delete(place);
    this.#byPlace.set(place, baseline);
    return baseline;
  }

  forget(place: string): void {
    this.#byPlace.delete(place);
  }

  toSaved(nowMs: number): SavedWaits {
    const sampled = [...this.#byPlace].map(([place, baseline]) => [place, baseline.summarize(nowMs)] as const);
    const places: SavedPlace[] = [];
    let room = maxSavedItems;
    for (const [place, edges] of [...sampled, ...this.#unclaimed]) {
      if (edges === null || edges.length >= room) continue;
      room -= 1 + edges.length;
      places.push({ place, edges });
    }
    return { places };
  }
}
