/** What each side of a partition knows that another side may lack. */
import type { NodeStatus } from '@starling/contract';

interface SideView {
  /** The name of the target. */
  readonly name: string;
  readonly nodes: readonly Pick<NodeStatus, 'id' | 'state'>[];
}

/** Returns, for each view, the nodes that do not report in all views but do in this view, and the fields of `describeSide`. */
export function sidesOf<View extends SideView, Fields extends object>(
  views: readonly View[],
  describeSide: (view: View, isAliveEverywhere: (id: string) => boolean) => Fields,
): ({ name: string; reporting: string[] } & Fields)[] {
  const alive = views.map(({ nodes }) => new Set(nodes.flatMap(({ id, state }) => (state === 'alive' ? id : []))));
  const isAliveEverywhere = (id: string): boolean => alive.every((ids) => ids.has(id));
  return views.map((view, i) => ({
    name: view.name,
    reporting: [...(alive[i] ?? [])].filter((id) => !isAliveEverywhere(id)),
    ...describeSide(view, isAliveEverywhere),
  }));
}
