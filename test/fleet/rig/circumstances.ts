/**
 * Real installations restart, lose machines and have the same fault twice. This file plays any fault under one of these
 * circumstances, which STARLING_TEST_CIRCUMSTANCE selects:
 *
 * - `early`: the fault comes as the nodes start, and must be told. It is repaired, and the story judges its next outage.
 * - `twice`: the fault is repaired and returns. The story judges the second outage, which must not change the first.
 * - `restarted`: all nodes restart just before the fault.
 * - `replaced`: the nodes are replaced one by one before the fault, by nodes with new keys and without stored files.
 * - `stalled`: the senders keep stalling.
 */
import assert from 'node:assert/strict';
import type { MadeUpCluster } from './cluster.js';
import type { Fleet, Message } from './fleet.js';
import { prepareRepair } from './repair.js';
import { starve } from './starvation.js';
import type { Duration } from './time.js';

export const circumstances = ['plain', 'early', 'twice', 'restarted', 'replaced', 'stalled'] as const;

export type Circumstance = (typeof circumstances)[number];

/** The healthy time between two outages of one fault. */
export const pauseMs = 180_000;

/** Returns the circumstance that the environment selects, or else the given circumstance. */
export function chooseCircumstance(usual: Circumstance = 'plain'): Circumstance {
  const name = process.env['STARLING_TEST_CIRCUMSTANCE'] ?? usual;
  const circumstance = circumstances.find((known) => known === name);
  if (circumstance !== undefined) return circumstance;
  throw new Error(`STARLING_TEST_CIRCUMSTANCE is "${name}", but must be one of ${circumstances.join(', ')}.`);
}

export interface NamedFault {
  /** A fleet that has started without a warm-up. */
  readonly fleet: Fleet;
  readonly cluster?: MadeUpCluster;
  /** Lets the healthy fleet run for as long as its nodes need to explain the fault. */
  readonly warmUp: () => Promise<void>;
  readonly plant: () => unknown;
  /** How long each outage lasts. */
  readonly duration: Duration;
}

/** Plays a fault, and resolves to the messages about its last outage. That outage still lasts. */
export async function playFault(fault: NamedFault, circumstance = chooseCircumstance()): Promise<Message[]> {
  const { fleet, cluster, warmUp } = fault;
  const repair = prepareRepair(fleet, cluster);
  if (circumstance !== 'early') await warmUp();
  if (circumstance !== 'early' && circumstance !== 'twice') {
    await disturbNodes(fleet, circumstance);
    await playOutage(fault);
    // A message from before the fault is a mistake that the story must see.
    return fleet.messages;
  }
  const first = await playOutage(fault);
  assert(first.length > 0, `The first outage was not told.\n${fleet.describe()}`);
  repair();
  await fleet.until(() => fleet.messages.at(-1)?.text.includes('Resolved') === true && isWell(fleet), '20m');
  await fleet.run(pauseMs);
  if (circumstance === 'early') await warmUp();
  const past = await listEndedIncidents(fleet);
  const messages = await playOutage(fault);
  await expectUnchanged(fleet, past);
  return messages;
}

/** Does to the nodes what the circumstance does to them before a fault. */
export async function disturbNodes(fleet: Fleet, circumstance: Circumstance): Promise<void> {
  if (circumstance === 'stalled')
    for (const machine of fleet.machines.filter(({ spec }) => spec.isSender)) starve(machine, { isGradual: true });
  if (circumstance === 'restarted')
    for (const { node } of fleet.machines) {
      node.restart();
      await fleet.run('5s');
    }
  if (circumstance === 'replaced')
    for (const { node } of fleet.machines) {
      node.leave();
      await fleet.until(() => node.process === null);
      node.wipe();
      node.start();
      await fleet.run('30s');
    }
}

async function playOutage({ fleet, plant, duration }: NamedFault): Promise<Message[]> {
  const earlierMessages = fleet.messages.length;
  plant();
  await fleet.run(duration);
  fleet.takeTexts();
  return fleet.messages.slice(earlierMessages);
}

function isWell(fleet: Fleet): boolean {
  return fleet.findings().every(({ isQuiet }) => isQuiet === true);
}

/** What an ended incident must keep: one line for each of its members, by the id of the incident. */
type Incidents = Map<string, string[]>;

async function listIncidents(fleet: Fleet, from: string): Promise<Incidents> {
  const { incidents } = await fleet.api('listIncidents', { from, isHealthCheck: true });
  const linesById: Incidents = new Map();
  for (const { id, incidentId = id, title, start, end } of incidents)
    linesById.set(incidentId, [...(linesById.get(incidentId) ?? []), `${title}, ${start} to ${end ?? 'now'}`].sort());
  return linesById;
}

/** Resolves to the ended incidents by the name of their node. */
async function listEndedIncidents(fleet: Fleet): Promise<Map<string, Incidents>> {
  const byNode = new Map<string, Incidents>();
  for (const { name } of fleet.machines) {
    const incidents = [...(await listIncidents(fleet, name))];
    byNode.set(name, new Map(incidents.filter(([, lines]) => !lines.some((line) => line.endsWith(' to now')))));
  }
  return byNode;
}

async function expectUnchanged(fleet: Fleet, past: ReadonlyMap<string, Incidents>): Promise<void> {
  for (const [name, ended] of past) {
    if (!fleet.isAnswering(name)) continue;
    const present = await listIncidents(fleet, name);
    for (const [id, lines] of ended) {
      const change = ['Before:', ...lines, 'Now:', ...(present.get(id) ?? [])].join('\n');
      assert.deepEqual(present.get(id), lines, `An ended incident of ${name} has changed.\n${change}`);
    }
  }
}
