/** When the played machines publish. They follow the protocol (PROTOCOL 8.1 and 8.18 to 8.21). */
import { limits, paceOfScrapes } from '@starling/gossip';
import { scrapeIntervalMs } from '../idle/prometheus.mjs';

/** The bundles of one second arrive within this time, because their routes have different lengths. */
const waveMs = 300;

/**
 * @typedef {object} Pace
 * @property {number} intervalMs The time between two samples of a machine.
 * @property {number} slowIntervalMs The time between two slow samples of a machine.
 * @property {number} roundMs The machines publish in groups on the full seconds of this first part of the interval.
 */

/**
 * Returns the pace of machines with steady values that nobody reads, and their pace while Prometheus scrapes every
 * node and the whole network.
 * @param {number} members
 * @returns {{ atRest: Pace, awake: Pace, scraped: Pace, announcedMs: number }} `announcedMs` is the pace that a scraped
 *   node asks for.
 */
export function pacesOf(members) {
  const { atRest, awake } = unscrapedPacesOf(members);
  const announcedMs = paceOfScrapes(scrapeIntervalMs);
  const intervalMs = Math.max(awake.intervalMs, Math.min(announcedMs, atRest.intervalMs));
  return { atRest, awake, scraped: { ...awake, intervalMs }, announcedMs };
}

function unscrapedPacesOf(members) {
  const { calmIntervalMs, idleIntervalMs, maxMeasurementIntervalMs } = limits;
  const roundMs = Math.max(1_000, (1_000 * members) / limits.maxSamplesPerSecond);
  if (members <= limits.maxIdleMembers)
    return {
      atRest: { intervalMs: calmIntervalMs, slowIntervalMs: idleIntervalMs, roundMs },
      awake: { intervalMs: idleIntervalMs, slowIntervalMs: idleIntervalMs, roundMs },
    };
  const awake = { intervalMs: roundMs, slowIntervalMs: 10 * Math.min(roundMs, maxMeasurementIntervalMs), roundMs };
  const rests = members <= limits.maxRestingMembers;
  return { atRest: rests ? { ...awake, intervalMs: calmIntervalMs } : awake, awake };
}

/**
 * Returns the time of a machine's latest turn to publish.
 * @param {Pace} pace
 * @param {number} place The machine's place among all machines, from 0 to 1.
 * @param {number} nowMs
 */
export function lastTurnMs({ intervalMs, roundMs }, place, nowMs) {
  const seconds = (place * roundMs) / 1_000;
  const offsetMs = Math.round(1_000 * Math.floor(seconds) + (seconds % 1) * waveMs);
  return offsetMs + intervalMs * Math.floor((nowMs - offsetMs) / intervalMs);
}
