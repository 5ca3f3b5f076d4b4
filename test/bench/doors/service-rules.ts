/** Rules with quantiles and shares, which a real node evaluates on the histogram of a text file. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import { addRequestHistogram } from '../../../services/network/src/snapshots/registry.fixture.ts';
import { timeDoor } from '../doors.mjs';
import { waitFor } from '../scale/network.mjs';
import { loadRulesOff, type RealNode } from '../scale/real-node.mjs';
import { startLoneNode } from './lone-node.ts';

const common = { metric: 'http_request_duration_seconds', over: '30s' };
/** The requests cross both thresholds. */
const firingRules = {
  'slow-requests': { ...common, quantile: 0.99, above: 0.01 },
  'failed-requests': { ...common, share: { status: '5*' }, above: 0.01 },
};
const writeIntervalMs = 5_000;
const requestsOfInterval = 5_000;
const firingTimeoutMs = 180_000;

export async function timeServiceRules(routes: number): Promise<object[]> {
  await using stack = new AsyncDisposableStack();
  const rules = { ...firingRules, ...rulesOfRoutes(routes) };
  const node = await startLoneNode(stack, async (folder) => {
    const settings = { STARLING_RULES: join(folder, 'rules.json'), STARLING_TEXTFILES: join(folder, 'metrics') };
    writeFileSync(settings.STARLING_RULES, JSON.stringify({ ...loadRulesOff, ...rules }));
    await keepWritingHistogram(stack, settings.STARLING_TEXTFILES, routes);
    return settings;
  });
  const doors = [
    {
      name: `${Object.keys(rules).length} rules with quantiles and shares, until two fire,`,
      open: () => waitUntilRulesFire(node),
      awaitsWindow: true,
    },
    { name: 'GET /v1/rules with quantiles and shares', open: () => readRules(node) },
  ];
  return await Array.fromAsync(doors, (door) => timeDoor(door, { node }));
}

/** Every tenth route has a quantile and a share of its own, which stay below their thresholds. */
function rulesOfRoutes(routes: number): object {
  const rules: Record<string, object> = {};
  for (let route = 0; route < routes; route += 10) {
    const ofRoute = { ...common, where: { route: `/api/orders/step-${route}` } };
    rules[`slow-${route}`] = { ...ofRoute, quantile: 0.95, above: 9 };
    rules[`failed-${route}`] = { ...ofRoute, share: { status: '5*' }, above: 0.9 };
  }
  return rules;
}

async function keepWritingHistogram(stack: AsyncDisposableStack, folder: string, routes: number): Promise<void> {
  mkdirSync(folder);
  const registry = new Registry();
  const observe = addRequestHistogram(registry, routes, Math.random);
  const write = async (): Promise<void> => {
    observe(requestsOfInterval);
    writeFileSync(join(folder, 'next'), await registry.metrics());
    renameSync(join(folder, 'next'), join(folder, 'requests.prom'));
  };
  await write();
  stack.use(setInterval(write, writeIntervalMs));
}

async function waitUntilRulesFire(node: RealNode): Promise<void> {
  const haveFired = async (): Promise<true | null> => {
    const answer = JSON.parse(await node.get('/v1/findings')) as { findings: { cause: string }[] } | null;
    const causes = new Set(answer?.findings.map(({ cause }) => cause));
    return Object.keys(firingRules).every((name) => causes.has(name)) || null;
  };
  await waitFor(node, 'both rules fired', haveFired, firingTimeoutMs);
}

async function readRules(node: RealNode): Promise<void> {
  if ((await node.get('/v1/rules')) === null) throw new Error('the node has not listed its rules');
}
