/**
 * What an incident or a reader costs 24 real nodes, as a multiple of their idle cost. `--program` names the node bundle
 * of another build, such as an earlier release. The steps then run first with the node and the gateway of that build.
 */
import { join } from 'node:path';
import { root } from '../../services/cli/setup.mjs';
import { Crowd } from './crowd/nodes.mjs';
import { runSteps } from './crowd/steps.mjs';

export async function measure({ quick, program }) {
  const before = program === undefined ? null : await measureProgram(program, quick);
  const now = await measureProgram(join(root, 'services/node/dist/bundle.js'), quick);
  const figure = (name, field, unit, atMost) => ({
    name,
    value: now[field],
    unit,
    atMost,
    ...(before !== null && { from: `the other program has ${before[field].toPrecision(3)}` }),
  });
  return [
    figure('CPU of an idle node', 'idlePercent', '% of a core', 1),
    figure('CPU of a node whose gateway has no open page', 'gatewayRatio', 'x idle', 1.1),
    figure('CPU in the minute after a new condition', 'conditionRatio', 'x idle', 1.5),
    figure('CPU in the minute after a single read', 'readRatio', 'x idle', 1.5),
    figure('CPU while a program watches one node', 'watchedRatio', 'x idle', 2),
    figure('age of the values at the watched node, 99th percentile', 'ageSeconds', 's', 2),
    figure('CPU in the minute after a death', 'deathRatio', 'x idle', 1.5),
    figure('from the death until all nodes know it', 'detectionSeconds', 's', 12),
    ...(quick ? [] : [figure('messages for the condition and the death', 'messages', 'messages', 2)]),
    figure('peak memory of a node', 'peakMiB', 'MiB', 100),
  ];
}

async function measureProgram(program, quick) {
  const crowd = await Crowd.start({ program, size: quick ? 3 : 24, pauseMs: quick ? 0 : 1_000 });
  try {
    return await runSteps(crowd, quick);
  } finally {
    await crowd.stop();
  }
}
