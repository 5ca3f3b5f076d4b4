/**
 * Follows the reports downwards from a symptom, to the deepest services that show a sign and wait for nobody. Sites that
 * share such a service are one incident. Only a frozen service is a cause; the other signs are leads (observations.ts).
 */
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { isContainerUnit } from '../../machine/unit-names.ts';
import {
  areUnusual,
  type ErrorLine,
  hasUnknownWaits,
  type ServiceReport,
  serviceReportsKind,
  unixPort,
  type Wait,
} from '../common/service-reports.ts';
import {
  calledServers,
  edgesOf,
  holdAt,
  lostServersOf,
  portOf,
  portsOf,
  reportOf,
  serversAt,
  unseenPortOf,
} from './services.ts';

/** The signs of a fault, from the strongest to the weakest. */
const signs = ['frozen', 'waiting', 'errors', 'crowded'] as const;

export interface Culprit {
  readonly subject: SubjectId;
  readonly sign: (typeof signs)[number];
  /** The Unix time at which the sign began, by this node's clock. */
  readonly sinceMs: number;
  readonly wait?: Wait | undefined;
  readonly error?: ErrorLine | undefined;
  /** The client whose report has the sign, if the culprit's own report does not. */
  readonly client?: SubjectId;
}

const maxDepth = 16;
const maxCulprits = 8;

/** One search serves all symptoms of a moment, and judges each subject once. */
export class CulpritSearch {
  readonly #graph: Graph;
  readonly #view: FinderView;
  readonly #known = new Map<SubjectId, readonly Culprit[]>();
  readonly #hidden = new Map<string, readonly Culprit[]>();

  constructor(graph: Graph, view: FinderView) {
    this.#graph = graph;
    this.#view = view;
  }

