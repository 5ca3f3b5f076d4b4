/**
 * A router, such as an ingress controller, calls all its backends but needs none of them: it outlives each backend, and keeps
 * trying a backend that its owner has removed. Only an entrance can say whether visitors are harmed. So the calls of routers
 * cause no finding, and no cause passes through a router from one site to another.
 */
import type { FinderView } from '../../core/findings/finder.ts';
import { controllerServices } from '../../records/entrances/agreed.ts';
import { wakesBackend } from '../../records/entrances/declaration.ts';
import { controllerNames } from '../../records/entrances/unwatched.ts';
import { type ApplicationMap, applicationMapOf } from '../../records/kubernetes/pod-edges.ts';
import { reportedService } from '../../records/kubernetes/reported-clusters.ts';
import { derived } from '../../platform/derived.ts';

const controllersOf = derived((view: FinderView): ReadonlySet<string> => {
  const names = [...controllerServices(view), ...controllerNames(view)];
  return new Set([...names, ...names.flatMap((name) => reportedService(view, name).workloads)]);
});

/** Returns true for the workload of an ingress controller. */
export function isController(workload: string, view: FinderView): boolean {
  return controllersOf(view).has(workload);
}

/** A proxy that starts a sleeping backend is a router too, and its calls fail until the backend has woken. */
export function isRouter(workload: string, view: FinderView): boolean {
  return isController(workload, view) || wakesBackend(workload.slice(workload.indexOf('/') + 1));
}

/** Returns the map of the application without the calls of its routers. */
export const callMapOf = derived((view: FinderView): ApplicationMap => {
  const full = applicationMapOf(view);
  const routers = new Set([...full.byCaller.keys()].filter((caller) => isRouter(caller, view)));
  const byCaller = new Map([...full.byCaller].filter(([caller]) => !routers.has(caller)));
  const byService = new Map(
    [...full.byService].map(([service, calls]) => [service, calls.filter(({ caller }) => !routers.has(caller))]),
  );
  return { ...full, byCaller, byService };
});
