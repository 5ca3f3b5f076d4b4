/**
 * The truth about requests: which services fail their clients, when, and because of which defects. This file reads only
 * the made-up machines, and never a Starling node.
 */
import type { Fleet } from './fleet.ts';
import type { Machine } from './machine.ts';
import type { Service } from './service.ts';
import type { Duration } from './time.ts';

/**
 * A broken part: a machine (`db-1`), a service (`db-1/redis`), a file system (`db-1:/srv`), or the path from a machine to
 * a service (`app-1>db-1/redis`).
 */
export type Defect = string;

/** A minimal cut set, as in a fault tree: defects that together make requests fail, and of which none can be left out. */
export type CutSet = readonly Defect[];

export interface Outcome {
  /** The share of requests that fail. */
  readonly share: number;
  readonly cutSets: readonly CutSet[];
}

/** A time in which the requests to a service failed in the same way. */
export interface Harm extends Outcome {
  /** The id of the service, such as `db-1/redis`. */
  readonly service: string;
  readonly fromMs: number;
  toMs: number;
}

export const served: Outcome = { share: 0, cutSets: [] };

export function idOf({ machine, spec }: Service): string {
  return `${machine.name}/${spec.name}`;
}

/** Records the outcome of the requests to every service of a fleet. */
export class Visitors {
  readonly harms: Harm[] = [];
  #ongoing = new Map<string, Harm>();

  /** @param outcomesOf returns the present outcome of each service, by its id */
  constructor(fleet: Fleet, interval: Duration = '1s', outcomesOf = outcomesOnHosts) {
    fleet.every(interval, () => this.#record(outcomesOf(fleet), fleet.nowMs));
  }

  #record(outcomes: ReadonlyMap<string, Outcome>, nowMs: number): void {
    const previous = this.#ongoing;
    this.#ongoing = new Map();
    for (const harm of previous.values()) harm.toMs = nowMs;
    for (const [id, outcome] of outcomes) {
      if (outcome.share === 0) continue;
      const known = previous.get(id);
      const isSame = known?.share === outcome.share && known.cutSets.join(';') === outcome.cutSets.join(';');
      const harm = isSame ? known : { ...outcome, service: id, fromMs: nowMs, toMs: nowMs };
      if (!isSame) this.harms.push(harm);
      this.#ongoing.set(id, harm);
    }
  }
}

function outcomesOnHosts({ machines }: Fleet): ReadonlyMap<string, Outcome> {
  const services = machines.flatMap((machine) => [...machine.services.values()]);
  return new Map(services.map((service) => [idOf(service), outcomeOf(service)]));
}

/**
 * Returns what happens to requests to a service now. The services in `without` count as stopped, which tells what a stop
 * would do. Services must not call each other in a circle.
 */
export function outcomeOf(service: Service, without: readonly Service[] = []): Outcome {
  const { machine } = service;
  const requestTo = (target: string): Outcome => request(service, target, without);
  const needs = [...service.calls.map(requestTo), ...service.localServers.map((server) => outcomeOf(server, without))];
  if (!machine.isOn) needs.push(failure(machine.name));
  else if (!isAccepting(service, without) || service.isBlocked) needs.push(failure(idOf(service)));
  else if (service.failureShare > 0) needs.push(failure(idOf(service), service.failureShare));
  if (service.lacksSpace) needs.push(failure(`${machine.name}:${service.spec.writesTo}`));
  if (service.fallbacks.length > 0) needs.push(anyOf(service.fallbacks.map(requestTo)));
  if (service.balances.length > 0) {
    // A balancer knows which servers accept requests, but not which servers answer with errors.
    const inRotation = service.balances.filter((target) => isUp(service, target, without)).map(requestTo);
    const share = inRotation.reduce((sum, outcome) => sum + outcome.share, 0) / inRotation.length;
    if (share < 1) needs.push({ share, cutSets: inRotation.flatMap(({ cutSets }) => cutSets) });
    else needs.push(anyOf(service.balances.map(requestTo)));
  }
  return allOf(needs);
}

/** Returns the servers of a fallback list that get requests: the first server that works, and those before it. */
export function fallbacksInUse(client: Service): readonly string[] {
  const index = client.fallbacks.findIndex((target) => request(client, target, []).share === 0);
  return index < 0 ? client.fallbacks : client.fallbacks.slice(0, index + 1);
}

/** Returns the service that is meant to listen at a target such as `db-1:6379`, even if that service is stopped. */
export function serverOf({ machine: client }: Service, target: string): Service | undefined {
  const [host = '', port] = target.split(':');
  const machine = host === 'localhost' ? client : client.network.find(host);
  const candidates = [...(machine?.services.values() ?? [])];
  return machine?.listenerFor(client, Number(port)) ?? candidates.find(({ ports }) => ports.includes(Number(port)));
}

export function request(client: Service, target: string, without: readonly Service[]): Outcome {
  const server = serverOf(client, target);
  if (server === undefined) return failure(target);
  const outcome = outcomeOf(server, without);
  if (!isPathCut(client.machine, server)) return outcome;
  return allOf([outcome, failure(`${client.machine.name}>${idOf(server)}`)]);
}

function isUp(client: Service, target: string, without: readonly Service[]): boolean {
  const server = serverOf(client, target);
  return server !== undefined && isAccepting(server, without) && !isPathCut(client.machine, server);
}

function isAccepting(service: Service, without: readonly Service[]): boolean {
  const { process, isHung, ports, listeners } = service;
  return process !== null && !isHung && listeners.size >= ports.length && !without.includes(service);
}

function isPathCut(client: Machine, { machine, ports: [port = 0] }: Service): boolean {
  return client.isOn && machine.isOn && client.network.roundTrip(client, machine, port).loss === 1;
}

export function failure(defect: Defect, share = 1): Outcome {
  return { share, cutSets: [[defect]] };
}

/** Combines the outcomes of steps that must all succeed. */
export function allOf(outcomes: readonly Outcome[]): Outcome {
  const share = 1 - outcomes.reduce((success, outcome) => success * (1 - outcome.share), 1);
  return share === 0 ? served : { share, cutSets: minimal(outcomes.flatMap(({ cutSets }) => cutSets)) };
}

/** Combines the outcomes of alternatives, of which one must succeed. */
export function anyOf(outcomes: readonly Outcome[]): Outcome {
  const share = outcomes.reduce((failing, outcome) => failing * outcome.share, 1);
  if (share === 0) return served;
  let cutSets: CutSet[] = [[]];
  for (const outcome of outcomes)
    cutSets = cutSets.flatMap((left) => outcome.cutSets.map((right) => [...new Set([...left, ...right])]));
  return { share, cutSets: minimal(cutSets) };
}

function minimal(cutSets: readonly CutSet[]): CutSet[] {
  const kept: CutSet[] = [];
  for (const cutSet of [...cutSets].sort((a, b) => a.length - b.length))
    if (!kept.some((smaller) => smaller.every((defect) => cutSet.includes(defect)))) kept.push(cutSet);
  return kept;
}
