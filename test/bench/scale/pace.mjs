/** When the played machines publish. They follow the rules of the measured program (PROTOCOL 8.1, 8.18 and 8.20). */
import { limits, protocolCapabilities } from '@starling/gossip';

/** The bundles of one second arrive within this time, because their routes have different lengths. */
const waveMs = 300;

/**
 * @typedef {object} Pace
 * @property {number} intervalMs The time between two samples of a machine.
 * @property {number} slowIntervalMs The time between two slow samples of a machine.
 * @property {number | null} roundMs The machines publish in groups on the full seconds of this first part of the
 *   interval. With null, each machine publishes at a moment of its own.
 */

/**
 * Returns the pace of machines with steady values that nobody reads, and their pace while Prometheus scrapes every
 * node and the whole network.
 * @param {number} members
 * @param {import('@starling/gossip').Capabilities} capabilities
 * @returns {{ atRest: Pace, scraped: Pace }}
 */
export function pacesOf(members, capabilities) {
  const { calmIntervalMs, idleIntervalMs, maxMeasurementIntervalMs } = limits;
  const roundMs = Math.max(1_000, (1_000 * members) / limits.maxSamplesPerSecond);
  // Releases up to 0.7.0 lack this capability, and they also publish a sample at the moment of each scrape.
  const canRest = capabilities.names.includes(protocolCapabilities.rests);
  if (members <= limits.maxIdleMembers)
    return {
      atRest: { intervalMs: calmIntervalMs, slowIntervalMs: idleIntervalMs, roundMs },
      scraped: { intervalMs: idleIntervalMs, slowIntervalMs: idleIntervalMs, roundMs: canRest ? roundMs : null },
    };
  const awake = { intervalMs: roundMs, slowIntervalMs: 10 * Math.min(roundMs, maxMeasurementIntervalMs), roundMs };
  const rests = canRest && members <= limits.maxRestingMembers;
  return { atRest: rests ? { ...awake, intervalMs: calmIntervalMs } : awake, scraped: awake };
}

/**
 * Returns the time of a machine's latest turn to publish.
 * @param {Pace} pace
 * @param {number} place The machine's place among all machines, from 0 to 1.
 * @param {number} nowMs
 */
export function lastTurnMs({ intervalMs, roundMs }, place, nowMs) {
  const seconds = (place * (roundMs ?? intervalMs)) / 1_000;
  const offsetMs = Math.round(1_000 * Math.floor(seconds) + (seconds % 1) * (roundMs === null ? 1_000 : waveMs));
  return offsetMs + intervalMs * Math.floor((nowMs - offsetMs) / intervalMs);
}
