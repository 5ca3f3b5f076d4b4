/**
 * Lets calm hours pass at almost no cost: all nodes sleep at once, as on suspended machines, while the machines, their
 * jobs and all clocks go on. A test of anything that needs unbroken hours, such as a forecast, must use `fleet.run`.
 */
import type { Fleet } from './fleet.ts';
import { type Duration, toMs } from './time.ts';

/** The nodes stay awake for this time before each sleep, so that the effects of the last act can become findings. */
const settlingMs = toMs('2m');
/** The nodes wake this long before the end of the calm time, so that their views are fresh for the next act. */
const wakingMs = toMs('45s');
/** A node reports a shorter sleep as a stall of an overloaded machine. */
const minSleepMs = toMs('2m') + 1_000;
const maxSleepMs = toMs('4h');

/** Lets the duration pass. The nodes sleep through most of the duration, but never while a node has an alerting finding. */
export async function skipCalmTime(fleet: Fleet, duration: Duration): Promise<void> {
  const endMs = fleet.nowMs + toMs(duration);
  while (fleet.nowMs < endMs) {
    await fleet.run(Math.min(settlingMs, endMs - fleet.nowMs));
    const sleepMs = Math.min(maxSleepMs, endMs - wakingMs - fleet.nowMs);
    if (sleepMs < minSleepMs || hasAlertingFinding(fleet)) continue;
    // `node.pause` would also start the timeouts of the connections, although no peer is awake to miss an answer.
    for (const { node } of fleet.machines)
      if (node.process !== null)
        node.process.pausedUntilMs = Math.max(node.process.pausedUntilMs, fleet.nowMs + sleepMs);
    await fleet.run(sleepMs);
  }
}

function hasAlertingFinding(fleet: Fleet): boolean {
  return fleet.machines.some(
    ({ name }) => fleet.isAnswering(name) && fleet.findings(name).some(({ isQuiet }) => isQuiet !== true),
  );
}
