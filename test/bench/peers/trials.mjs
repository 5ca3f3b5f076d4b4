/**
 * What is measured. A trial gets one running group for each contender, and returns each group's values by quantity.
 * The groups take turns where they would compete for the CPU, and otherwise run at the same time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { median, medianValues } from '../comparison.ts';
import { nameOf } from './group.mjs';
import { searchRate } from './rate-search.ts';

const deadlineMs = 1_000;
const minShareInTime = 0.99;
const steadyDeliveriesPerSecond = 960;

const sum = (values) => values.reduce((total, value) => total + value, 0);

/** Lets the groups take turns for some rounds. Returns the medians of each group. `measure` also gets its last values. */
async function alternate(groups, rounds, measure) {
  const results = groups.map(() => []);
  for (let round = 0; round < rounds; round++)
    for (const [i, group] of groups.entries()) results[i].push(await measure(group, results[i].at(-1)));
  return results.map(medianValues);
}

/** Every member sends at the same rate. Returns the deliveries, the share of the offered ones in time, and the costs. */
async function offer(group, { deliveriesPerSecond, ...load }) {
  const count = group.members.length;
  await group.beginRound();
  const before = group.usage();
  const intervalMs = (1_000 * count * (count - 1)) / deliveriesPerSecond;
  const offered = (count - 1) * sum(await group.askAll('sendSteadily', { intervalMs, ...load }));
  await sleep(deadlineMs);
  const usage = group.usageSince(before);
  const delaysMs = await group.delaysMs();
  const shareInTime = delaysMs.filter((delayMs) => delayMs <= deadlineMs).length / offered;
  return { ...usage, deliveries: delaysMs.length, offered, shareInTime, delaysMs };
}

/** Waits until an overloaded group has delivered its backlog. */
async function drain(group) {
  for (let before = -1, received = 0; received !== before; received = sum(await group.askAll('received'))) {
    before = received;
    await sleep(deadlineMs);
  }
}

/** The delay until the last member has the message. The first messages warm the code up, and do not count. */
async function lone(groups, { bytes, quick }) {
  const [warmUps, rounds] = quick ? [0, 1] : [8, 41];
  const lastMs = groups.map(() => []);
  for (let round = -warmUps; round < rounds; round++)
    for (const [i, group] of groups.entries()) {
      const count = group.members.length;
      await group.beginRound();
      await sleep(50);
      await group.ask((round + warmUps) % count, 'sendOne', bytes);
      let delaysMs = [];
      for (let waits = 0; waits < 20 && delaysMs.length < count - 1; waits++) {
        await sleep(150);
        delaysMs = await group.delaysMs();
      }
      if (round >= 0) lastMs[i].push(delaysMs.length < count - 1 ? Number.POSITIVE_INFINITY : Math.max(...delaysMs));
    }
  return lastMs.map((values) => ({ delay: median(values) }));
}

/** The first round searches in wide steps, and each later round begins at the group's last result. */
function rate(groups, { bytes, quick, rounds }) {
  return alternate(groups, rounds, async (group, last) => {
    const isSustained = async (deliveriesPerSecond) => {
      const { shareInTime } = await offer(group, { deliveriesPerSecond, bytes, durationMs: quick ? 500 : 4_000 });
      if (shareInTime < minShareInTime) await drain(group);
      return shareInTime >= minShareInTime;
    };
    const start = steadyDeliveriesPerSecond;
    if (quick) return { rate: await searchRate(isSustained, { start, factor: 2, max: start }) };
    if (last?.rate > 0) return { rate: await searchRate(isSustained, { start: last.rate, factor: 1.2 }) };
    // This offer warms the code up.
    await isSustained(start);
    return { rate: await searchRate(isSustained, { start: 4 * start, factor: 2 }) };
  });
}

async function cpu(groups, { bytes, quick, rounds }) {
  const load = { deliveriesPerSecond: steadyDeliveriesPerSecond, bytes };
  // These offers warm the code up.
  for (const group of groups) await offer(group, { ...load, durationMs: quick ? 0 : 10_000 });
  return alternate(groups, rounds, async (group) => {
    const { cpuMs, deliveries, offered, delaysMs } = await offer(group, { ...load, durationMs: quick ? 500 : 10_000 });
    return { cpu: cpuMs / deliveries, delay: median(delaysMs), delivered: deliveries / offered };
  });
}

/** Each member keeps 32 values that total 8 kB. One value has 8 bytes, and changes every 1.2 s. */
function change(groups, { quick }) {
  const measureGroup = async (group) => {
    const count = group.members.length;
    await group.askAll('keepValues', { count: 31, bytes: 264, smallBytes: 8 });
    await sleep(quick ? 1_000 : 4_000);
    const load = { deliveriesPerSecond: (count * (count - 1)) / 1.2, bytes: 8, isChange: true };
    const { bytes, deliveries, offered } = await offer(group, { ...load, durationMs: quick ? 1_200 : 18_000 });
    return { bytes: bytes / deliveries, delivered: deliveries / offered };
  };
  return Promise.all(groups.map(measureGroup));
}

/** The median time from SIGKILL until every other member lists the victim as failed. Each victim then starts again. */
function death(groups, { quick }) {
  const measureGroup = async (group) => {
    const indexes = [...group.members.keys()];
    const timesMs = [];
    for (let round = 0; round < (quick ? 1 : 7); round++) {
      const victim = (indexes.length - 1 + round) % indexes.length;
      await group.askAll('awaitState', { names: indexes.map(nameOf), state: 'alive' });
      // The random part keeps the kills out of step with the contenders' timers.
      await sleep(quick ? 0 : 3_000 + 2_500 * Math.random());
      const killedAtMs = performance.now();
      await group.kill(victim);
      const failure = { names: [nameOf(victim)], state: 'failed' };
      await Promise.all(indexes.map((index) => index === victim || group.ask(index, 'awaitState', failure)));
      timesMs.push(performance.now() - killedAtMs);
      await group.startMember(victim);
    }
    return { time: median(timesMs) / 1_000 };
  };
  return Promise.all(groups.map(measureGroup));
}

async function rest(groups, { quick }) {
  const durationMs = quick ? 3_000 : 60_000;
  await sleep(quick ? 0 : 35_000);
  const before = groups.map((group) => group.usage());
  await sleep(durationMs);
  return groups.map((group, i) => {
    const { cpuMs, bytes } = group.usageSince(before[i]);
    const memberMs = group.members.length * durationMs;
    return { cpu: (100 * cpuMs) / memberMs, bytes: (1_000 * bytes) / memberMs };
  });
}

export const trials = { rate, cpu, lone, change, death, rest };
