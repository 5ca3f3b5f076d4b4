/** Plays a story in which Starling itself is disturbed, and records what the judges need. */
import type { Fleet } from '../../rig/fleet.ts';
import type { Delivery, WebhookBody } from '../../rig/receivers.ts';
import { type ActName, acts } from './acts.ts';
import { type FinalView, type History, type Moment, momentSeconds, type Report } from './history.ts';
import { limits } from './judge.ts';
import { askedOf, finalViewOf, silenceQuery } from './owner.ts';
import { firstHosts, receivers, secondsOf, World } from './world.ts';

/** All times of a scenario are in seconds, and count from the end of the warm-up. */
export interface Step {
  readonly at: number;
  readonly act: ActName;
  readonly on: string;
  /** When the act is undone or the fault is repaired. The default is never. */
  readonly until?: number;
  /** How far `move-clock` moves the clock. */
  readonly by?: number;
}

export interface Scenario {
  /** The seed of the fleet, which decides the keys of the nodes and the phases of their timers. */
  readonly seed: number;
  /** How many of the first three hosts send notifications. */
  readonly senders: number;
  /** The fixed interval of the nodes' samples. By default, a node measures every 1.5 s after some events. */
  readonly sampleSeconds?: number;
  readonly steps: readonly Step[];
  readonly end: number;
}

export async function play(scenario: Scenario): Promise<History> {
  const world = await World.start(scenario);
  const { fleet, faults, settings } = world;
  const at = (seconds: number, act: () => unknown): unknown => fleet.after(1_000 * (seconds - world.now), act);
  const moments: Moment[] = [];
  const openKeys = new Set<string>();
  const noteOpenKeys = (): void => openKeysOf(fleet).forEach((key) => openKeys.add(key));
  for (let second = momentSeconds; second <= scenario.end; second += momentSeconds)
    at(second, () => moments.push({ ...world.moment(), at: second }));
  for (const step of scenario.steps)
    at(step.at, () => {
      const undo = acts[step.act](world, step);
      if (step.until !== undefined && undo !== undefined) at(step.until, undo);
    });
  at(scenario.end - limits.endSeconds, noteOpenKeys);

  await fleet.api('addSilence', { ...askedOf(firstHosts[0]), query: { ...silenceQuery, reason: 'standing' } });
  settings.push({ at: 0, host: firstHosts[0], type: 'silence', name: 'standing' });
  const errors: string[] = [];
  await fleet.run(1_000 * (scenario.end - world.now)).catch((error: unknown) => errors.push(String(error)));

  noteOpenKeys();
  const reports = fleet.receivers.deliveries.flatMap(reportsIn);
  const views: FinalView[] = [];
  for (const { name } of world.running) views.push(await finalViewOf(fleet, name));
  return { receivers, faults, moments, reports, settings, views, openKeys: [...openKeys], errors, end: scenario.end };
}

function openKeysOf(fleet: Fleet): string[] {
  return fleet.machines.flatMap(({ name, node: { api } }) => {
    if (api === undefined) return [];
    const problems = (api.findings?.incidents() ?? []).flatMap(({ outcome, finding }) =>
      outcome === 'open' ? finding : [],
    );
    return [...fleet.findings(name), ...problems].map(({ key }) => key);
  });
}

function reportsIn({ atMs, sender, host, body }: Delivery): Report[] {
  const { status, findings, missed } = JSON.parse(body) as WebhookBody;
  return [...missed, ...findings].map((finding): Report => {
    const { key, id, cause, name, sentence, note, endNote, durationSeconds } = finding;
    const isBegun = findings.includes(finding) === (status === 'begun');
    const delivery = { at: secondsOf(atMs), receiver: host, sender };
    return {
      ...delivery,
      status: isBegun ? 'begun' : 'ended',
      key,
      id,
      cause,
      name,
      sentence,
      note,
      endNote,
      durationSeconds,
    };
  });
}
