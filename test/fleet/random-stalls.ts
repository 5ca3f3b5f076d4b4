/** A short random story: some nodes of a small fleet keep stalling, and one machine loses its power. */
import { pickMany, seededRandom } from '@starling/gossip';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import { starve } from './rig/starvation.ts';

/** The longest time from a death to its message under stalls of up to 20 s (docs/reference/performance.md). */
export const maxDeathMessageMs = 200_000;
/** The story continues this long after the message, because a late sender could still report a recovery. */
const aftermathMs = 20_000;
const longestStallsMs = [1_500, 3_000, 6_000, 10_000, 20_000];
/** Nobody knows of a death at once, so a message may still call a machine back this long after its death. */
const unnoticedMs = 15_000;
/** These features take no part in the story, and would only cost time. */
const onlyPresence = Object.fromEntries(
  ['CHECKS', 'EXPECTATIONS', 'CONSUMERS', 'PROBES', 'DEPENDENCIES', 'REQUESTS', 'CHANGES'].map((name) => [
    `STARLING_${name}`,
    'false',
  ]),
);

export interface StallOutcome {
  /** The time from the death until the chat had the machine as absent; infinite if the chat never heard of the death. */
  readonly toldAfterMs: number;
  /** The lines that called the machine back after its death. */
  readonly falseReturns: readonly string[];
  /** The lines that called a running machine absent. */
  readonly falseDeaths: readonly string[];
  readonly story: string;
}

export async function playRandomStalls(seed: number): Promise<StallOutcome> {
  const random = seededRandom(seed);
  const between = (min: number, max: number): number => min + Math.floor((max - min + 1) * random());
  const count = random() < 0.8 ? 3 : 4;
  const senders = between(1, 3);
  const fleet = await Fleet.start({
    seed,
    machines: hosts(count, (number) => ({ isSender: number <= senders })),
    settings: onlyPresence,
    warmUp: '10s',
  });
  // The only sender must survive.
  const victim = `host-${between(senders === 1 ? 2 : 1, count)}`;
  // Some victims are rightly called missing first, so that the message about their return is due when they die.
  const frozenMs = random() < 0.25 ? 50_000 : 0;
  fleet.machine(victim).node.pause(frozenMs);
  await fleet.run(frozenMs);
  const thawedAtMs = fleet.nowMs;
  const longestMs = longestStallsMs[between(0, longestStallsMs.length - 1)] ?? 0;
  const starved = pickMany(random, fleet.machines, random() < 0.5 ? count : between(1, count - 1));
  // The stalls have their own generator, so that a seed gives the same stalls with each release.
  for (const machine of starved) starve(machine, { longestMs, seed: between(1, 2 ** 31) });
  await fleet.run(between(5_000, 60_000));

  fleet.machine(victim).cutPower();
  const diedAtMs = fleet.nowMs;
  const toldAtMs = (): number => {
    const claims = claimsOf(fleet).filter(({ machines }) => machines.includes(victim));
    const lastReturn = claims.map(({ isAbsent }) => isAbsent).lastIndexOf(false);
    return claims[lastReturn + 1]?.atMs ?? Number.POSITIVE_INFINITY;
  };
  const isSettled = (): boolean =>
    Number.isFinite(toldAtMs()) &&
    fleet.findings().some(({ cause, isQuiet }) => (cause === 'missing' || cause === 'cut-off') && isQuiet !== true);
  do await fleet.run('10s');
  while (!isSettled() && fleet.nowMs < diedAtMs + maxDeathMessageMs);
  await fleet.run(aftermathMs);

  const isFalse = (machine: string, { isAbsent, atMs }: Claim): boolean => {
    if (machine !== victim) return isAbsent;
    return isAbsent ? atMs > thawedAtMs && atMs < diedAtMs : atMs > diedAtMs + unnoticedMs;
  };
  const falseClaims = claimsOf(fleet).filter((claim) => claim.machines.some((machine) => isFalse(machine, claim)));
  const stalls = `${starved.map(({ name }) => name).join(', ')} of ${count} stall for up to ${longestMs} ms`;
  return {
    toldAfterMs: Math.max(0, toldAtMs() - diedAtMs),
    falseReturns: falseClaims.filter(({ isAbsent }) => !isAbsent).map(({ line }) => line),
    falseDeaths: falseClaims.filter(({ isAbsent }) => isAbsent).map(({ line }) => line),
    story: `Seed ${seed}: ${stalls}, ${senders} send, and ${victim} dies at ${diedAtMs} ms.\n${fleet.describe()}`,
  };
}

/** A line of a message that calls machines absent or back. */
interface Claim {
  readonly atMs: number;
  readonly line: string;
  readonly machines: readonly string[];
  readonly isAbsent: boolean;
}

function claimsOf({ messages }: Fleet): Claim[] {
  return messages.flatMap(({ atMs, text }) =>
    text.split('\n').flatMap((line) => {
      const [, subject = '', state] = /^(.*?) (?:is|are) (missing|unreachable|cut off|back)/.exec(line) ?? [];
      if (state === undefined) return [];
      // A line about several machines counts them first, and names them afterwards.
      const machines = subject.match(/host-\d/g) ?? line.replace(/from host-\d/g, '').match(/host-\d/g) ?? [];
      return { atMs, line, machines, isAbsent: state !== 'back' };
    }),
  );
}
