/**
 * Finds the ingress controllers whose pods this machine cannot all reach. The usual firewall of EKS closes the ports 80 and 443
 * between machines, while the balancer still brings visitors to every pod. A path that has never worked says nothing about a
 * site, so the node then requests the backends directly, and lists the controller as a gap.
 *
 * A Service chooses a pod for each connection, so a test opens many connections. Once a path has worked, its loss is an outage.
 * But a path may have worked only because the controller's pod ran on this machine. So the tests go on while most other
 * probers list the gap. A minority casts no doubt, since one firewalled or lying member could otherwise hide an outage.
 */
import { groupBy, type NodeStatus } from '@starling/contract';
import { gapReasonOf } from '@starling/monitor/api';
import { blindSpotsKind, noteBlindSpot } from '@starling/telemetry/records';
import { watchedSourcesOf } from '../../records/gap-subjects.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import type { Declaration } from '../../records/entrances/declaration.ts';
import { entrancesKind, maxListedControllers } from '../../records/entrances/record.ts';

const reason = 'router-blocked';
const connectionCount = 16;
/** A busy machine may lose a single connection. */
const minFailures = 2;
const timeoutMs = 3_000;
/** A blocked path is noticed within the outage that every site is allowed. */
const testIntervalMs = 30_000;
/** When a controller's pod moves, one machine's gap ends before the next machine has tested its path. */
const doubtMs = 5 * 60_000;
/** A Service leads to the pods of a dead machine until Kubernetes has noticed the death. */
const deadEndpointSeconds = 120;

interface Path {
  isBlocked: boolean;
  testedAtMs: number;
  /** When most other probers last listed the gap. */
  doubtedAtMs: number;
  test?: Promise<void>;
}

export class ControllerPaths {
  readonly #context: FeatureContext & Needs<'probes'>;
  readonly #scope: string;
  /** By the name of the controller's Service. */
  readonly #paths = new Map<string, Path>();

  constructor(context: FeatureContext & Needs<'probes'>, scope: string) {
    this.#context = context;
    this.#scope = scope;
  }

  /** The Services of the controllers that the requests must skip. */
  get blocked(): string[] {
    return [...this.#paths].flatMap(([controller, { isBlocked }]) => (isBlocked ? controller : []));
  }

  /** Runs the tests that are due, and resolves when each controller of the declarations has a result. */
  async test(declarations: readonly Declaration[]): Promise<void> {
    const routed = declarations.filter(({ controller }) => controller !== '');
    const byController = groupBy(routed, ({ controller }) => controller);
    for (const controller of this.#paths.keys()) {
      if (byController.has(controller)) continue;
      this.#paths.delete(controller);
      noteBlindSpot(this.#context, subjectOf(controller), null);
    }
    const tested = [...byController].slice(0, maxListedControllers);
    await Promise.all(tested.map(async ([controller, ofController]) => this.#testIfDue(controller, ofController)));
  }

  #testIfDue(controller: string, declarations: readonly Declaration[]): Promise<void> | undefined {
    const nowMs = this.#context.clock.now().monotonicMs;
    const path = this.#paths.get(controller) ?? { isBlocked: false, testedAtMs: -Infinity, doubtedAtMs: -Infinity };
    this.#paths.set(controller, path);
    if (this.#isBlockedForMostOthers(controller)) path.doubtedAtMs = nowMs;
    const isProven = watchedSourcesOf(this.#context, 'path').has(controller) && nowMs - path.doubtedAtMs > doubtMs;
    if ((path.isBlocked || !isProven) && nowMs - path.testedAtMs >= testIntervalMs) {
      path.testedAtMs = nowMs;
      path.test = this.#connect(controller, declarations, path);
    }
    return path.test;
  }

  async #connect(controller: string, declarations: readonly Declaration[], path: Path): Promise<void> {
    const context = this.#context;
    const host = declarations[0]?.addresses[0] ?? '';
    const ports = [...new Set(declarations.flatMap(({ ports }) => ports.http ?? ports.https ?? []))];
    const results = await Promise.all(
      Array.from({ length: connectionCount }, (_, index) =>
        context.probes.probe({
          target: { protocol: 'tcp', host, port: ports[index % ports.length] ?? 0, path: '' },
          timeoutMs,
        }),
      ),
    );
    const isOpen = results.every(({ outcome }) => outcome === 'passed');
    // A passed connection proves that the Service has a ready pod, so the other connections may have met a rejecting firewall.
    const hasPod = results.some(({ outcome }) => outcome === 'passed');
    const failures = hasPod ? ['connect-timeout', 'refused', 'unreachable'] : ['connect-timeout'];
    const hasFailures = results.filter(({ outcome }) => failures.includes(outcome)).length >= minFailures;
    // A Service without a ready pod says nothing about the path. Linux limits its ICMP refusals, so most attempts time out.
    const mayLackPod = !hasPod && results.some(({ outcome }) => outcome === 'refused');
    if (this.#paths.get(controller) !== path || mayLackPod || (!isOpen && !hasFailures)) return;
    const isDoubted = path.testedAtMs - path.doubtedAtMs <= doubtMs;
    if (isOpen && !isDoubted) watchedSourcesOf(context, 'path').add(controller);
    path.isBlocked = hasFailures && (path.isBlocked || isDoubted || !this.#mayBeOutage(controller));
    noteBlindSpot(context, subjectOf(controller), path.isBlocked ? gapReasonOf(reason).text : null, reason);
  }

  #isBlockedForMostOthers(controller: string): boolean {
    const { network, self } = this.#context;
    const listsGap = network.statuses().flatMap(({ id, state }) => {
      const list = network.record(entrancesKind, id);
      if (id === self.id || state !== 'alive' || list?.scope !== this.#scope || list.entrances.length === 0) return [];
      return network.record(blindSpotsKind, id)?.some(({ what }) => what === subjectOf(controller)) === true;
    });
    return listsGap.filter(Boolean).length > listsGap.length / 2;
  }

  /** Returns true if a machine has just died, or a prober has lost its path. Skipping the controller would hide that outage. */
  #mayBeOutage(controller: string): boolean {
    const view = currentViewOf(this.#context.network);
    const hasJustDied = ({ state, stateSinceSeconds }: NodeStatus): boolean =>
      (state === 'suspect' || state === 'failed') && stateSinceSeconds < deadEndpointSeconds;
    const statements = agreedEntrances(view).shown.flatMap(({ scope, probers }) =>
      scope === this.#scope ? [...probers.values()] : [],
    );
    return (
      view.nodes.some(hasJustDied) ||
      statements.some((said) => said.controller === controller && said.state === 'unreached')
    );
  }
}

/** The record of the blind spots has room for 48 bytes. Nodes of all releases compare this subject: keep its words. */
function subjectOf(controller: string): string {
  return `router ${controller}`.slice(0, 48);
}
