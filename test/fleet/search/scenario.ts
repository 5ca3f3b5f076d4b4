/** A scenario is plain data, so that it can be generated, shrunk, printed and pasted into a test. */
import { type Circumstance, disturbNodes } from '../rig/circumstances.ts';
import { EndedIncidents } from '../rig/ended-incidents.ts';
import { Fleet, type FleetSpec, type Message } from '../rig/fleet.ts';
import { differingPasts } from '../rig/pasts.ts';
import { type Defect, type Harm, idOf, outcomeOf, Visitors } from '../rig/visitors.ts';
import { type Act, type ActName, acts, serviceOf } from './acts.ts';
import { Beliefs } from './beliefs.ts';
import { underCircumstance } from './circumstances.ts';
import { startCluster } from './cluster/start.ts';
import { outcomesInCluster } from './cluster/truth.ts';
import { Browsing } from './partial/browsing.ts';
import { falseFigures } from './partial/figures.ts';
import { routerOf } from './partial/pages.ts';
import { lastingDisagreements } from './surfaces.ts';
import { fleetSpecOf, hostOf, type Part, type System, systemOf } from './system.ts';

/** All times of a scenario are in seconds, and count from the end of the warm-up. */
export interface Step {
  readonly at: number;
  readonly act: ActName;
  readonly on: string;
  /** When the act is undone or the fault is repaired. The default is never. */
  readonly until?: number;
}

export interface Scenario {
  /** The seed of the fleet, which decides the keys of the nodes and the phases of their timers. */
  readonly seed: number;
  readonly parts: readonly Part[];
  readonly steps: readonly Step[];
  readonly end: number;
  /** The number of machines that send notifications. The default is 2. */
  readonly senders?: number;
  /** The default is `plain`. */
  readonly circumstance?: Circumstance;
}

/** A step that took place. */
export interface Deed {
  readonly step: Step;
  readonly role: Act['role'];
  readonly defects: readonly Defect[];
  readonly fromMs: number;
  readonly toMs: number;
}

/** A run has the harm that really occurred, and the messages that the chat received. All times are on the fleet's clock. */
export interface Run {
  readonly system: System;
  readonly deeds: readonly Deed[];
  readonly harms: readonly Harm[];
  /** The time of each harmed request to the shop. Present if visitors browse through a router that counts them. */
  readonly harmedAtMs?: readonly number[];
  readonly messages: readonly Message[];
  /** What a program or a pager wrongly believed for too long. */
  readonly falseBeliefs?: readonly string[];
  /** The findings that sent no message for longer than their reason allows. */
  readonly longWaits?: readonly string[];
  /** The incidents that have changed after their end. */
  readonly changedIncidents?: readonly string[];
  /** Where a node told another past than its peers at the end. */
  readonly differingPasts?: readonly string[];
  /** Where the routes, the metrics and the messages contradicted each other or the true figures at the end. */
  readonly disagreements?: readonly string[];
  readonly startMs: number;
  readonly endMs: number;
}

export interface PlayOptions extends Pick<FleetSpec, 'adapt'> {
  readonly onWarmedUp?: () => unknown;
}

/** After an act has ended, its target needs this time to work again. */
const recoveryMs = 30_000;

/** The nodes need this time to learn the edges. */
const warmUp = '4m';

async function startFleet(
  { seed, parts, senders, circumstance = 'plain' }: Scenario,
  system: System,
  adapt: PlayOptions['adapt'],
): Promise<Fleet> {
  const fleet = await (parts.includes('kubernetes')
    ? startCluster(system, seed, adapt)
    : Fleet.start({ ...fleetSpecOf(system, seed, senders), adapt }));
  if (circumstance !== 'early') await fleet.run(warmUp);
  // The restarts of a scenario are among its steps.
  if (circumstance !== 'restarted') await disturbNodes(fleet, circumstance);
  return fleet;
}

