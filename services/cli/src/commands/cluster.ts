import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { readSampleInterval } from '@starling/runtime';
import { maxInitialNodes, runCluster } from '../cluster/run-cluster.js';
import { defineCommand } from '../command.js';
import { readPolicyFile } from '../policy/policy-file.js';
import { UsageError } from '../usage.js';

export const cluster = defineCommand({
  name: 'cluster',
  group: 'Local cluster',
  summary: 'run nodes and the page on this machine until Ctrl+C',
  details:
    'The cluster keeps its files in .starling in the current folder. Other commands find it when they run in the same folder.',
  examples: ['cluster --nodes 20 --ratio 0.2 --port 9000'],
  flags: {
    nodes: { value: 'count', default: '10', help: `the number of nodes, at most ${maxInitialNodes}` },
    ratio: { value: 'share', default: '0.3', help: 'the share of the other nodes to which each node connects' },
    port: { value: 'port', default: '8080', help: 'the port of the page' },
    seed: { value: 'number', default: '1', help: 'determines which nodes each node contacts first' },
    'sample-interval': { value: 'duration', default: '1s', help: 'how often each node measures itself' },
    rules: { value: 'file', help: 'STARLING_RULES of all nodes' },
    policy: { value: 'file', help: 'rules and checks of all nodes; changes of the file take effect within seconds' },
    demo: { help: 'also run a small web service "shop" with a check, unless --policy is given' },
    notify: { value: 'address', list: true, help: 'STARLING_NOTIFY of all nodes' },
  },
  async run({
    nodes,
    ratio,
    port,
    seed,
    'sample-interval': sampleInterval,
    rules,
    policy,
    demo,
    notify = '',
  }): Promise<number> {
    if (!(Number(ratio) > 0 && Number(ratio) <= 1))
      throw new UsageError(`--ratio takes a number above 0 and at most 1, not "${ratio}".`);
    const parsed = readSampleInterval(sampleInterval);
    if (!parsed.ok) throw new UsageError(`--sample-interval: ${parsed.reason}.`);
    if (rules !== undefined && !existsSync(rules)) throw new UsageError(`--rules: ${resolve(rules)} does not exist.`);
    if (policy !== undefined) await readPolicyFile(policy);
    return runCluster({
      nodes: readInteger('nodes', nodes, 1, maxInitialNodes),
      ratio: Number(ratio),
      port: readInteger('port', port, 1, 65_535),
      seed: readInteger('seed', seed, 0, 2 ** 31),
      sampleInterval,
      rules: rules === undefined ? null : resolve(rules),
      policy: policy === undefined ? undefined : resolve(policy),
      isDemo: demo && policy === undefined,
      notify,
    });
  },
});

function readInteger(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < min || value > max)
    throw new UsageError(`--${flag} takes a whole number from ${min} to ${max}, not "${text}".`);
  return value;
}
