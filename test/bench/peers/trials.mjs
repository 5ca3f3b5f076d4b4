/**
 * What is measured. A trial gets one running group for each contender, and returns each group's values by quantity.
 * The groups take turns where they would compete for the CPU, and otherwise run at the same time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { quantile } from '../fleet.mjs';
import { nameOf } from './group.mjs';

const deadlineMs = 1_000;
const minShareInTime = 0.99;
const steadyDeliveriesPerSecond = 960;
/** Far above what any contender reaches. It ends the search for the highest rate. */
const maxDeliveriesPerSecond = 1_000_000;

const sum = (values) => values.reduce((total, value) => total + value, 0);
const median = (values) =>
  quantile(
    values.toSorted((a, b) => a - b),
    0.5,
  );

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
  return { ...usage, deliveries: delaysMs.length, offered, shareInTime };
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

/** Doubles the rate until too few messages arrive in time, and then halves the remaining range three times. */
async function rate(groups, { bytes, quick }) {
  const results = [];
  for (const group of groups) {
    const isSustained = async (deliveriesPerSecond) => {
      const { shareInTime } = await offer(group, { deliveriesPerSecond, bytes, durationMs: quick ? 500 : 4_000 });
      if (shareInTime < minShareInTime) await drain(group);
      return shareInTime >= minShareInTime;
    };
    // This round warms the code up.
    await isSustained(steadyDeliveriesPerSecond);
    let low = 0;
    let high = steadyDeliveriesPerSecond;
    const limit = quick ? high : maxDeliveriesPerSecond;
    for (; high <= limit && (await isSustained(high)); high *= 2) low = high;
    for (let step = 0; step < (quick ? 0 : 3); step++) {
      const middle = (low + high) / 2;
      if (await isSustained(middle)) low = middle;
      else high = middle;
    }
    results.push({ rate: low });
  }
  return results;
}

async function cpu(groups, { bytes, quick }) {
  const load = { deliveriesPerSecond: steadyDeliveriesPerSecond, bytes };
  const results = [];
  for (const group of groups) {
    // This round warms the code up.
    await offer(group, { ...load, durationMs: quick ? 0 : 10_000 });
    const { cpuMs, deliveries, offered } = await offer(group, { ...load, durationMs: quick ? 500 : 15_000 });
    results.push({ cpu: cpuMs / deliveries, delivered: deliveries / offered });
  }
  return results;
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
