/**
 * The contract of every part that learns what is usual: waits, log lines, shares of bad answers, answers of probes, response
 * times, round trips and refused connections. learning.test.ts, at the top of the features, tests all these parts alike.
 *
 * 1. Harm is not learned while its symptom is open. A part may accept the harm after `acceptedAfterMs`.
 * 2. Without a past, a plainly bad value is reported, and is not learned.
 * 3. A part that has started during harm finds the next harm as soon as a settled part does.
 * 4. Harm that returns is a new episode with its own start.
 */

/** Harm that has lasted this long becomes the usual state. */
export const acceptedAfterMs = 86_400_000;

/**
 * The first values of a part may come from a fault that nobody has noticed. So for this time after its start, a part
 * replaces its baseline as soon as it sees far better values.
 */
export const provisionalMs = 3_600_000;
