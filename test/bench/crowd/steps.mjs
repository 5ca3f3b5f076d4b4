/** The situations of `../crowd.mjs`, one after the other. Each begins in an idle network. */
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf } from './nodes.mjs';

const patienceMs = 240_000;
const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;

export async function runSteps(crowd, quick) {
  const { nodes } = crowd;
  // A node may sleep for up to 500 ms, and no ratio can be computed from a window without CPU time.
  const windowMs = quick ? 750 : 60_000;
  const last = nodes.length - 1;
  const metricOf = async (node, ...series) => (await node.scrape())(...series);
  const untilIdle = () =>
    quick ||
    until('idle mode', async () => (await metricOf(nodes[1], 'starling_sample_interval_seconds')) === 15, 5_000);
  /** Resolves with the share of a core that each node has used, in percent. */
  const observe = async (some = nodes) => {
    const before = some.map(cpuMsOf);
    await sleep(windowMs);
    return some.map((node, i) => (100 * (cpuMsOf(node) - before[i])) / windowMs);
  };

  await until('all nodes', async () => (await metricOf(nodes[last], 'starling_members', 'alive')) === nodes.length);
  await crowd.startGateway(last);
  // V8 compiles and collects in the first minutes what the start has left.
  await sleep(3 * windowMs);
  await untilIdle();
  const withGateway = await observe();
  await crowd.stopGateway();
  const idle = await observe();
  const share = (percents) => percents[last] / mean(percents.slice(0, last));

  await nodes[0].get('/v1/nodes');
  const read = await observe();
  await untilIdle();

  const messagesBefore = crowd.messages.length;
  crowd.raiseCondition(last - 1);
  // An idle node reads its text files every 15 s.
  await sleep(windowMs / 8);
  const condition = await observe();
  await untilIdle();

  const watcher = new Watcher(nodes[0]);
  await sleep(windowMs / 15);
  watcher.agesSeconds.length = 0;
  const watched = await observe();
  const agesSeconds = await watcher.stop();
  await sleep(windowMs / 2);
  await untilIdle();

  const peakMiB = Math.max(...nodes.map((node) => node.usage().peakMiB));
  const living = nodes.slice(0, last);
  const diedAtMs = Date.now();
  process.kill(nodes[last].pid, 'SIGKILL');
  const death = await observe(living);
  const knownAtMs = [];
  for (const node of living) knownAtMs.push(await failureTimeAt(node, `node-${last}`));
  return {
    idlePercent: mean(idle),
    gatewayRatio: share(withGateway) / share(idle),
    readRatio: mean(read) / mean(idle),
    conditionRatio: mean(condition) / mean(idle),
    watchedRatio: mean(watched) / mean(idle),
    ageSeconds: agesSeconds.sort((a, b) => a - b)[Math.floor(0.99 * agesSeconds.length)],
    deathRatio: mean(death) / mean(idle.slice(0, last)),
    detectionSeconds: (Math.max(...knownAtMs) - diedAtMs) / 1_000,
    messages: crowd.messages.length - messagesBefore,
    peakMiB: Math.max(peakMiB, ...living.map((node) => node.usage().peakMiB)),
  };
}

/** A program that reads all values from one node about every two seconds. */
class Watcher {
  /** The age of each node's values in each answer. */
  agesSeconds = [];
  #isStopped = false;
  #running;

  constructor(node) {
    this.#running = this.#run(node);
  }

  async #run(node) {
    for (let isLast = false; !isLast; await sleep(isLast ? 0 : 2_000)) {
      isLast = this.#isStopped;
      // A saturated machine may fail to answer.
      const { nodes = [] } = JSON.parse((await node.get('/v1/nodes', { isKeptAlive: true })) ?? '{}');
      this.agesSeconds.push(...nodes.map(({ ageSeconds }) => ageSeconds));
    }
  }

  async stop() {
    this.#isStopped = true;
    await this.#running;
    return this.agesSeconds;
  }
}

/** Resolves with the Unix time at which a node has declared the named node failed. */
async function failureTimeAt(node, name) {
  let atMs;
  await until(`the failure of ${name}`, async () => {
    const answer = await node.get('/v1/nodes');
    if (answer === null) return false;
    const { asOf, nodes } = JSON.parse(answer);
    const { state, stateSinceSeconds } = nodes.find((member) => member.name === name);
    atMs = Date.parse(asOf.time) - 1_000 * stateSinceSeconds;
    return state === 'failed';
  });
  return atMs;
}

async function until(what, isReached, pauseMs = 500) {
  for (const deadlineMs = performance.now() + patienceMs; !(await isReached()); await sleep(pauseMs))
    if (performance.now() > deadlineMs) throw new Error(`${patienceMs / 1_000} s passed while waiting for ${what}`);
}
