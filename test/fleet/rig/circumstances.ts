/**
 * Real installations restart, lose machines and have the same fault twice. This file plays any fault under one of these
 * circumstances, which STARLING_TEST_CIRCUMSTANCE selects:
 *
 * - `early`: the fault comes as the nodes start, and must be told. It is repaired, and the story judges its next outage.
 * - `twice`: the fault is repaired and returns. The story judges the second outage, which must not change the first.
 * - `restarted`: all nodes restart just before the fault, and again while the fault lasts.
 * - `replaced`: the nodes are replaced one by one before the fault, by nodes with new keys and without stored files.
 * - `stalled`: the senders keep stalling.
 */
import assert from 'node:assert/strict';
import type { MadeUpCluster } from './cluster.ts';
import { EndedIncidents } from './ended-incidents.ts';
import type { Fleet, Message } from './fleet.ts';
import { prepareRepair } from './repair.ts';
import { starve } from './starvation.ts';
import type { Duration } from './time.ts';

export const circumstances = ['plain', 'early', 'twice', 'restarted', 'replaced', 'stalled'] as const;

export type Circumstance = (typeof circumstances)[number];

/** The healthy time between two outages of one fault. */
export const pauseMs = 180_000;

/** Every named fault has been told after this time, so the second restart must add no message. */
const restartAfter = '3m';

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
  /** The healthy time between two outages. The default is `pauseMs`. */
  readonly pause?: Duration;
}

/** Plays a fault, and resolves to the messages about its last outage. That outage still lasts. */
export async function playFault(fault: NamedFault, circumstance = chooseCircumstance()): Promise<Message[]> {
  const { fleet, cluster, warmUp } = fault;
  const repair = prepareRepair(fleet, cluster);
  if (circumstance !== 'early') await warmUp();
  if (circumstance !== 'early' && circumstance !== 'twice') {
    await disturbNodes(fleet, circumstance);
    await playOutage(circumstance === 'restarted' ? { ...fault, duration: restartAfter } : fault);
    if (circumstance === 'restarted') {
      await disturbNodes(fleet, circumstance);
      await fleet.run('1m');
      fleet.takeTexts();
    }
    // A message from before the fault is a mistake that the story must see.
    return fleet.messages;
  }
  const { changes } = new EndedIncidents(fleet);
  const first = await playOutage(fault);
  assert(first.length > 0, `The first outage was not told.\n${fleet.describe()}`);
  repair();
  await fleet.until(() => fleet.messages.at(-1)?.text.includes('Resolved') === true && isWell(fleet), '20m');
  await fleet.run(fault.pause ?? pauseMs);
  if (circumstance === 'early') await warmUp();
  const messages = await playOutage(fault);
  assert.equal(changes.join('\n'), '');
  return messages;
}

/** Does to the nodes what the circumstance does to them before a fault. */
export async function disturbNodes(fleet: Fleet, circumstance: Circumstance): Promise<void> {
  if (circumstance === 'stalled')
    for (const machine of fleet.machines.filter(({ spec }) => spec.isSender)) starve(machine, { isGradual: true });
  if (circumstance === 'restarted')
    for (const { node } of fleet.machines.filter(({ isOn }) => isOn)) {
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