  /**
   * Returns the culprits of a symptom. A probe is a client too, so the wait at a probed port counts.
   * @param isUnanswered true if the probes get no answer, which shows that their target keeps its clients waiting
   */
  ofSymptom(symptom: SubjectId, isUnanswered = false): readonly Culprit[] {
    const culprits = this.#at(symptom, 0);
    if (culprits.some(isWait)) return culprits;
    const targets = edgesOf(symptom, this.#graph).flatMap(({ subject, isTarget }) =>
      isTarget === true || parseSubject(subject).type === 'workload' ? subject : [],
    );
    const hidden = isUnanswered ? targets.flatMap((target) => this.#behindHiddenWaits(target, true, 1)) : [];
    if (hidden.length > 0) return hidden;
    const holding = targets.flatMap((target) => {
      const wait = holdAt(target, this.#reportOf(target));
      return wait === undefined ? [] : this.ofWait(target, target, wait);
    });
    return holding.length > 0 ? holding : culprits;
  }

  /** Returns the culprits of a client's wait for a server. */
  ofWait(client: SubjectId, server: SubjectId, wait: Wait, depth = 0): readonly Culprit[] {
    const sinceMs = this.#localTime(client, wait.sinceMs);
    const below = this.#at(server, depth + 1).filter(isWait);
    if (below.some(({ subject, sign }) => subject !== server || sign === 'frozen')) return below;
    const hidden = this.#behindHiddenWaits(server, true, depth + 1);
    if (hidden.length > 0) return hidden;
    if (parseSubject(server).type !== 'endpoint' && !this.#waitsForNobody(server)) return [];
    const error = this.#reportOf(server)?.errors[0];
    return [{ subject: server, sign: 'waiting', sinceMs, wait, error, client }];
  }

  /**
   * Returns the culprits behind the waits that only a server can see. A queue at a Unix socket is evidence by itself. A late
   * TCP connection may be an idle one, so it counts only if the service above keeps its own clients waiting.
   */
  #behindHiddenWaits(id: SubjectId, isHolding: boolean, depth: number): readonly Culprit[] {
    const key = `${id} ${isHolding}`;
    const known = this.#hidden.get(key);
    if (known !== undefined || depth > maxDepth) return known ?? [];
    // A cycle ends at this entry.
    this.#hidden.set(key, []);
    const calledPorts = isHolding ? (this.#reportOf(id)?.calledPorts ?? []) : [];
    const culprits = edgesOf(id, this.#graph).flatMap((edge) => {
      const report = this.#reportOf(edge.subject);
      const wait = holdAt(edge.subject, report);
      const isFollowed =
        portsOf(edge).some((port) => (port === unixPort ? wait?.port === port : calledPorts.includes(port))) ||
        (isHolding && this.#leadsToCutOffServer(edge));
      if (report === undefined) return [];
      // Without a queue, the requests may still wait at a shared socket, so the search continues below its container.
      const maySitAtSocket = isHolding && usesSharedSocket(edge) && areUnusual(report.unixClients);
      if (!isFollowed) return maySitAtSocket ? this.#behindHiddenWaits(edge.subject, true, depth + 1) : [];
      if (wait !== undefined) return this.ofWait(edge.subject, edge.subject, wait, depth);
      // A server whose waits are unknown may be holding requests too, so the search continues below that server.
      // The search also continues below a container, because the rare samples of a container can miss its waits.
      const mayHold = hasUnknownWaits(report) || isContainerUnit(report.unit);
      return mayHold ? this.#behindHiddenWaits(edge.subject, true, depth + 1) : [];
    });
    this.#hidden.set(key, strongestOf(culprits));
    return strongestOf(culprits);
  }

  /** Returns true if all that a service could wait for has been examined, and keeps nobody waiting. */
  #waitsForNobody(id: SubjectId): boolean {
    const report = this.#reportOf(id);
    if (report === undefined || mayWait(report) || unseenPortOf(id, this.#graph, this.#view) !== undefined)
      return false;
    // An attempt to connect to a container that has ended gets no answer, and is not among the called ports.
    const hasEnded = ({ subject }: Need): boolean =>
      isContainerUnit(parseSubject(subject).name) && this.#reportOf(subject)?.state === 'ended';
    if (edgesOf(id, this.#graph).some(hasEnded)) return false;
    if (edgesOf(id, this.#graph).some((edge) => this.#leadsToCutOffServer(edge))) return false;
    const called = (report.calledPorts ?? []).flatMap((port) => calledServers(id, port, this.#graph));
    const isHolding = (server: SubjectId): boolean =>
      server !== id && holdAt(server, this.#reportOf(server)) !== undefined;
    const hasQueue = ({ holds, waits }: ServiceReport): boolean =>
      waits.length === 0 && holds.some(({ port }) => port === unixPort);
    // Two services with queues may wait for each other, and are named together.
    const isBehindQueue = holdAt(id, report)?.port !== unixPort && this.#neighboursOf(id).some(hasQueue);
    return !called.some(isHolding) && !isBehindQueue && !this.#mayWaitBehindSocket(id);
  }

  /**
   * Returns true if an edge leads to a server that has lost the connections to its own server. Such a server may hold a
   * login after a part of its answer, which neither end of the connection shows as a wait.
   */
  #leadsToCutOffServer({ subject, origin, ports }: Need): boolean {
    return origin === 'learned' && ports === undefined && lostServersOf(subject, this.#graph, this.#view).length > 0;
  }

  /**
   * Returns true if a service may wait at the Unix socket of a service that itself waits for an unknown server.
   * The trail then ends at the second service, and neither service is the cause.
   */
  #mayWaitBehindSocket(id: SubjectId): boolean {
    const { node } = parseSubject(id);
    const heldPorts = this.#view
      .record(serviceReportsKind, node)
      ?.flatMap(({ holds }) => holds.map(({ port }) => port));
    return edgesOf(id, this.#graph).some(({ subject, ports }) => {
      const report = ports?.includes(unixPort) === true ? this.#reportOf(subject) : undefined;
      if (report?.unixClients === undefined || report.waits.length === 0) return false;
      const isUnknown = ({ port }: Wait): boolean =>
        heldPorts?.includes(port) !== true && serversAt(node, report.unit, port, this.#graph).length === 0;
      return report.waits.every(isUnknown);
    });
  }

  /** Returns the reports of the other services that share the Unix sockets of a service. */
  #neighboursOf(id: SubjectId): ServiceReport[] {
    const unit = this.#reportOf(id)?.unit;
    if (unit === undefined) return [];
    if (isContainerUnit(unit))
      return edgesOf(id, this.#graph)
        .filter(usesSharedSocket)
        .flatMap(({ subject }) => this.#reportOf(subject) ?? []);
    const reports = this.#view.record(serviceReportsKind, parseSubject(id).node) ?? [];
    return reports.filter((other) => other.unit !== unit && !isContainerUnit(other.unit));
  }

  #reportOf(id: SubjectId): ServiceReport | undefined {
    return reportOf(id, this.#graph, this.#view);
  }

  /** The report of a workload already has the times of this node's clock. */
  #localTime(reporter: SubjectId, timeMs: number): number {
    const { node } = parseSubject(reporter);
    return node === '' ? timeMs : this.#view.localTime(node, timeMs);
  }

  #at(id: SubjectId, depth: number): readonly Culprit[] {
    const known = this.#known.get(id);
    if (known !== undefined || depth > maxDepth) return known ?? [];
    // A cycle ends at this entry.
    this.#known.set(id, []);
    const culprits = strongestOf(this.#search(id, depth));
    this.#known.set(id, culprits);
    return culprits;
  }

  #search(id: SubjectId, depth: number): readonly Culprit[] {
    const report = this.#reportOf(id);
    const edges = edgesOf(id, this.#graph);
    const below = (): Culprit[] => edges.flatMap(({ subject }) => this.#at(subject, depth + 1));
    if (report === undefined) return below();
    // The rules for ports and units report a service that has ended.
    if (report.state === 'ended') return [];
    const sinceMs = this.#localTime(id, report.sinceMs);
    if (report.state === 'frozen') return [{ subject: id, sign: 'frozen', sinceMs }];
    const waitedFor = edges.flatMap(({ subject, state }) => {
      const wait = state === 'waiting' ? report.waits.find(({ port }) => port === portOf(subject)) : undefined;
      return wait === undefined ? [] : this.ofWait(id, subject, wait, depth);
    });
    if (waitedFor.length > 0) return waitedFor;
    const hold = holdAt(id, report);
    const hidden = this.#behindHiddenWaits(id, hold !== undefined, depth);
    if (hidden.length > 0) return hidden;
    const [error] = report.errors;
    const named = edges.filter((edge) => portsOf(edge).some((port) => report.namedPorts.includes(port)));
    if (error !== undefined && named.length > 0)
      return named.flatMap(({ subject }) => {
        const deeper = this.#at(subject, depth + 1);
        return deeper.length > 0 || !this.#isClear(subject)
          ? deeper
          : { subject, sign: 'errors' as const, sinceMs, error, client: id };
      });
    const deeper = below();
    // The errors of a service in which requests wait are only its timeouts.
    if (deeper.length > 0 || report.waits.length > 0 || hold !== undefined) return deeper;
    if (error !== undefined) return [{ subject: id, sign: 'errors', sinceMs, error }];
    return report.unixClients === 'crowded' ? [{ subject: id, sign: 'crowded', sinceMs }] : [];
  }

  /** Returns true if a server cannot be examined, or has been examined and does not point further. */
  #isClear(server: SubjectId): boolean {
    const report = this.#reportOf(server);
    if (report === undefined) return parseSubject(server).type === 'endpoint';
    return report.state === 'running' && !mayWait(report);
  }
}

function isWait({ sign }: Culprit): boolean {
  return sign === 'frozen' || sign === 'waiting';
}

function usesSharedSocket({ subject, ports }: Need): boolean {
  return ports?.includes(unixPort) === true && isContainerUnit(parseSubject(subject).name);
}

function strongestOf(found: readonly Culprit[]): Culprit[] {
  const strongest = signs.find((sign) => found.some((culprit) => culprit.sign === sign));
  const bySubject = new Map(
    found.filter(({ sign }) => sign === strongest).map((culprit) => [culprit.subject, culprit]),
  );
  return [...bySubject.values()].slice(0, maxCulprits);
}

function mayWait(report: ServiceReport): boolean {
  return report.waits.length > 0 || hasUnknownWaits(report);
}
