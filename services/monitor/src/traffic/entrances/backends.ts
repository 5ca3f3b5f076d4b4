/**
 * Knows the Services of a cluster and the workloads behind them. The class remembers earlier snapshots, because only the past
 * tells an application that its owner has deleted from a route or a selector with a typing error.
 */
import { groupBy } from '@starling/contract';
import type { RoutedService, RouteRule, RouteSnapshot, ScaledWorkload } from '../../platform/kubernetes/routes.ts';
import { hasLabels, namespaceOf, selectsPods } from './controllers.ts';

export class Backends {
  #services: ReadonlyMap<string, RoutedService> = new Map();
  #workloads: ReadonlyMap<string, readonly ScaledWorkload[]> = new Map();
  #workloadNames: ReadonlySet<string> = new Set();
  /** For each Service that a route names and that has existed, the workloads that were last seen behind the Service. */
  #lastBehind: ReadonlyMap<string, readonly string[]> = new Map();
  #controllers: readonly string[] = [];

  update({ services, workloads, routes }: RouteSnapshot): void {
    this.#services = new Map(services.map((service) => [service.name, service]));
    this.#workloads = groupBy(workloads, ({ name }) => namespaceOf(name));
    this.#workloadNames = new Set(workloads.map(({ name }) => name));
    const lastBehind = new Map<string, readonly string[]>();
    for (const service of new Set(routes.flatMap(({ rules }) => rules.map((rule) => rule.service)))) {
      const behind = this.#behind(service).map(({ name }) => name);
      const known = behind.length > 0 ? behind : this.#lastBehind.get(service);
      if (known !== undefined || this.#services.has(service)) lastBehind.set(service, known ?? []);
    }
    this.#lastBehind = lastBehind;
  }

  service(name: string): RoutedService | undefined {
    return this.#services.get(name);
  }

  portOf({ service, port }: RouteRule): RoutedService['ports'][number] | undefined {
    return this.service(service)?.ports.find((candidate) => candidate.port === port || candidate.name === port);
  }

  /** Returns the workloads behind a Service that should have pods. */
  wantedWorkloads(service: string): string[] {
    return this.#behind(service).flatMap(({ name, isScaledToZero }) => (isScaledToZero ? [] : name));
  }

  isScaledToZero(service: string): boolean {
    const behind = this.#behind(service);
    return behind.length > 0 && behind.every(({ isScaledToZero }) => isScaledToZero);
  }

  /**
   * Returns true if the workloads behind a Service were deleted, or if a Service without known workloads was deleted itself.
   * Returns undefined if this node has never seen anything behind the Service.
   */
  isRemoved(service: string): boolean | undefined {
    const last = this.#lastBehind.get(service);
    if (last === undefined) return undefined;
    if (last.length === 0) return this.#services.has(service) ? undefined : true;
    return !last.some((name) => this.#workloadNames.has(name));
  }

  /**
   * Returns the names of the controllers' Services and workloads. A controller stays known after its last route has gone,
   * because it keeps trying the backends of that route for a while.
   */
  controllerNames(found: readonly RoutedService[]): string[] {
    const remembered = this.#controllers.filter((name) => this.#services.has(name));
    this.#controllers = [...new Set([...found.map(({ name }) => name), ...remembered])];
    const workloads = this.#controllers.flatMap((service) => this.#behind(service).map(({ name }) => name));
    return [...new Set([...this.#controllers, ...workloads])].sort();
  }

  #behind(name: string): readonly ScaledWorkload[] {
    const service = this.#services.get(name);
    if (service === undefined || !selectsPods(service)) return [];
    return (
      this.#workloads.get(namespaceOf(name))?.filter(({ podLabels }) => hasLabels(podLabels, service.selector)) ?? []
    );
  }
}