export async function play(scenario: Scenario, { adapt, onWarmedUp }: PlayOptions = {}): Promise<Run> {
  const { parts, steps, end, senders } = underCircumstance(scenario);
  const system = systemOf(parts);
  const isCluster = parts.includes('kubernetes');
  const fleet = await startFleet(scenario, system, adapt);
  onWarmedUp?.();
  const startMs = fleet.nowMs;
  const browsing = routerOf(parts) === undefined ? undefined : Browsing.of(fleet);
  const { harms } = new Visitors(fleet, '2s', isCluster ? outcomesInCluster : browsing?.outcomes.bind(browsing));
  const beliefs = new Beliefs(fleet);
  const { changes: changedIncidents } = new EndedIncidents(fleet);
  const deeds: Deed[] = [];
  for (const step of steps)
    fleet.after(step.at * 1_000, () => {
      const act: Act = acts[step.act];
      const defects = act.touches?.(step.on, system) ?? [step.on];
      const toMs = startMs + (step.until ?? end) * 1_000;
      // Nobody can be told while the machine of the only sender is off, so the judge must take that for a mishap.
      const role =
        senders === 1 && step.act === 'power-cut' && fleet.machine(step.on).spec.isSender ? 'mishap' : act.role;
      const deed = { step, role, defects, fromMs: fleet.nowMs, toMs };
      if (!isPossible(deed, deeds, fleet) || (act.role === 'ordinary' && !isSafe(deed, system, fleet))) return;
      deeds.push(deed);
      const undo = act.begin(fleet, step.on, system);
      if (step.until !== undefined && undo !== undefined) fleet.after(toMs - fleet.nowMs, undo);
    });
  await fleet.run(end * 1_000);
  const truth = structuredClone({ harms, ...(browsing !== undefined && { harmedAtMs: browsing.harmedAtMs }) });
  if (scenario.circumstance === 'stalled') deeds.unshift(...stallsOfSenders(fleet, startMs));
  const run = { system, deeds, ...truth, changedIncidents, messages: fleet.messages, startMs, endMs: fleet.nowMs };
  const longWaits = [...beliefs.waits.errors];
  const falseBeliefs = [...beliefs.errors];
  const figures = browsing === undefined ? [] : await falseFigures(fleet, browsing.visits);
  const disagreements = [...figures, ...(await lastingDisagreements(fleet))];
  return { ...run, falseBeliefs, longWaits, disagreements, differingPasts: await differingPasts(fleet) };
}

/** Returns the stalls of the circumstance `stalled` as faults, because a warning about an overloaded sender is then true. */
function stallsOfSenders({ machines, nowMs }: Fleet, startMs: number): Deed[] {
  return machines
    .filter(({ spec }) => spec.isSender)
    .map(({ name }) => ({
      step: { at: 0, act: 'starve', on: name },
      role: 'fault',
      defects: [`${name}:node`],
      fromMs: startMs,
      toMs: nowMs,
    }));
}

/** A step is left out if its machine is off, or if another step is using its target. One sender always stays on. */
function isPossible({ step, defects }: Deed, deeds: readonly Deed[], fleet: Fleet): boolean {
  const taken = deeds.filter(({ toMs }) => toMs + recoveryMs > fleet.nowMs).flatMap((deed) => deed.defects);
  const isMachine = (id: string): boolean => fleet.network.machines.has(id);
  if (step.act.includes('sender') && fleet.machine(step.on).node.api === undefined) return false;
  if (step.on === 'all' || step.act === 'acknowledge') return true;
  if (taken.includes(hostOf(step.on)) || defects.some((defect) => taken.includes(defect))) return false;
  if (step.act === 'reboot' && taken.some((defect) => hostOf(defect) === step.on)) return false;
  return !defects.some(isMachine) || !taken.some(isMachine);
}

/** A careful operator takes nothing out of service that visitors need at that moment, and restarts nothing that is stopped. */
function isSafe({ step, defects }: Deed, { entrances, parts }: System, fleet: Fleet): boolean {
  // Kubernetes itself replaces the pods that ordinary work removes.
  if (defects.length === 0 || parts.includes('kubernetes')) return true;
  if (step.on.includes('/') && serviceOf(fleet, step.on).process === null) return false;
  const services = fleet.machines.flatMap((machine) => [...machine.services.values()]);
  const without = services.filter((service) => idOf(service) === step.on || service.machine.name === step.on);
  return entrances.every((id) => outcomeOf(serviceOf(fleet, id), without).share === 0);
}
